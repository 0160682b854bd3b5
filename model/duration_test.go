package model

import (
	"context"
	"errors"
	"testing"
	"time"
)

func TestParseDuration(t *testing.T) {
	t.Parallel()
	for _, tt := range []struct {
		text string
		want time.Duration
		err  error
	}{
		{"0", 0, nil},
		{"0s", 0, nil},
		{"90s", 90 * time.Second, nil},
		{"5m", 5 * time.Minute, nil},
		{"1h30m", 90 * time.Minute, nil},
		{"1.5h", 90 * time.Minute, nil},
		{"1d", 24 * time.Hour, nil},
		{"2w1d", 15 * 24 * time.Hour, nil},
		{"10ms", 10 * time.Millisecond, nil},
		{"5µs", 5 * time.Microsecond, nil},
		{"106751d", 106751 * 24 * time.Hour, nil},
		{"30", 0, ErrUnit},
		{"1.5", 0, ErrUnit},
		{"-5", 0, ErrUnit},
		{"0.0000001ns", 0, ErrDuration},
		{"-5s", 0, ErrDuration},
		{"", 0, ErrDuration},
		{"soon", 0, ErrDuration},
		{"inf", 0, ErrDuration},
		{"5 m", 5 * time.Minute, nil},
		{"1h 30m", 90 * time.Minute, nil},
		{"2 hours 1 second", 2*time.Hour + time.Second, nil},
		{"5mss", 0, ErrDuration},
		{"5 months", 0, ErrDuration},
		{"5m!", 0, ErrDuration},
		{"5min", 5 * time.Minute, nil},
		{"1y", 365 * 24 * time.Hour, nil},
		{"2 years 1d", 731 * 24 * time.Hour, nil},
		{"1M", 0, ErrDuration}, // a month in CCM, but easily meant as a minute
		{"200000d", 0, ErrDuration},
		{".5s", 0, ErrDuration},
	} {
		if got, err := ParseDuration(tt.text); got != tt.want || !errors.Is(err, tt.err) {
			t.Errorf("ParseDuration(%q) = %v, %v; want %v, %v", tt.text, got, err, tt.want, tt.err)
		}
	}
}

func TestSleep(t *testing.T) {
	t.Parallel()
	ctx, cancel := context.WithCancelCause(t.Context())
	if err := Sleep(ctx, time.Nanosecond); err != nil {
		t.Errorf("before the cancellation: %v", err)
	}
	cause := errors.New("interrupted")
	cancel(cause)
	for _, d := range []time.Duration{-time.Second, 0, time.Hour} {
		if err := Sleep(ctx, d); !errors.Is(err, cause) {
			t.Errorf("%s after the cancellation: got %v, want the cause", d, err)
		}
	}
}

func TestDescribeAge(t *testing.T) {
	t.Parallel()
	for age, want := range map[time.Duration]string{
		-time.Hour: "just now", 59 * time.Second: "just now", time.Minute: "1m ago", 59 * time.Minute: "59m ago",
		time.Hour: "1h ago", 90 * time.Minute: "1h ago", 47 * time.Hour: "47h ago", 48 * time.Hour: "2d ago",
	} {
		if got := DescribeAge(age); got != want {
			t.Errorf("%s: got %q, want %q", age, got, want)
		}
	}
}

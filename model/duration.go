package model

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"time"
)

var (
	bareNumber   = Pattern(`^-?[0-9]+(\.[0-9]+)?$`)
	durationPart = Pattern(`^([0-9]+(?:\.[0-9]+)?) *([a-zµ]+) *`) // one number with its unit
)

var durationUnits = map[string]time.Duration{
	"ns": time.Nanosecond, "us": time.Microsecond, "µs": time.Microsecond, "ms": time.Millisecond,
	"s": time.Second, "m": time.Minute, "h": time.Hour, "d": 24 * time.Hour, "w": 7 * 24 * time.Hour,
	"usec": time.Microsecond, "msec": time.Millisecond, "sec": time.Second, "second": time.Second, "min": time.Minute,
	"minute": time.Minute, "hr": time.Hour, "hour": time.Hour, "day": 24 * time.Hour, "week": 7 * 24 * time.Hour,
	"y": 365 * 24 * time.Hour, "year": 365 * 24 * time.Hour,
}

// ErrDuration and ErrUnit are the errors of ParseDuration. ErrUnit is for a bare
// number, the most common mistake.
var (
	ErrDuration = errors.New("want a duration such as 90s, 5m or 1d")
	ErrUnit     = errors.New("a duration needs a unit")
)

// ParseDuration parses a duration of a manifest or a flag: Go's form, also with d
// for 24 hours, w for seven days and y for 365 days, or systemd's (1h 30min), and never negative. 0 needs no unit.
func ParseDuration(text string) (time.Duration, error) {
	if text == "0" {
		return 0, nil
	}
	if bareNumber().MatchString(text) {
		return 0, ErrUnit
	}
	total := 0.0
	for rest := text; ; {
		part := durationPart().FindStringSubmatch(rest)
		if part == nil {
			return 0, ErrDuration
		}
		n, err := strconv.ParseFloat(part[1], 64)
		unit := durationUnits[part[2]]
		if unit == 0 && len(part[2]) > 2 && !strings.HasSuffix(part[2], "ss") {
			unit = durationUnits[strings.TrimSuffix(part[2], "s")] // minutes
		}
		total += n * float64(unit)
		if err != nil || unit == 0 || total >= 1<<63 {
			return 0, ErrDuration
		}
		if rest = rest[len(part[0]):]; rest == "" {
			if total > 0 && total < 1 { // 0 would mean no limit
				return 0, ErrDuration
			}
			return time.Duration(total), nil
		}
	}
}

// Sleep waits for d, or until ctx is done. It returns the cause if ctx is done, and otherwise nil.
func Sleep(ctx context.Context, d time.Duration) error {
	timer := time.NewTimer(d)
	defer timer.Stop()
	select {
	case <-ctx.Done():
	case <-timer.C:
	}
	return context.Cause(ctx)
}

// DescribeAge formats the time since an event in its largest unit, such as "5m ago".
func DescribeAge(age time.Duration) string {
	const day = 24 * time.Hour
	switch {
	case age < time.Minute:
		return "just now"
	case age < time.Hour:
		return fmt.Sprintf("%dm ago", age/time.Minute)
	case age < 2*day:
		return fmt.Sprintf("%dh ago", age/time.Hour)
	}
	return fmt.Sprintf("%dd ago", age/day)
}

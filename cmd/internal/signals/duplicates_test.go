package signals

import (
	"syscall"
	"testing"
	"time"
)

func TestDuplicates(t *testing.T) {
	var d Duplicates
	for _, step := range []struct {
		name string
		by   syscall.Signal
		ms   int64
		want bool
	}{
		{"the first signal", syscall.SIGINT, 0, false},
		{"the copy of a parent", syscall.SIGINT, 3, true},
		{"a key that is held down", syscall.SIGINT, 499, true},
		{"duplicates do not extend the time", syscall.SIGINT, 500, false},
		{"the copy of the second signal", syscall.SIGINT, 503, true},
		{"another signal", syscall.SIGTERM, 504, true},
		{"another signal later", syscall.SIGTERM, 1000, false},
	} {
		if got := d.Observe(step.by, time.UnixMilli(step.ms)); got != step.want {
			t.Errorf("%s: got %t", step.name, got)
		}
	}
}

func TestTermAfterAKeyOfACommandIsNoDuplicate(t *testing.T) {
	claims.keys = &Keys{watch: &watch{}}
	t.Cleanup(func() { claims.keys = nil })
	var d Duplicates
	d.Observe(syscall.SIGINT, time.UnixMilli(0))
	if d.Observe(syscall.SIGTERM, time.UnixMilli(1)) {
		t.Error("TERM is dropped, although the key has not interrupted the run")
	}
	if !d.Observe(syscall.SIGHUP, time.UnixMilli(2)) {
		t.Error("HUP right after TERM counts as a second signal")
	}
}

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
		{"another signal", syscall.SIGTERM, 504, false},
	} {
		if got := d.Observe(step.by, time.UnixMilli(step.ms)); got != step.want {
			t.Errorf("%s: got %t", step.name, got)
		}
	}
}

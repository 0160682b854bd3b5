package proc

import (
	"os"
	"regexp"
	"testing"
)

// The type `file` reads settle's umask from /proc/self/status, which describes the main thread. The scheduler chooses the
// thread that forks, so the test starts many commands.
func TestUmaskOfCommandDoesNotReachMainThread(t *testing.T) {
	before := readMainUmask(t)
	c := sh("true")
	c.Umask = new(0o123)
	for range 100 {
		if _, err := Run(t.Context(), c); err != nil {
			t.Fatal(err)
		}
	}
	// An earlier test may already have left 0123 on the main thread.
	if after := readMainUmask(t); after != before || after == "0123" {
		t.Errorf("the main thread's umask was %s, and is %s", before, after)
	}
}

func readMainUmask(t *testing.T) string {
	t.Helper()
	status, err := os.ReadFile("/proc/self/status")
	match := regexp.MustCompile(`\nUmask:\s+(\d+)`).FindSubmatch(status)
	if match == nil {
		t.Fatalf("no umask in /proc/self/status: %v", err)
	}
	return string(match[1])
}

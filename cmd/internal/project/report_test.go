package project

import (
	"strings"
	"testing"
)

func TestRunIDs(t *testing.T) {
	seen := map[string]bool{}
	for range 1000 {
		r := NewReport("", "apply", "m.yaml")
		if seen[r.Run] {
			t.Fatalf("%s is not unique", r.Run)
		}
		seen[r.Run] = true
		if want := r.Started.Format("20060102T150405Z") + "-"; !strings.HasPrefix(r.Run, want) {
			t.Fatalf("%s does not begin with %s", r.Run, want)
		}
	}
}

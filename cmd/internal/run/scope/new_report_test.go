package scope

import (
	"strings"
	"testing"

	"github.com/settle-cm/settle/cmd/internal/mode"
)

func TestRunIDs(t *testing.T) {
	seen := map[string]bool{}
	for range 1000 {
		r := NewReport("", mode.Apply, "m.yaml")
		if seen[r.Run] {
			t.Fatalf("%s is not unique", r.Run)
		}
		seen[r.Run] = true
		if want := r.Started.Format("20060102T150405Z") + "-"; !strings.HasPrefix(r.Run, want) {
			t.Fatalf("%s does not begin with %s", r.Run, want)
		}
	}
}

package agent

import (
	"slices"
	"strings"
	"testing"

	"github.com/settle-cm/settle/cmd/settle-fleet/internal/status"
)

func TestLongDiffsAreCutAndSaySo(t *testing.T) {
	t.Parallel()
	changes := []status.Change{{Diff: slices.Repeat([]string{"+line"}, 1000)}, {Diff: []string{"-a", "+b"}}, {}}
	fitDiffs(changes, 200)
	long := changes[0].Diff
	if len(changes[1].Diff) != 2 || len(long) != 22 || !strings.HasPrefix(long[21], "… 979 lines more") {
		t.Errorf("%q, %q", long, changes[1].Diff)
	}
	if fitDiffs(changes, 0); changes[0].Diff != nil {
		t.Errorf("a request without room for diffs gets %q", changes[0].Diff)
	}
}

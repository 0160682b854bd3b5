package undo_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/settle-cm/settle/cmd/internal/undo"
)

func TestWhichStoredHoldsAreRead(t *testing.T) {
	const (
		manual  = `"run": "a", "changes": {"file#a": ""}`
		byCheck = `"run": "b", "changes": {"file#b": ""}, "cause": {"worse": ["check:site"]}`
	)
	for _, c := range []struct{ name, stored, want string }{
		{"a single hold of settle undo becomes sticky", "{" + manual + "}", "file#a sticky"},
		{"a single hold of a failed check", "{" + byCheck + "}", "file#b"},
		{"a lockout", "{" + manual + `, "is_of_lock_out": true}`, "file#a"},
		{"a lockout that the key access has detected", "{" + manual + `, "is_of_access": true}`, "file#a"},
		{"a removal", `{"run": "a", "removals": {"file#a": true}}`, "file#a sticky"},
		{"a list", `{"holds": [{` + manual + "}, {" + byCheck + "}]}", "file#a sticky; file#b overlaps"},
		{"a list beside the merged hold for settle 0.5", "{" + manual + `, "holds": [{` + byCheck + "}]}", "file#b"},
		{"keys that are not read", "{" + byCheck + `, "hash": "x", "rule": "release", "digests": {"by_id": {"file#b": {}}}}`, "file#b"},
		{"empty members", `{"holds": [null, {"run": "a"}, {` + byCheck + "}]}", "file#b"},
		{"a truncated file", "{" + manual, ""},
		{"no file", "", ""},
	} {
		t.Run(c.name, func(t *testing.T) {
			holds := undo.DecodeHolds([]byte(c.stored))
			expect(t, "the holds", describeHolds(holds), c.want)
			expect(t, "the holds after Encode", describeHolds(undo.DecodeHolds(holds.Encode())), c.want)
		})
	}
}

func TestARolledBackReleaseOfSettleUndoIsSticky(t *testing.T) {
	const entry = `{"changes": {"exec#%s": ""}, "release": {"resources": {}}%s}`
	stored := "[" + fmt.Sprintf(entry, "a", "") + ", " + fmt.Sprintf(entry, "b", `, "cause": {}`) + "]"
	expect(t, "the releases", describeHolds(undo.DecodeRolledBack([]byte(stored))), "exec#a sticky; exec#b")
}

func describeHolds(holds []*undo.Hold) string {
	var parts []string
	for _, h := range holds {
		part := listHeld(h)
		if h.IsSticky {
			part += " sticky"
		}
		if h.OverlapsEarlierHold {
			part += " overlaps"
		}
		parts = append(parts, part)
	}
	return strings.Join(parts, "; ")
}

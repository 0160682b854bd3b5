package undo

import (
	"maps"
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
)

// Cause is why checks or services have undone a run, as far as a later manifest can take that reason away.
// The holds of settle undo and of a lock-out have none.
type Cause struct {
	Worse  []string          `json:"worse"`
	Checks map[string]string `json:"checks,omitempty"` // the sums of the checks among them, by id
	Again  int               `json:"again,omitempty"`  // of the manifest
	// Connected are the ids of the resources that edges connect with the held ones. settle 0.7 has no digests, and reads these ids.
	Connected []string `json:"connected,omitempty"`
}

// newCause returns the cause of an undo within an apply, or nil.
func newCause(order *Order, whole *model.Manifest) *Cause {
	if whole == nil || len(order.Worse) == 0 || order.endsLockOut() {
		return nil
	}
	c := &Cause{Worse: order.Worse, Checks: map[string]string{}, Again: whole.Again}
	for _, check := range whole.Checks {
		if slices.Contains(order.Worse, check.ID) {
			c.Checks[check.ID] = check.Sum
		}
	}
	return c
}

// dropMissingChecks returns a copy of the cause without the checks that a manifest lacks, as after an update of a role.
func (c *Cause) dropMissingChecks(whole *model.Manifest) *Cause {
	kept := *c
	kept.Checks = maps.Clone(c.Checks)
	maps.DeleteFunc(kept.Checks, func(id, _ string) bool { return findCheck(whole, id) == nil })
	return &kept
}

// findCheck returns the check with an id, or nil.
func findCheck(whole *model.Manifest, id string) *model.Check {
	if at := slices.IndexFunc(whole.Checks, func(c model.Check) bool { return c.ID == id }); at >= 0 {
		return &whole.Checks[at]
	}
	return nil
}

// isCheckOfRole reports whether the id of a check includes the id of an instance, as check:app#shop/answers does.
func isCheckOfRole(id string) bool { return strings.Contains(id, "#") }

// join returns the cause of the hold of two undos. It is nil unless both have one: the stricter rules win.
func (c *Cause) join(further *Cause) *Cause {
	if c == nil || further == nil {
		return nil
	}
	joined := &Cause{Checks: map[string]string{}, Again: max(c.Again, further.Again)}
	joined.Worse = slices.Compact(slices.Sorted(slices.Values(slices.Concat(c.Worse, further.Worse))))
	maps.Copy(joined.Checks, c.Checks)
	maps.Copy(joined.Checks, further.Checks)
	return joined
}

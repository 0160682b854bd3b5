package undo

import (
	"maps"
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
)

// Cause records the failures that led to a hold, so that a later manifest edit which addresses them can end the hold. Holds
// from `settle undo` or from a lockout have no Cause.
type Cause struct {
	Worse  []string          `json:"worse"`
	Checks map[string]string `json:"checks,omitempty"` // model.Check.Sum of each failed health check, by id
	Again  int               `json:"again,omitempty"`  // the manifest's `again` value at the time
	// Unevaluated has the HMAC of model.Check.Unevaluated of each failed health check, under `hold: release`.
	Unevaluated map[string]string `json:"unevaluated,omitempty"`
	// Connected lists the resources that dependencies link to the held ones. It is stored for settle 0.7, which has no
	// digests.
	Connected []string `json:"connected,omitempty"`
}

// newCause returns the Cause of an automatic rollback, or nil for `settle undo` and after a lockout.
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

// setCheckDigests sets c.Unevaluated.
func (c *Cause) setCheckDigests(whole *model.Manifest, digester Digester) {
	c.Unevaluated = map[string]string{}
	for id := range c.Checks {
		if check := findCheck(whole, id); check != nil {
			c.Unevaluated[id] = digester.hashDigest(check.Unevaluated)
		}
	}
}

// dropMissingChecks returns a copy of c without the health checks that the manifest no longer has, as after a role update.
func (c *Cause) dropMissingChecks(whole *model.Manifest) *Cause {
	kept := *c
	kept.Checks = maps.Clone(c.Checks)
	maps.DeleteFunc(kept.Checks, func(id, _ string) bool { return findCheck(whole, id) == nil })
	return &kept
}

func findCheck(whole *model.Manifest, id string) *model.Check {
	if at := slices.IndexFunc(whole.Checks, func(c model.Check) bool { return c.ID == id }); at >= 0 {
		return &whole.Checks[at]
	}
	return nil
}

// idNamesInstance reports whether a health check's id names a role instance, as check:app#shop/answers does. It is for a
// check that is gone from the manifest, where only the id is left. For a check that still exists, use isDefinedInRole, which
// inspects the loaded check.
func idNamesInstance(id string) bool { return strings.Contains(id, "#") }

// join returns the Cause for two merged holds. It is nil if either is nil, because fewer edits end a hold without a Cause.
func (c *Cause) join(further *Cause) *Cause {
	if c == nil || further == nil {
		return nil
	}
	joined := &Cause{Checks: map[string]string{}, Again: max(c.Again, further.Again)}
	joined.Worse = slices.Compact(slices.Sorted(slices.Values(slices.Concat(c.Worse, further.Worse))))
	maps.Copy(joined.Checks, c.Checks)
	maps.Copy(joined.Checks, further.Checks)
	joined.Unevaluated = further.Unevaluated
	return joined
}

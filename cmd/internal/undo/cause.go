package undo

import (
	"cmp"
	"maps"
	"slices"

	"github.com/settle-cm/settle/cmd/internal/checkout"
	"github.com/settle-cm/settle/model"
)

// Cause records the failures that led to a hold, so that an edit of a failed health check can end the hold. Holds
// from `settle undo` or from a lockout have no Cause.
type Cause struct {
	Worse  []string          `json:"worse"`
	Checks map[string]string `json:"checks,omitempty"` // model.Check.Sum of each failed health check, by id
	Again  int               `json:"again,omitempty"`  // the manifest's `again` value at the time
	// Unevaluated has the HMAC of model.Check.Unevaluated of each failed health check.
	Unevaluated map[string]string `json:"unevaluated,omitempty"`
	// Scripts has the HMAC of the git-tracked scripts of each failed health check.
	Scripts map[string]string `json:"scripts,omitempty"`
	Stop
}

// Stop describes a failure after which a run skipped a part of what the health checks cover. The complete release is then
// untested. The zero value means that the run was complete.
type Stop struct {
	StoppedBy string    `json:"stopped_by,omitempty"` // id of the failure
	Stopped   []string  `json:"stopped,omitempty"`    // ids of the covered resources that were skipped
	Stage     StopStage `json:"stop_stage,omitempty"`
}

// StopStage says when the hold of an incomplete run allows a retry.
type StopStage string

// The stages, in their order.
const (
	FirstRetry    StopStage = ""        // the hold applies only after StoppedBy has failed again
	AwaitsSuccess StopStage = "waiting" // that retry was rolled back too, so the hold applies until StoppedBy has succeeded
	LastRetry     StopStage = "last"    // like FirstRetry, but another rollback gets an ordinary hold
)

// newCause returns the Cause of an automatic rollback, or nil for `settle undo` and after a lockout.
func newCause(order *Order, opts *Options) *Cause {
	whole, digester := opts.Whole, opts.Digester
	if whole == nil || len(order.Worse) == 0 || order.EndsLockOut() {
		return nil
	}
	c := makeCause(order.Worse, whole.Again)
	c.Stop = order.Stop
	for n := range whole.Checks {
		if check := &whole.Checks[n]; slices.Contains(order.Worse, check.ID) {
			c.Checks[check.ID], c.Unevaluated[check.ID] = check.Sum, digester.hashDigest(check.Unevaluated)
			c.Scripts[check.ID] = digester.hashCheckScripts(whole, check, opts.ReadSums)
		}
	}
	return c
}

func makeCause(worse []string, again int) *Cause {
	return &Cause{Worse: worse, Again: again, Checks: map[string]string{}, Unevaluated: map[string]string{}, Scripts: map[string]string{}}
}

// hashCheckScripts returns a value of Cause.Scripts, or "" if git tracks no script of the check.
func (d Digester) hashCheckScripts(whole *model.Manifest, check *model.Check, readSums func() checkout.Sums) string {
	sums := ""
	for _, name := range checkout.ListCheckScripts(whole, check) {
		sums += readSums().Scripts[name]
	}
	if sums == "" {
		return ""
	}
	return d.hash(sums)
}

// withScripts returns a copy of c with the digests of scripts that c lacks. c may be nil.
func (c *Cause) withScripts(now *Checkout) *Cause {
	if c == nil {
		return nil
	}
	filled := *c
	filled.Scripts = map[string]string{}
	for id := range c.Checks {
		if check := findCheck(now.whole, id); check != nil {
			filled.Scripts[id] = cmp.Or(c.Scripts[id], now.digester.hashCheckScripts(now.whole, check, now.readSums))
		}
	}
	return &filled
}

// isEdited reports whether a failed health check has another text, value or script in the checkout.
func (c *Cause) isEdited(check *model.Check, now *Checkout) bool {
	if sum := c.Checks[check.ID]; check.Sum != "" && sum != "" && check.Sum != sum {
		return true
	}
	return differ(c.Unevaluated[check.ID], now.digester.hashDigest(check.Unevaluated)) ||
		differ(c.Scripts[check.ID], now.digester.hashCheckScripts(now.whole, check, now.readSums))
}

func findCheck(whole *model.Manifest, id string) *model.Check {
	if at := slices.IndexFunc(whole.Checks, func(c model.Check) bool { return c.ID == id }); at >= 0 {
		return &whole.Checks[at]
	}
	return nil
}

// join returns the Cause for two merged holds. It is nil if either is nil, because no edit ends a hold without a Cause.
func (c *Cause) join(further *Cause) *Cause {
	if c == nil || further == nil {
		return nil
	}
	joined := makeCause(slices.Compact(slices.Sorted(slices.Values(slices.Concat(c.Worse, further.Worse)))), max(c.Again, further.Again))
	joined.Stop = further.Stop
	for _, part := range []*Cause{c, further} {
		maps.Copy(joined.Checks, part.Checks)
		maps.Copy(joined.Unevaluated, part.Unevaluated)
		maps.Copy(joined.Scripts, part.Scripts)
	}
	return joined
}

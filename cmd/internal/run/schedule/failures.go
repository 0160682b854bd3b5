package schedule

import (
	"cmp"
	"slices"

	"github.com/settle-cm/settle/cmd/internal/run/prune"
	"github.com/settle-cm/settle/model"
)

// Holds reports whether the declared resource n keeps a removal from acting, when it has failed or was
// skipped. A skip, and a failure that began before the object left, do so only if the removal needs the resource.
func (s *Schedule) Holds(n int, isSkipped bool, r *Removal) bool {
	holdsCovered := slices.ContainsFunc(r.Covered, func(on *Removal) bool { return s.Holds(n, isSkipped, on) })
	return s.needs(r, n) || !isSkipped && !s.isOlder(n, r) || holdsCovered
}

// needs reports whether a resource has to succeed before a removal, however long it has failed: it
// is the successor of the object, or one that takes its place depends on it.
func (s *Schedule) needs(r *Removal, n int) bool {
	resources := s.Manifest.Resources
	needed := &resources[n]
	declared := func(l *prune.Leftover) bool { return l != nil && (l.ID == needed.ID() || l.ID == needed.AliasID()) }
	if declared(r.Of) || slices.ContainsFunc(r.covers, declared) || slices.Contains(r.Replacements, n) {
		return true
	}
	if (needed.Type == resources[r.Index].Type || slices.Contains(r.Successors, n)) && !s.HasSucceeded(needed) {
		return true
	}
	return slices.ContainsFunc(r.Replacements, func(replacement int) bool {
		return slices.ContainsFunc(resources[replacement].Upstream, func(e model.Edge) bool { return e.On == n })
	})
}

// isOlder reports whether a resource has failed since before the object of a removal left.
func (s *Schedule) isOlder(n int, r *Removal) bool {
	since, fails := s.FailsSince(&s.Manifest.Resources[n])
	if r.Of != nil {
		return fails && since < r.Of.Left
	}
	return fails && since < cmp.Or(s.PurgeWaitsSince(&s.Manifest.Resources[r.Dir]), s.Now)
}

// mayPrecede reports whether the failure of a resource holds back neither a removal nor those before it.
func (s *Schedule) mayPrecede(r *Removal, n int) bool {
	isHeld := func(on *Removal) bool { return !s.mayPrecede(on, n) }
	return s.isOlder(n, r) && !s.needs(r, n) && !slices.ContainsFunc(r.Before, isHeld) && !slices.ContainsFunc(r.Covered, isHeld)
}

// ListPurgesHeldBy returns the purges that a failure of the resource n would hold.
func (s *Schedule) ListPurgesHeldBy(n int) []*Removal {
	return slices.DeleteFunc(slices.Clone(s.Removals), func(r *Removal) bool { return r.Of != nil || !s.Holds(n, false, r) })
}

package schedule

import (
	"cmp"
	"slices"

	"github.com/settle-cm/settle/cmd/internal/run/prune"
	"github.com/settle-cm/settle/model"
)

// Delays reports whether the declared resource n keeps a removal from acting, when it has failed or was
// skipped. A skip, and a failure that began before the object left, do so only if the removal needs the resource.
func (s *Schedule) Delays(n int, isSkipped bool, r *Removal) bool {
	holdsCovered := slices.ContainsFunc(r.Covered, func(on *Removal) bool { return s.Delays(n, isSkipped, on) })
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
	if (needed.Type == resources[r.Index].Type || slices.Contains(r.Successors, n)) && !s.Records.HasSucceeded(needed) {
		return true
	}
	if needed.Type == resources[r.Index].Type && s.Records.FailsToApplyEdit(needed) {
		return true
	}
	return slices.ContainsFunc(r.Replacements, func(replacement int) bool {
		return slices.ContainsFunc(resources[replacement].Upstream, func(e model.Edge) bool { return e.On == n })
	})
}

// isOlder reports whether a resource has failed since before the object of a removal left.
func (s *Schedule) isOlder(n int, r *Removal) bool {
	since, fails := s.Records.FailsSince(&s.Manifest.Resources[n])
	if r.Of != nil {
		return fails && since < r.Of.Left
	}
	return fails && since < cmp.Or(s.Records.PurgeWaitsSince(&s.Manifest.Resources[r.Dir]), s.Records.Options.Now)
}

// mayPrecede reports whether the failure of a resource holds back neither a removal nor those before it.
func (s *Schedule) mayPrecede(r *Removal, n int) bool {
	isHeld := func(on *Removal) bool { return !s.mayPrecede(on, n) }
	return s.isOlder(n, r) && !s.needs(r, n) && !slices.ContainsFunc(r.Before, isHeld) && !slices.ContainsFunc(r.Covered, isHeld)
}

// ListPurgesDelayedBy returns the purges that a failure of the resource n would hold.
func (s *Schedule) ListPurgesDelayedBy(n int) []*Removal {
	return slices.DeleteFunc(slices.Clone(s.Removals), func(r *Removal) bool { return r.Of != nil || !s.Delays(n, false, r) })
}

// GuardDelays reports whether the declared resource n keeps a removal from acting, when its onlyif stops it. A service
// does so for what has left together with a daemon, unless its guard has failed before: it may be false for good.
// In edition 3, a resource that has yet to make its new path does so for its former path.
func (s *Schedule) GuardDelays(n int, isRefreshed bool, r *Removal, hasDaemon func(*Removal) bool) bool {
	if r.Of == nil {
		return slices.ContainsFunc(r.Covered, func(on *Removal) bool { return s.GuardDelays(n, isRefreshed, on, hasDaemon) })
	}
	stopped := &s.Manifest.Resources[n]
	if own := prune.FindOwnPath(stopped); own != "" {
		return model.KeepsFormerPaths.In(s.Records.Options.Whole.Edition) && r.Of.ID == stopped.ID() && !s.Records.Options.Exists(own) && !slices.Contains(r.Replacements, n)
	}
	since, ok := s.Records.StoppedSince(stopped, isRefreshed)
	isAwaited := func(on *Removal) bool { return on.Of != nil && on.Of.Left <= since }
	return ok && isAwaited(r) && slices.ContainsFunc(s.Removals, func(on *Removal) bool { return isAwaited(on) && hasDaemon(on) })
}

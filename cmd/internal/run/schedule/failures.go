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
	if s.needs(r, n) {
		return true
	}
	if !isSkipped && !s.isOlder(n, r) {
		return true
	}
	return slices.ContainsFunc(r.Covered, func(on *Removal) bool { return s.Delays(n, isSkipped, on) })
}

// needs reports whether a resource has to succeed before a removal, however long it has failed: it
// is the successor of the object, or one that takes its place depends on it.
// A resource of the object's type counts as a successor if it has never succeeded, or fails to apply an edit.
func (s *Schedule) needs(r *Removal, n int) bool {
	needed := &s.Manifest.Resources[n]
	if r.wasDeclaredBy(needed) || slices.Contains(r.Replacements, n) {
		return true
	}
	hasSameType := needed.Type == s.Manifest.Resources[r.Index].Type
	maySucceed := hasSameType || slices.Contains(r.Successors, n)
	if maySucceed && !s.Records.HasSucceeded(needed) {
		return true
	}
	if hasSameType && s.Records.FailsToApplyEdit(needed) {
		return true
	}
	return slices.ContainsFunc(r.Replacements, func(replacement int) bool { return s.dependsOn(replacement, n) })
}

// wasDeclaredBy reports whether a resource had the object of a removal, or a leftover in the directory of a purge.
func (r *Removal) wasDeclaredBy(declared *model.Resource) bool {
	had := func(l *prune.Leftover) bool { return hasID(declared, l.ID) }
	if r.Of != nil {
		return had(r.Of)
	}
	return slices.ContainsFunc(r.covers, had)
}

// hasID reports whether an id names a resource, also by its alias.
func hasID(r *model.Resource, id string) bool { return r.ID() == id || r.AliasID() == id }

// dependsOn reports whether the node n has an edge to another one.
func (s *Schedule) dependsOn(n, on int) bool {
	return slices.ContainsFunc(s.Manifest.Resources[n].Upstream, func(e model.Edge) bool { return e.On == on })
}

// isOlder reports whether a resource has failed since before the object of a removal left.
func (s *Schedule) isOlder(n int, r *Removal) bool {
	since, fails := s.Records.FailsSince(&s.Manifest.Resources[n])
	if !fails {
		return false
	}
	if r.Of != nil {
		return since < r.Of.Left
	}
	waitsSince := s.Records.PurgeWaitsSince(&s.Manifest.Resources[r.Dir])
	return since < cmp.Or(waitsSince, s.Records.Options.Now)
}

// mayPrecede reports whether the failure of a resource delays neither a removal nor those before it.
func (s *Schedule) mayPrecede(r *Removal, n int) bool {
	if !s.isOlder(n, r) || s.needs(r, n) {
		return false
	}
	isDelayed := func(on *Removal) bool { return !s.mayPrecede(on, n) }
	return !slices.ContainsFunc(r.Before, isDelayed) && !slices.ContainsFunc(r.Covered, isDelayed)
}

// ListPurgesDelayedBy returns the purges that a failure of the resource n would delay.
func (s *Schedule) ListPurgesDelayedBy(n int) (purges []*Removal) {
	for _, r := range s.Removals {
		if r.Of == nil && s.Delays(n, false, r) {
			purges = append(purges, r)
		}
	}
	return purges
}

// GuardDelays reports whether the declared resource n keeps a removal from acting, when its onlyif stops it. A service
// does so for what has left together with a daemon, unless its guard has failed before: it may be false for good.
// In edition 3, a resource that has yet to make its new path does so for its former path.
func (s *Schedule) GuardDelays(n int, isRefreshed bool, r *Removal, hasDaemon func(*Removal) bool) bool {
	if r.Of == nil {
		isDelayed := func(on *Removal) bool { return s.GuardDelays(n, isRefreshed, on, hasDaemon) }
		return slices.ContainsFunc(r.Covered, isDelayed)
	}
	stopped := &s.Manifest.Resources[n]
	if own := prune.FindOwnPath(stopped); own != "" {
		return s.lacksNewPath(n, own, r)
	}
	since, isStopped := s.Records.StoppedSince(stopped, isRefreshed)
	isAwaited := func(on *Removal) bool { return on.Of != nil && on.Of.Left <= since }
	if !isStopped || !isAwaited(r) {
		return false
	}
	return slices.ContainsFunc(s.Removals, func(on *Removal) bool { return isAwaited(on) && hasDaemon(on) })
}

// lacksNewPath reports whether a removal is of a former object of the resource n, whose own path is still missing.
func (s *Schedule) lacksNewPath(n int, own string, r *Removal) bool {
	opts := &s.Records.Options
	if !model.KeepsFormerPaths.In(opts.Whole.Edition) || r.Of.ID != s.Manifest.Resources[n].ID() {
		return false
	}
	return !opts.Exists(own) && !slices.Contains(r.Replacements, n) // a replacement needs the former object gone
}

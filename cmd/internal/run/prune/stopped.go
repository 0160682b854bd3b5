package prune

import (
	"slices"

	"github.com/settle-cm/settle/model"
)

// A service whose onlyif fails counts as unchanged, although it may never have started. If the guard
// is a test of its configuration, the service does not stand, and its predecessor is still needed.

// IsStopped reports whether onlyif has kept a resource from acting.
func IsStopped(o *model.Result) bool {
	byOnlyif := model.Cause{Kind: model.CauseGuard, Property: "onlyif"}
	return o.Status == model.Stable && slices.Contains(o.Causes, byOnlyif)
}

// isTestedByGuard reports whether a resource is a service that has to stand, and whose onlyif counts as a test
// of its configuration. Before edition 3, only on_refresh: check makes a guard such a test.
func (p *Records) isTestedByGuard(r *model.Resource) bool {
	if r.Off != "" || r.IgnoreFailure || !OwnsKind(r, model.ObjectUnit) {
		return false
	}
	return r.OnRefresh == model.RefreshChecks || model.KeepsDaemonsForGuards.In(p.Options.Whole.Edition)
}

// StoppedSince reports whether a service does not stand while onlyif stops it, and since when that is so. It is
// new, or is refused a refresh.
func (p *Records) StoppedSince(r *model.Resource, isRefreshed bool) (since int64, ok bool) {
	if !p.isTestedByGuard(r) {
		return 0, false
	}
	if since, ok = p.history.Stopped[p.Options.Redact(r.ID())]; ok {
		return since, true
	}
	return p.Options.Now, isRefreshed || !p.HasSucceeded(r)
}

// followStopped returns the entry of history.Stopped after a result.
func (p *Records) followStopped(r *model.Resource, o *model.Result, id string) (since int64, ok bool) {
	switch {
	case IsStopped(o):
		return p.StoppedSince(r, model.HasCause(o.Causes, model.CauseOwed))
	case isSuccess(o):
		return 0, false
	}
	since, ok = p.history.Stopped[id]
	return since, ok
}

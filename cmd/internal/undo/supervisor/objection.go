package supervisor

import (
	"context"
	"slices"
	"sync/atomic"

	"github.com/settle-cm/settle/cmd/internal/undo"
	"github.com/settle-cm/settle/model"
)

// Reboots and some removals cannot be rolled back, so health checks run before them. An "objection" is a failing check that
// delays them.

// pruneBlockerCache reuses one health check result for consecutive removals of plain files.
type pruneBlockerCache struct {
	id atomic.Pointer[string] // id of the failing check, or ""; nil after any other kind of change
}

func (c *pruneBlockerCache) noteChange(r *model.Resource, checked *model.Result) {
	if !r.Removal || !removesOnlyFiles(checked) {
		c.id.Store(nil)
	}
}

// removesOnlyFiles reports whether a removal deletes only files that any rollback can restore. It also returns true if undo
// is off.
func removesOnlyFiles(checked *model.Result) bool {
	how := checked.Reversal
	if how == nil {
		return true
	}
	isMore := func(s model.UndoTarget) bool { return s.Kind != model.ObjectPath || s.Account != "" }
	return how.Lasting == "" && !slices.ContainsFunc(how.Targets, isMore)
}

// FindPruneBlocker returns the id of a failing health check that should delay a removal at the end of the run, or "".
func (s *Supervisor) FindPruneBlocker(ctx context.Context, checked *model.Result) string {
	if known := s.pruneBlocker.id.Load(); known != nil && removesOnlyFiles(checked) {
		return *known
	}
	id := s.runPruneChecks(ctx)
	s.pruneBlocker.id.Store(&id)
	return id
}

func (s *Supervisor) runPruneChecks(ctx context.Context) string {
	s.logins.CheckFirstLogin(ctx)
	return s.judge.FindPruneBlocker(ctx)
}

// BeforeReboot returns the id of a failing health check that blocks a reboot, or "". If there is none, it marks the run as
// verified now, because the reboot may end the run.
func (s *Supervisor) BeforeReboot(ctx context.Context) (string, error) {
	if id := s.findRebootBlocker(ctx); id != "" {
		return id, nil
	}
	return "", s.run.Recorder.Seal(ctx, undo.VerdictGiven, false)
}

func (s *Supervisor) findRebootBlocker(ctx context.Context) string {
	if id := s.runPruneChecks(ctx); id != "" {
		return id
	}
	worse := s.judge.ListRegressions(s.addFailures(s.judge.RunChecks(ctx)))
	if len(worse) > 0 && s.run.HasAutoUndo() {
		return worse[0].ID
	}
	return s.logins.FindRebootBlocker(ctx)
}

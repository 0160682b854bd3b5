package supervisor

import (
	"context"
	"slices"
	"sync/atomic"

	"github.com/settle-cm/settle/cmd/internal/run/undo"
	"github.com/settle-cm/settle/model"
)

// An undo cannot take back each removal, and no reboot. So both wait for the checks.

// objectionCache lets one answer serve many removals of plain files.
type objectionCache struct {
	id atomic.Pointer[string] // nil when more than such removals has acted since the answer
}

func (c *objectionCache) noteChange(r *model.Resource, checked *model.Result) {
	if !r.Removal || !isPlain(checked) {
		c.id.Store(nil)
	}
}

// isPlain reports whether a removal takes only files, which any undo brings back. Without a record all count as plain.
func isPlain(checked *model.Result) bool {
	how := checked.Reversal
	if how == nil {
		return true
	}
	isMore := func(s model.Subject) bool { return s.Kind != model.ObjectPath || s.Account != "" }
	return how.Lasting == "" && !slices.ContainsFunc(how.Subjects, isMore)
}

// FindObjection returns the id of a check that keeps a late removal from acting, or "".
func (s *Supervisor) FindObjection(ctx context.Context, checked *model.Result) string {
	if known := s.objection.id.Load(); known != nil && isPlain(checked) {
		return *known
	}
	id := s.askForObjection(ctx)
	s.objection.id.Store(&id)
	return id
}

func (s *Supervisor) askForObjection(ctx context.Context) string {
	s.logins.ProveLogin(ctx)
	return s.judge.FindObjection(ctx)
}

// BeforeReboot returns the id of a check that keeps a reboot from acting, or "". The run may end with the
// reboot, so without an objection it gets its verdict here.
func (s *Supervisor) BeforeReboot(ctx context.Context) (string, error) {
	if id := s.findObjectionToReboot(ctx); id != "" {
		return id, nil
	}
	return "", s.run.Recorder.Seal(ctx, undo.VerdictGiven, false)
}

func (s *Supervisor) findObjectionToReboot(ctx context.Context) string {
	if id := s.askForObjection(ctx); id != "" {
		return id
	}
	worse := s.judge.ListWorse(s.addFailures(s.judge.Ask(ctx)))
	if len(worse) > 0 && s.run.Undoes() {
		return worse[0].ID
	}
	return s.logins.ObjectToReboot(ctx)
}

package supervisor

import (
	"slices"

	"github.com/settle-cm/settle/model"
)

// isPlainTask reports whether the run is a task for which no rollback is possible: the manifest has only commands
// without `undo`, and neither `checks` nor `access`.
func (s *Supervisor) isPlainTask() bool {
	whole := s.run.Project.Whole
	if !s.run.Rules.SkipsPlainUndo || whole.Access != nil || len(whole.Checks) > 0 {
		return false
	}
	if p := s.run.Project; p.Facts.HasAny() || len(p.Files.Listed) > 0 {
		return false // a step may change a `for_each`, so a later load may add a restorable resource
	}
	return !slices.ContainsFunc(whole.Resources, mayBeRestored)
}

// mayBeRestored reports whether a rollback would restore r, or refresh it.
func mayBeRestored(r model.Resource) bool { return isRestorable(&r) || r.Undo.Refresh != nil }

package task

import (
	"slices"

	"github.com/settle-cm/settle/cmd/internal/exit"
	"github.com/settle-cm/settle/cmd/internal/run/scope"
	"github.com/settle-cm/settle/manifests"
	"github.com/settle-cm/settle/model"
)

// RefuseIdleApply refuses an apply or a plan of a whole manifest that has only tasks, because it would succeed without
// running any. It accepts a manifest for which an apply has other work, such as a cleanup or a rollback after a kill.
func RefuseIdleApply(p *scope.Project) {
	m := p.Whole
	concernsApply := func(r model.Resource) bool {
		return !r.IsTask() || r.IsCloser() || r.HasDecodedUndoCommand()
	}
	hasWork := m.Prune || m.Access != nil || len(m.Checks)+len(m.Alerts) > 0
	if hasWork || len(m.Resources) == 0 || slices.ContainsFunc(m.Resources, concernsApply) {
		return
	}
	if !manifests.HasResourceEntries(p.Source) { // a loop may have no items on this machine
		p.Refuse(exit.Refuse(exit.Usage, "%s has only tasks, which run by name: settle task lists them", p.Report.Manifest))
	}
}

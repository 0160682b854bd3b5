package run

import (
	"cmp"

	"github.com/settle-cm/settle/cmd/internal/exit"
	"github.com/settle-cm/settle/cmd/internal/project"
	"github.com/settle-cm/settle/cmd/internal/run/scope"
	"github.com/settle-cm/settle/model"
)

// resolveRefreshes finds the resources of --refresh and returns their references with
// types. A resource that no manifest has, or that is not part of this run, is a mistake
// in the command line: then all manifests are refused.
func resolveRefreshes(all []*scope.Project, refs []string) []string {
	if len(refs) == 0 || scope.FindRefused(all) != nil {
		return refs
	}
	var selected, whole []*model.Manifest
	var paths []string
	for _, l := range all {
		selected, whole, paths = append(selected, l.Manifest), append(whole, l.Whole), append(paths, l.Report.Manifest)
	}
	s, ambiguous := model.Selection{Only: refs}.AddTypes(whole)
	s.Only = replaceInstances(s.Only, whole)
	unknown, _ := s.FindUnknown(whole)
	refused := refuseRefs("--refresh", ambiguous, unknown, whole, paths)
	if unselected, _ := s.FindUnknown(selected); refused == nil && len(unselected) > 0 {
		refused = exit.Refuse(exit.Usage, "--refresh: %s is not selected: name it with --only too", unselected[0])
	}
	refused = cmp.Or(refused, refuseOff(selected, s.Only), refuseInstances(whole, s.Only))
	if refused == nil {
		return s.Only
	}
	for _, l := range all {
		l.Refuse(refused)
	}
	return refs
}

// replaceInstances returns references with the resources that the refresh of an instance reaches in its place.
func replaceInstances(refs []string, manifests []*model.Manifest) (replaced []string) {
	for _, ref := range refs {
		before := len(replaced)
		for _, m := range manifests {
			replaced = append(replaced, m.Refreshed[ref]...)
		}
		if len(replaced) == before {
			replaced = append(replaced, ref)
		}
	}
	return replaced
}

// refuseInstances refuses an instance that has nothing to refresh.
func refuseInstances(manifests []*model.Manifest, refs []string) *exit.Refusal {
	for _, m := range manifests {
		for _, ref := range refs {
			if ids, isInstance := m.Refreshed[ref]; isInstance && len(ids) == 0 {
				return exit.Refuse(exit.Usage, "--refresh: %s has no service and no refreshonly command: name one of its resources", ref)
			}
		}
	}
	return nil
}

// refuseOff refuses to refresh a resource whose condition is false. The refresh would stay
// owed, and run the resource in some later apply.
func refuseOff(manifests []*model.Manifest, refs []string) *exit.Refusal {
	for _, m := range manifests {
		for i := range m.Resources {
			if r := &m.Resources[i]; r.Off != nil && project.IsNamed(r, refs) {
				if !r.IsDisabled() {
					return exit.Refuse(exit.Usage, "--refresh: %s has on_request: name it with --only too", r.ID())
				}
				return exit.Refuse(exit.Usage, "--refresh: %s does not run on this machine: its condition is false", r.ID())
			}
		}
	}
	return nil
}

// oweByHand returns the records that owe a refresh to each resource of --refresh.
func oweByHand(m *model.Manifest, refs []string, run string) (records []model.Record) {
	if len(refs) == 0 {
		return nil
	}
	s, _ := model.Selection{Only: refs}.AddTypes([]*model.Manifest{m}) // resolveRefreshes refuses ambiguous names
	for i := range m.Resources {
		if r := &m.Resources[i]; project.IsNamed(r, s.Only) {
			records = append(records, model.Record{Kind: model.RecordOwed, ID: r.ID(), By: model.ByHand, Run: run})
		}
	}
	return records
}

// oweRefreshes owes a refresh to each resource of --refresh. An apply records that before
// anything runs, so that a refresh that fails stays owed.
func (m *runState) oweRefreshes(l *scope.Project, refs []string) error {
	records := oweByHand(l.Manifest, refs, l.Report.Run)
	if len(records) == 0 {
		return nil
	}
	before := len(m.Owed)
	m.Owe(records)
	m.manualRefreshes = len(m.Owed) - before
	return m.Append(records, true)
}

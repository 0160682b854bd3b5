package main

import (
	"github.com/settle-cm/settle/cmd/internal/run/picked"
	"github.com/settle-cm/settle/model"
)

// resolveRefreshes finds the resources of --refresh and returns their references with
// types. A resource that no manifest has, or that is not part of this run, is a mistake
// in the command line: then all manifests are refused.
func resolveRefreshes(all []*loadedManifest, refs []string) []string {
	if len(refs) == 0 || findRefused(all) != nil {
		return refs
	}
	var selected, whole []*model.Manifest
	var paths []string
	for _, l := range all {
		selected, whole, paths = append(selected, l.manifest), append(whole, l.whole), append(paths, l.report.Manifest)
	}
	typed, refused := picked.ResolveRefreshes(refs, selected, whole, paths)
	if refused == nil {
		return typed
	}
	for _, l := range all {
		l.refuse(refused)
	}
	return refs
}

// oweRefreshes owes a refresh to each resource of --refresh. An apply records that before
// anything runs, so that a refresh that fails stays owed.
func (m *memory) oweRefreshes(l *loadedManifest, refs []string) error {
	records := picked.OweByHand(l.manifest, refs, l.report.Run)
	if len(records) == 0 {
		return nil
	}
	before := len(m.Owed)
	m.Owe(records)
	m.asked = len(m.Owed) - before
	return m.Append(records, true)
}

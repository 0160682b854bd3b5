package task

import (
	"maps"
	"slices"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/engine"
)

// Display is the method Watch of run.Progress.
type Display func(reported []model.Resource, done map[string]model.Result) engine.Watch

// sharedDisplay is the display of an earlier pass. Later passes use it too, because building a display takes time for
// each resource of the call.
type sharedDisplay struct {
	manifest *model.Manifest // the selection of the run; a reload replaces it
	indexes  map[string]int  // by resource id
	watch    engine.Watch
}

// locate returns the index of each walked resource in the display. It reports false if the display lacks a resource.
func (d *sharedDisplay) locate(walked []model.Resource) (shownAs []int, hasAll bool) {
	for n := range walked {
		at, isKnown := d.indexes[walked[n].ID()]
		if !isKnown {
			return nil, false
		}
		shownAs = append(shownAs, at)
	}
	return shownAs, true
}

// watch returns the engine.Watch for a pass of a selection. passed has the results of its earlier passes.
// The display has the resources of all selections, so that its indexes and its counts stay the same.
func (s *Selections) watch(walked []model.Resource, passed map[string]model.Result, show Display) engine.Watch {
	if shownAs, hasAll := s.shown.locate(walked); hasAll && s.shown.manifest == s.run.Project.Manifest {
		return renumber(s.shown.watch, shownAs)
	}
	all := slices.Clone(s.run.Project.Manifest.Resources)
	indexes := make(map[string]int, len(all))
	for n := range all {
		indexes[all[n].ID()] = n
	}
	shownAs := make([]int, len(walked))
	for n := range walked {
		at, isKnown := indexes[walked[n].ID()]
		if !isKnown {
			at, all = len(all), append(all, walked[n])
		}
		shownAs[n] = at
	}
	done := make(map[string]model.Result, len(all))
	maps.Copy(done, s.results)
	for id, o := range passed {
		done[id] = mergeResults(done[id], o)
	}
	s.shown = sharedDisplay{s.run.Project.Manifest, indexes, show(all, done)}
	return renumber(s.shown.watch, shownAs)
}

// renumber returns a Watch that calls w with shownAs[n] in place of n.
func renumber(w engine.Watch, shownAs []int) engine.Watch {
	mapped := engine.Watch{
		Started:  func(n int) { w.Started(shownAs[n]) },
		Finished: func(n int, o *model.Result) { w.Finished(shownAs[n], o) },
	}
	if w.Output != nil {
		mapped.Output = func(n int, line []byte) { w.Output(shownAs[n], line) }
	}
	if w.CommandStarts != nil {
		mapped.CommandStarts = func(n int, start model.CommandStart) func([]byte, bool) { return w.CommandStarts(shownAs[n], start) }
	}
	return mapped
}

package task

import (
	"maps"
	"slices"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/engine"
)

// Display is the method Watch of run.Progress.
type Display func(reported []model.Resource, done map[string]model.Result) engine.Watch

// watch returns the engine.Watch for a pass of a selection. passed has the results of its earlier passes.
// The display has the resources of all selections, so that its indexes and its counts stay the same.
func (s *Selections) watch(walked []model.Resource, passed map[string]model.Result, show Display) engine.Watch {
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
	return renumber(show(all, done), shownAs)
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

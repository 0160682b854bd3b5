package model

import (
	"cmp"
	"maps"
	"slices"
)

// This file decides how long the state remembers the success of a call with values; see calls.go.
//
// A build, which has `generates`, shows by its outputs whether it is still current, so each call keeps its own record. Any other
// task may deploy, and a later call replaces that deployment. So only its last call has a record.

// KeptBuilds is how many calls of one task with `generates` the state remembers, besides the calls that the manifest names.
const KeptBuilds = 100

// ReplacesOtherCalls reports whether a run of r drops the last states of the other calls of its task.
func (r *Resource) ReplacesOtherCalls() bool {
	if s := r.Signature(); s == nil || len(s.Parameters) == 0 {
		return false
	}
	return r.Generates() == nil && !r.Spec.About().Unconditional // a command that always runs has no last state
}

// ListOtherCalls returns the sorted ids of the other calls of r's task that have a last state.
func (m *Memory) ListOtherCalls(r *Resource) (ids []string) {
	own, alias := r.ID(), r.AliasID()
	for id := range m.LastStates {
		if id != own && id != alias && r.Signature().HasCall(id) {
			ids = append(ids, id)
		}
	}
	slices.Sort(ids)
	return ids
}

// MapKeptCalls maps each call with a last state to whether the state keeps it. It omits the calls in declared, which has the ids of the
// manifest's resources.
func (m *Memory) MapKeptCalls(tasks Tasks, declared map[string]bool) map[string]bool {
	if len(tasks) == 0 {
		return nil
	}
	newestFirst := func(a, b string) int { return cmp.Or(cmp.Compare(m.LastRuns[b], m.LastRuns[a]), cmp.Compare(a, b)) }
	kept, counts := map[string]bool{}, map[*Resource]int{}
	for _, id := range slices.SortedFunc(maps.Keys(m.LastStates), newestFirst) { // the id of a run begins with its time
		if task := tasks.Find(id); task != nil && !declared[id] {
			counts[task]++
			kept[id] = counts[task] <= KeptBuilds
		}
	}
	return kept
}

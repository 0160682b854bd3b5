package model

import (
	"cmp"
	"slices"
)

// toMemory returns the result of the replay.
func (f *replayState) toMemory() Memory {
	var all []numberedRefresh
	for _, owed := range f.owed {
		all = append(all, owed.list...)
	}
	slices.SortFunc(all, func(a, b numberedRefresh) int { return cmp.Compare(a.n, b.n) })
	m := Memory{Unfinished: f.unfinished, Strays: f.strays, LastStates: f.lastStates, LastRuns: f.lastRuns, Manifest: f.manifest, Reboots: f.reboots}
	for _, refresh := range all {
		refresh.IsAssumed = f.assumed[[2]string{refresh.ID, refresh.By}]
		m.Owed = append(m.Owed, refresh.OwedRefresh)
		if f.failedRefreshes.Commands[refresh.ID] {
			m.FailedRefreshes.add(refresh.ID, refresh.By, f.failedRefreshes.Subscribers[refresh.By])
		}
		if run := f.failedIn[refresh.By]; run != "" {
			if m.FailedIn == nil {
				m.FailedIn = map[string]string{}
			}
			m.FailedIn[refresh.By] = run
		}
	}
	m.Creations = slices.DeleteFunc(slices.Clone(f.creations.list), func(c *Creation) bool { return c == nil })
	if len(f.remains) > 0 {
		m.Remains = f.remains
	}
	if len(f.guardedFailures) > 0 {
		m.GuardedFailures = f.guardedFailures
	}
	if len(f.owedValues) > 0 {
		m.OwedValues = f.owedValues
	}
	if len(f.lostOutputs) > 0 {
		m.LostOutputs = f.lostOutputs
	}
	if len(f.refreshAttempts) > 0 {
		m.RefreshAttempts = f.refreshAttempts
	}
	m.Suspended = slices.Clone(f.creations.suspended)
	m.indexOwed()
	return m
}

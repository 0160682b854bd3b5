package main

import (
	"slices"
	"time"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/providers/journal"
)

// selectRuns filters the recorded runs and the refused runs by --since, which is a time, an age or a run id. Both results
// are oldest first.
func selectRuns(snap *journal.Snapshot, refused []model.RefusedRun, since string) ([]model.RunRecord, []model.RefusedRun, error) {
	runs := snap.Runs()
	from, isTime := parseSince(since, time.Now())
	if isTime {
		runs = slices.DeleteFunc(runs, func(r model.RunRecord) bool { return r.Started.Before(from) })
	} else if since != "" {
		later, err := snap.RunsAfter(since)
		if err != nil {
			return nil, nil, err
		}
		from, runs = runs[len(runs)-len(later)-1].Started, later
	}
	return runs, slices.DeleteFunc(refused, func(r model.RefusedRun) bool { return r.Started.Before(from) }), nil
}

// parseSince parses --since as an age, or as a UTC time in the format that `settle history` prints.
func parseSince(text string, now time.Time) (from time.Time, ok bool) {
	for _, layout := range []string{time.DateOnly, time.DateOnly + " 15:04", time.DateTime, time.RFC3339} {
		if at, err := time.Parse(layout, text); err == nil {
			return at, true
		}
	}
	if age, err := model.ParseDuration(text); err == nil {
		return now.Add(-age), true
	}
	return from, false
}

package main

import (
	"slices"
	"time"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/providers/journal"
)

// selectRuns returns the runs of the history and the refused runs that --since selects, both oldest first.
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

// parseSince reads an age, or a time in UTC as the history prints it.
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

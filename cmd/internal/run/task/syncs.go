package task

import (
	"slices"
	"sync/atomic"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/engine"
)

// plainJournal omits the sync at the end of a selection if its records only show which processes were running. A power
// failure ends those processes, so it loses nothing. The next sync includes the records.
type plainJournal struct {
	engine.Journal
	needsSync atomic.Bool
}

// Append implements engine.Journal.
func (j *plainJournal) Append(records []model.Record, durable bool) error {
	for n := range records {
		if !isPlainRecord(&records[n], durable) {
			j.needsSync.Store(true)
		}
	}
	return j.Journal.Append(records, durable && j.needsSync.Load())
}

// isPlainRecord reports whether losing r in a power failure would change no decision of a later run.
func isPlainRecord(r *model.Record, durable bool) bool {
	switch r.Kind {
	case model.RecordBegan:
		return !durable
	case model.RecordEnded:
		return !r.IsOutputLost && (r.End == model.EndChanged || r.End == model.EndStable)
	}
	return r.Kind == model.RecordProcess
}

// hasOnlyPlainCommands reports whether no command of the selection creates state that must survive a power failure,
// or clears such state.
func (s *Selections) hasOnlyPlainCommands() bool {
	memory := s.run.Memory
	return !slices.ContainsFunc(s.manifest.Resources, func(r model.Resource) bool {
		if r.Exec == nil || r.Pair != nil || r.Publishes() {
			return true
		}
		hasStored := len(memory.OwedTo(&r)) > 0 || memory.UnfinishedIn(&r) != "" || memory.LostOutputs[r.ID()]
		return hasStored || r.Spec.About().Creates
	})
}

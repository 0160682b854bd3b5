package run

import (
	"maps"
	"slices"

	"github.com/settle-cm/settle/cmd/internal/exit"
	"github.com/settle-cm/settle/cmd/internal/run/scope"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/engine"
	"github.com/settle-cm/settle/providers/journal"
	"github.com/settle-cm/settle/providers/replace"
)

// runJournal is the journal as a run under the lock writes to it.
type runJournal struct {
	engine.Journal
	run  *scope.Run
	sums *valueSums
}

// Append adds the digests of the variables to the records of refreshes, and writes the records. On a full disk, it drops
// records that protect nothing.
func (j *runJournal) Append(records []model.Record, durable bool) error {
	for n := range records {
		j.sums.addTo(&records[n])
	}
	err := j.Journal.Append(records, durable)
	if err == nil {
		return nil
	}
	var ids []string
	for n := range records {
		ids = append(ids, records[n].ID)
	}
	if ids != nil && j.run.SkipsRecord(err, ids...) {
		return nil
	}
	return err
}

// mayStartWithoutState reports whether a task goes on although the disk is too full for the manifest's first state.
func (r *run) mayStartWithoutState(refused *exit.Refusal) bool {
	if refused == nil || !replace.IsDiskFull(refused) {
		return false
	}
	if snap, err := r.l.Store.Read(); err != nil || snap.Found {
		return false
	}
	return r.scope.SkipsRecord(refused, slices.Collect(maps.Keys(r.l.Manifest.ListIDs()))...)
}

// startWithoutState returns the state of a run that reads and writes none.
func (r *run) startWithoutState() *runState {
	r.l.Store, r.l.Report.State.Dir, r.l.InputFiles.Load = journal.Store{}, "", nil
	return &runState{Journal: engine.NoJournal{}, Memory: model.Replay(nil)}
}

// mayLeaveIdentityUnsaved reports whether a task goes on although the disk is too full for the record of its checkout, which
// the end of the run saves again. A rename of the state has to succeed first.
func (r *run) mayLeaveIdentityUnsaved(refused *exit.Refusal) bool {
	return r.l.Whole.FormerName == "" && r.scope.SkipsManifestRecord(refused)
}

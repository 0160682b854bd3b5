package undo

import (
	"slices"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/engine"
)

// rollbackJournal is the journal as a rollback writes to it.
type rollbackJournal struct {
	engine.Journal
	owed map[string][]model.OwedRefresh // model.Memory.OwedValues before the rollback
	runs []string                       // the runs that are rolled back
}

// Append writes the records. A subscriber that succeeds in the rollback also delivers the refreshes that the rolled-back runs
// owe it for their values. Otherwise the next apply with those values would restart a service that is up to date.
func (j rollbackJournal) Append(records []model.Record, durable bool) error {
	for n := range records {
		record := &records[n]
		if record.Kind != model.RecordEnded && record.Kind != model.RecordSettled {
			continue
		}
		for _, owed := range j.owed[record.ID] {
			if slices.Contains(j.runs, owed.Since) {
				record.Delivers = append(record.Delivers, owed.ValueSum)
			}
		}
	}
	return j.Journal.Append(records, durable)
}

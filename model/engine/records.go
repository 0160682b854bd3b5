package engine

import "github.com/settle-cm/settle/model"

// endRecords returns the records of how a resource ended. absent and stamps are the fields of model.Record.
func endRecords(run string, r *model.Resource, o *model.Result, absent []string, stamps map[string]string) []model.Record {
	if !o.Settles && !o.Acted {
		return nil
	}
	record := model.Record{Kind: model.RecordEnded, Run: run, ID: r.ID(), Alias: r.AliasID()}
	switch {
	case o.Settles:
		record.Kind = model.RecordSettled
		return []model.Record{record}
	case o.Status == model.Changed && o.Refreshes != model.No:
		record.End = model.EndChanged
	case o.Status == model.Stable, o.Status == model.Changed: // a quiet change owes nothing either
		record.End = model.EndStable
	case o.Status == model.Deferred:
		record.End = model.EndDeferred
	case o.Status == model.Shutdown:
		record.End = model.EndShutdown
	case !o.Began:
		record.End = model.EndNothing
	case o.Status == model.Interrupted:
		record.End = model.EndInterrupted
	case o.Ignored:
		record.End = model.EndIgnored
	case o.Status == model.Failed:
		record.End = model.EndFailed
	}
	record.Absent, record.Stamps, record.IsStillDue = absent, stamps, o.IsStillDue
	record.IsOutputLost = o.IsOutputLost
	records := []model.Record{record}
	if o.Owes {
		for _, subscriber := range r.Subscribers {
			records = append(records, model.Record{Kind: model.RecordOwed, Run: run, ID: subscriber, By: r.ID()})
		}
	}
	return records
}

// lastStateRun returns the run that left the last state of a result. A failure
// without an effect restores the previous state, which keeps its run.
func lastStateRun(current string, o *model.Result) string {
	switch {
	case o.LastState == "":
		return ""
	case o.Status == model.Failed || o.Status == model.Interrupted:
		return o.LastRun
	}
	return current
}

// lastStateRecord returns the record of a last state; "" drops it.
func lastStateRecord(r *model.Resource, state, run string) model.Record {
	return model.Record{Kind: model.RecordLastState, Run: run, ID: r.ID(), Alias: r.AliasID(), LastState: state}
}

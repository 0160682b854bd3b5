package state

import (
	"cmp"
	"maps"
	"slices"

	"github.com/settle-cm/settle/model"
)

// FollowRenames moves the open work of commands that are no longer declared to their successors. A command is often its own
// name, so correcting it renames the resource. FollowRenames updates memory, and returns the records for the journal.
func FollowRenames(whole, selected *model.Manifest, memory *model.Memory) []model.Record {
	return slices.Concat(moveCleanups(whole, memory), moveUnfinished(whole, selected, memory), moveFailedRefreshes(whole, memory))
}

// moveCleanups moves an owed cleanup from an undeclared closer to the command that closes the same opener now.
func moveCleanups(whole *model.Manifest, memory *model.Memory) (records []model.Record) {
	if !slices.ContainsFunc(memory.Owed, func(o model.OwedRefresh) bool { return o.IsCleanup }) {
		return nil
	}
	declared, closers := whole.ListIDs(), mapClosers(whole)
	isMoved := map[string]bool{}
	for _, o := range memory.Owed {
		if closer := closers[o.By]; o.IsCleanup && !declared[o.ID] && closer != "" {
			isMoved[o.ID] = true
			records = append(records,
				model.Record{Kind: model.RecordOwed, ID: closer, By: o.By, Run: o.Since, IsCleanup: true},
				model.Record{Kind: model.RecordForget, ID: o.ID})
		}
	}
	memory.Owed = slices.DeleteFunc(slices.Clone(memory.Owed), func(o model.OwedRefresh) bool { return isMoved[o.ID] })
	memory.Owe(records)
	return records
}

// mapClosers returns the ids of the closers, by the id and the alias of their openers. It omits pairs with an unread fact,
// which may be part of the closer's name.
func mapClosers(whole *model.Manifest) map[string]string {
	closers := map[string]string{}
	for n := range whole.Resources {
		r := &whole.Resources[n]
		if _, lacksFact := r.Spec.(*model.Waiting); r.IsOpener() && !lacksFact {
			closers[r.ID()], closers[cmp.Or(r.AliasID(), r.ID())] = r.Pair.Closer, r.Pair.Closer
		}
	}
	return closers
}

// moveUnfinished handles failed commands. If a declared command has a path under `creates` that the failed command left, it
// takes over the failed command's state, and so runs although the path exists.
//
// A task with `vars` is one command for this purpose, so the call in selected takes over the state of any other call.
func moveUnfinished(whole, selected *model.Manifest, memory *model.Memory) (records []model.Record) {
	if len(memory.Remains) == 0 {
		return nil
	}
	declared, tasks := whole.ListIDs(), whole.IndexTasks()
	for _, id := range slices.Sorted(maps.Keys(memory.Remains)) {
		candidates := whole
		if tasks.Find(id) != nil {
			candidates = selected
		} else if declared[id] {
			continue
		}
		isOwed := func(o model.OwedRefresh) bool { return o.ID == id }
		successors := listCreators(candidates, memory.Remains[id].Paths)
		if len(successors) == 0 || slices.Contains(successors, id) {
			continue // a later manifest may have the path or the name again
		}
		for _, successor := range successors {
			records = append(records, copyUnfinished(memory, id, successor)...)
		}
		records = append(records, model.Record{Kind: model.RecordForget, ID: id}) // last, so that a truncated journal loses nothing
		delete(memory.Unfinished, id)
		delete(memory.Remains, id)
		memory.Owed = slices.DeleteFunc(slices.Clone(memory.Owed), isOwed)
	}
	memory.Owe(records)
	return records
}

// listCreators returns, for each of the paths, the id of the first enabled command that has it under `creates`. sums are
// results of model.Creates.Sum.
func listCreators(whole *model.Manifest, sums []string) (ids []string) {
	sums = slices.Clone(sums)
	for _, n := range whole.Order {
		r := &whole.Resources[n]
		creates := r.Creates()
		if _, lacksFact := r.Spec.(*model.Waiting); lacksFact || creates == nil || r.Off != nil {
			continue
		}
		for _, path := range creates.List() {
			if at := slices.Index(sums, creates.Sum(path, false)); at >= 0 {
				ids = append(ids, r.ID())
				sums = slices.Delete(sums, at, at+1)
			}
		}
	}
	return slices.Compact(ids)
}

// copyUnfinished returns the records that copy a failed attempt, its process and its pending refreshes to another id. It
// updates memory, except for the refreshes.
func copyUnfinished(memory *model.Memory, from, to string) []model.Record {
	memory.Unfinished[to] = memory.Unfinished[from]
	stamps := map[string]string{}
	maps.Copy(stamps, memory.Remains[to].Stamps)
	maps.Copy(stamps, memory.Remains[from].Stamps)
	memory.Remains[to] = model.Remains{Paths: slices.Concat(memory.Remains[to].Paths, memory.Remains[from].Paths), Stamps: stamps}
	records := []model.Record{memory.RecordMark(to)}
	if stray, mayRun := memory.Strays[from]; mayRun {
		stray.ID = to
		memory.Strays[to] = stray
		records = append(records, model.Record{Kind: model.RecordProcess, ID: to, Run: stray.Run, Process: &stray.Process, Tag: stray.Tag})
	}
	for _, owed := range memory.Owed {
		if owed.ID == from {
			records = append(records, model.Record{Kind: model.RecordOwed, ID: to, By: owed.By, Run: owed.Since, IsAssumed: owed.IsAssumed, ValueSum: owed.ValueSum})
		}
	}
	return records
}

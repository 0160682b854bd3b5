package state

import (
	"slices"

	"github.com/settle-cm/settle/model"
)

// ListFailedRefreshes returns the records that update model.FailedRefreshes after a run with these results. before is the
// value at the start of the run. replay returns the current state, and is called only if a command may need a record.
func ListFailedRefreshes(whole *model.Manifest, replay func() model.Memory, results []model.Result, before model.FailedRefreshes) []model.Record {
	hasFailed := map[string]bool{}
	for n := range results {
		if results[n].Status == model.Failed {
			hasFailed[results[n].ID] = true
		}
	}
	if len(hasFailed)+len(before.Commands) == 0 {
		return nil
	}
	var records []model.Record
	memory, subscribers, isCompared := replay(), mapSubscribers(whole), map[string]bool{}
	stored := memory.FailedRefreshes
	for n := range whole.Resources {
		r := &whole.Resources[n]
		for _, owed := range memory.OwedTo(r) {
			isStored := stored.Commands[owed.ID]
			if !r.IsRefreshOnly() || !isStored && !hasFailed[r.ID()] {
				continue
			}
			record := model.Record{Kind: model.RecordOwed, ID: owed.ID, By: owed.By, Run: owed.Since, HasFailed: true, IsAssumed: owed.IsAssumed}
			if !isCompared[owed.By] {
				isCompared[owed.By] = true
				record.Subscribers = listIfChanged(subscribers[owed.By], stored.Subscribers[owed.By])
			}
			if !isStored || record.Subscribers != nil {
				records = append(records, record)
			}
		}
	}
	return records
}

// listIfChanged returns the ids of the resources, or nil if they equal stored.
func listIfChanged(resources []*model.Resource, stored []string) (ids []string) {
	for _, r := range resources {
		ids = append(ids, r.ID())
	}
	if slices.Equal(ids, stored) {
		return nil
	}
	return ids
}

// mapSubscribers returns the subscribers by the id and the alias of their publisher. Unlike Resource.Subscribers, it has
// the resources that are off, so that a command does not count as new when it is requested.
func mapSubscribers(whole *model.Manifest) map[string][]*model.Resource {
	subscribers := map[string][]*model.Resource{}
	add := func(publisher string, r *model.Resource) {
		list := subscribers[publisher]
		if isListed := len(list) > 0 && list[len(list)-1] == r; publisher != "" && !isListed {
			subscribers[publisher] = append(list, r)
		}
	}
	for n := range whole.Resources {
		for _, e := range whole.Resources[n].Upstream {
			if e.Refresh {
				add(whole.Resources[e.On].ID(), &whole.Resources[n])
				add(whole.Resources[e.On].AliasID(), &whole.Resources[n])
			}
		}
	}
	return subscribers
}

// moveFailedRefreshes moves the refreshes of a failed `refreshonly` command that is no longer declared. Each goes to the
// result of findSuccessor for its publisher. If a declared publisher has no successor, its refresh stays owed to the old id.
func moveFailedRefreshes(whole *model.Manifest, memory *model.Memory) []model.Record {
	if len(memory.FailedRefreshes.Commands) == 0 {
		return nil
	}
	declared, subscribers, successors := whole.ListIDs(), mapSubscribers(whole), map[string]string{}
	for publisher, former := range memory.FailedRefreshes.Subscribers {
		successors[publisher] = findSuccessor(subscribers[publisher], former)
	}
	var moved, settled, kept []model.Record
	isMoved := map[string]bool{}
	for _, o := range memory.Owed {
		if declared[o.ID] || !memory.FailedRefreshes.Commands[o.ID] || successors[o.By] == "" {
			continue
		}
		moved = append(moved, model.Record{Kind: model.RecordOwed, ID: successors[o.By], By: o.By, Run: o.Since, IsAssumed: o.IsAssumed, ValueSum: o.ValueSum})
		if !isMoved[o.ID] {
			isMoved[o.ID] = true
			settled = append(settled, model.Record{Kind: model.RecordSettled, ID: o.ID})
		}
	}
	if moved == nil {
		return nil
	}
	for _, o := range memory.Owed {
		if isMoved[o.ID] && declared[o.By] && successors[o.By] == "" {
			kept = append(kept, model.Record{Kind: model.RecordOwed, ID: o.ID, By: o.By, Run: o.Since, IsAssumed: o.IsAssumed, ValueSum: o.ValueSum})
		}
	}
	memory.Owed = slices.DeleteFunc(slices.Clone(memory.Owed), func(o model.OwedRefresh) bool { return isMoved[o.ID] })
	memory.Owe(slices.Concat(moved, kept))
	return slices.Concat(moved, settled, kept) // in this order, a truncated journal loses no moved refresh
}

// findSuccessor returns the id of the only enabled `refreshonly` command among subscribers that former lacks, or "". It
// also returns "" while a subscriber waits for a fact, which may be part of its name.
func findSuccessor(subscribers []*model.Resource, former []string) string {
	isFormer := make(map[string]bool, len(former))
	for _, id := range former {
		isFormer[id] = true
	}
	var added []string
	for _, r := range subscribers {
		if _, lacksFact := r.Spec.(*model.Waiting); lacksFact {
			return ""
		}
		isNew := !isFormer[r.ID()] && !isFormer[r.AliasID()]
		if isNew && r.IsRefreshOnly() && !r.IsDisabled() {
			added = append(added, r.ID())
		}
	}
	if len(added) != 1 {
		return ""
	}
	return added[0]
}

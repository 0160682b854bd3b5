package facts

import (
	"context"
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/disk"
	"github.com/settle-cm/settle/model/engine"
	"github.com/settle-cm/settle/model/value"
	"github.com/settle-cm/settle/providers/files"
)

// listSuccessors returns the resources that may stand in the place of one whose name has waited for a fact.
func listSuccessors(m *model.Manifest, waiting string) (list []*model.Resource) {
	ref, _ := model.ParseRef(waiting)
	if !value.MayHaveExpression(ref.Name) {
		return nil
	}
	matches := value.NewMatcher(ref.Name)
	for i := range m.Resources {
		if r := &m.Resources[i]; r.Type == ref.Type && matches(r.Name) {
			list = append(list, r)
		}
	}
	return list
}

// MoveRefreshes hands the refreshes that are owed to a name with an expression over to the resources that it
// has become. It also settles those that this run owes to a waiting resource which has turned out not to be there.
// owed is what the journal owes now. It returns the records, and brings the memory of the run up to date.
func (f *Facts) MoveRefreshes(m *model.Manifest, owed []model.OwedRefresh, memory *model.Memory, run string) (records []model.Record) {
	if !slices.ContainsFunc(owed, func(o model.OwedRefresh) bool { return f.waited[o.ID] || value.MayHaveExpression(o.ID) }) {
		return nil
	}
	byID := make(map[string]*model.Resource, len(m.Resources))
	for i := range m.Resources {
		byID[m.Resources[i].ID()] = &m.Resources[i]
	}
	var inherited []model.Record
	settled, stays := map[string]bool{}, map[string]bool{}
	for _, o := range owed {
		heirs := listHeirs(m, byID, o)
		r := byID[o.ID]
		isGone := f.waited[o.ID] && o.Since == run && (r == nil || r.Off != "")
		if len(heirs) == 0 && !isGone {
			stays[o.ID] = true
			continue
		}
		settled[o.ID], records = true, append(records, heirs...)
		if slices.Contains(memory.Owed, o) { // the others are of this run, and follow the edges
			inherited = append(inherited, heirs...)
		}
	}
	for _, o := range owed {
		if settled[o.ID] && !stays[o.ID] {
			records = append(records, model.Record{Kind: model.RecordSettled, Run: run, ID: o.ID})
		}
	}
	memory.Owed = slices.DeleteFunc(slices.Clone(memory.Owed), func(o model.OwedRefresh) bool { return settled[o.ID] && !stays[o.ID] })
	memory.Owe(inherited)
	return records
}

// listHeirs returns the records that owe a refresh to the resources which its subscriber has become.
func listHeirs(m *model.Manifest, byID map[string]*model.Resource, o model.OwedRefresh) (records []model.Record) {
	if byID[o.ID] != nil {
		return nil
	}
	publisher := byID[o.By]
	for _, r := range listSuccessors(m, o.ID) {
		if r.Off != "" {
			continue
		}
		if o.By == model.ByHand || publisher == nil && r.Subscribes() || publisher != nil && slices.Contains(publisher.Subscribers, r.ID()) {
			records = append(records, model.Record{Kind: model.RecordOwed, Run: o.Since, ID: r.ID(), By: o.By})
		}
	}
	return records
}

// DropLastStates is that of model.Memory, but it keeps the list of generated files, and all last states
// while the names of some resources may be unknown.
func (f *Facts) DropLastStates(m *model.Manifest, memory *model.Memory) []model.Record {
	if len(f.Unread) > 0 {
		return nil
	}
	return slices.DeleteFunc(memory.DropLastStates(m), func(r model.Record) bool { return strings.HasPrefix(r.ID, model.FactType+"#") })
}

// SplitCreations returns the records that pruning may judge, and those of resources that still wait for a fact.
func (f *Facts) SplitCreations(m *model.Manifest, all []*model.Creation) (judged, waiting []*model.Creation) {
	if len(f.Unread)+len(f.waited) == 0 {
		return all, nil
	}
	waits := make(map[string]bool, len(m.Resources)) // has every declared id
	for i := range m.Resources {
		_, waits[m.Resources[i].ID()] = m.Resources[i].Spec.(*model.Waiting)
	}
	for _, c := range all {
		isWaiting, isDeclared := waits[c.ID]
		hasFact := slices.ContainsFunc(c.Settings, func(s string) bool { return strings.HasPrefix(s, model.FactSetting) })
		switch {
		case isWaiting, !isDeclared && hasFact && len(f.Unread) > 0:
			waiting = append(waiting, c)
		case f.waited[c.ID] && !hasFact: // the plan of this run could not show its removal
			marked := *c
			marked.Settings = append(slices.Clip(c.Settings), model.FactSetting)
			judged = append(judged, &marked)
		default:
			judged = append(judged, c)
		}
	}
	return judged, waiting
}

// Spare returns an act whose purges leave alone the generated files, and the objects of resources that
// wait for a fact. After a fact has failed they remove nothing.
func (f *Facts) Spare(act engine.Act, memory *model.Memory, waiting []*model.Creation) engine.Act {
	spared := map[string]string{} // the id of a resource, by path
	for id, paths := range memory.LastStates {
		if strings.HasPrefix(id, model.FactType+"#") {
			for path := range strings.SplitSeq(paths, "\n") {
				spared[files.Real(path)] = id
			}
		}
	}
	for _, c := range waiting {
		if c.Kind == model.ObjectPath {
			spared[files.Real(c.Name)] = c.ID
		}
	}
	if len(spared)+len(f.Unread) == 0 {
		return act
	}
	failed := f.FindFailure()
	return func(ctx context.Context, t engine.Task) (model.Result, engine.Rest) {
		owner, isPurge := t.Ask.Owner, purges(t.Resource)
		t.Ask.Owner = func(o model.Object) string {
			if id := findSpared(spared, o); id != "" {
				return id
			}
			switch {
			case failed != nil && isPurge:
				return failed.ID
			case owner != nil:
				return owner(o)
			}
			return ""
		}
		o, rest := act(ctx, t)
		if isPurge && o.Status == model.WouldRun && failed == nil && len(f.Unread) > 0 { // a waiting resource may declare an entry
			o.Status, o.Refreshes = model.MayRun, model.Maybe
		}
		return o, rest
	}
}

// findSpared returns the resource that has a spared path at or below an object, or "".
func findSpared(spared map[string]string, o model.Object) (first string) {
	if o.Kind != model.ObjectPath || len(spared) == 0 {
		return ""
	}
	dir := files.Real(o.Name)
	for path, id := range spared {
		if disk.IsWithin(path, dir) && (first == "" || id < first) {
			first = id
		}
	}
	return first
}

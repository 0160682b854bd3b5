// Package facts reads the facts that a manifest declares, at the right moment of a run.
//
// The loader reads no fact: it lists those that it has missed, and the resources that use them stand in
// as model.Waiting. Before a run, a fact is read if nothing that it requires is due, and the manifest is
// loaded again. An apply then runs in passes: each pass ends before the first resource that still
// waits, and is followed by reading and loading. A plan shows such resources as may run.
package facts

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/engine"
)

// Facts are the declared facts of one manifest in one run. The zero value has none.
type Facts struct {
	Readings map[string]model.Reading // by id
	Unread   []model.Fact             // of the last load

	AfterPruning map[string]bool // ids of the resources that wait for the last pass, which prunes

	SkipCommands bool // start no process

	due       map[string]bool         // ids of the resources that a preview has found due
	done      map[string]model.Result // of earlier passes, by id
	waited    map[string]bool         // ids of the resources that have waited for a fact in an earlier load
	postponed map[string]bool         // ids of the directories whose purges have waited for the last pass
}

// ReadSettled reads the facts for which nothing is due. With a saved plan it reads only those that the plan has
// read. reload says that the manifest has to be loaded again, which a preview alone
// needs too: types keep what they have foreseen. progress says that a fact was read.
func (f *Facts) ReadSettled(ctx context.Context, m *model.Manifest, memory model.Memory, saved *model.SavedPlan) (reload, progress bool) {
	var open []model.Fact
	var required []string
	for _, fact := range f.Unread {
		if f.isReadable(fact) && (saved == nil || saved.Facts[fact.Name] != "") {
			open, required = append(open, fact), append(required, fact.After...)
		}
	}
	if len(required) > 0 {
		f.preview(ctx, model.Selection{Only: required}.Select(m), memory)
	}
	for _, fact := range open {
		if ctx.Err() == nil && !slices.ContainsFunc(fact.After, func(id string) bool { return f.due[id] }) {
			f.note(fact, fact.Spec.Read(ctx))
			progress = true
		}
	}
	return progress || len(required) > 0, progress
}

func (f *Facts) isReadable(fact model.Fact) bool {
	_, isRead := f.Readings[fact.ID]
	return !isRead && fact.Err == nil && fact.Spec != nil && !f.isSkipped(fact)
}

func (f *Facts) isSkipped(fact model.Fact) bool {
	return f.SkipCommands && fact.Spec != nil && fact.Spec.About().Guarded
}

func (f *Facts) note(fact model.Fact, reading model.Reading) {
	if f.Readings == nil {
		f.Readings = map[string]model.Reading{}
	}
	f.Readings[fact.ID] = reading
}

// preview notes which resources of a part of the manifest are due. One that fails or waits counts as due.
func (f *Facts) preview(ctx context.Context, part *model.Manifest, memory model.Memory) {
	results, _ := engine.Run(ctx, &model.Plan{Manifest: part, Memory: memory}, engine.Options{ // only a journal makes an error
		Act: engine.Preview, Jobs: part.Parallel, SkipGuards: f.SkipCommands, Journal: engine.NoJournal{}, Now: time.Now,
	})
	if f.due == nil {
		f.due = map[string]bool{}
	}
	for i := range results {
		o := &results[i]
		f.due[o.ID] = o.Pending || o.Blocks()
	}
}

// Loaded takes the facts that a load has missed, and tells each waiting resource why it waits. It
// returns the failures of facts that no resource reports.
func (f *Facts) Loaded(m *model.Manifest, unread []model.Fact) (unreported []error) {
	f.Unread = unread
	if len(unread) == 0 {
		return nil
	}
	failed := map[string]error{}
	for i := range unread {
		fact := &unread[i]
		if _, isRead := f.Readings[fact.ID]; isRead && fact.Err == nil {
			fact.Err = errors.New(fact.Name + " has no value")
		}
		if fact.Err != nil {
			failed[fact.ID] = fact.Err
		}
	}
	for _, w := range listWaiting(m) {
		w.After, w.Unread = nil, nil
		for _, fact := range unread {
			if slices.Contains(w.Facts, fact.ID) {
				f.explain(w, fact)
				delete(failed, fact.ID)
			}
		}
		slices.SortStableFunc(w.After, func(a, b string) int { return cmp.Compare(rank(a), rank(b)) })
	}
	for _, id := range slices.Sorted(maps.Keys(failed)) {
		unreported = append(unreported, failed[id])
	}
	return unreported
}

// rank puts the resources that a fact requires before the facts that generate their files.
func rank(id string) int {
	if strings.HasPrefix(id, model.FactType+"#") {
		return 1
	}
	return 0
}

func (f *Facts) explain(w *model.Waiting, fact model.Fact) {
	if w.Err = cmp.Or(w.Err, fact.Err); f.isSkipped(fact) {
		w.Unread = append(w.Unread, fact.Name)
	}
	for _, id := range fact.After {
		if isDue, known := f.due[id]; (isDue || !known) && !slices.Contains(w.After, id) {
			w.After = append(w.After, id)
		}
	}
}

// Abandon fails the resources that wait, because the manifest cannot be loaded with the values.
func (f *Facts) Abandon(m *model.Manifest, err error) {
	for i := range f.Unread {
		f.Unread[i].Err = cmp.Or(f.Unread[i].Err, err)
	}
	f.Loaded(m, f.Unread)
}

// FindFailure returns the first fact that has failed, or nil.
func (f *Facts) FindFailure() *model.Fact {
	if at := slices.IndexFunc(f.Unread, func(fact model.Fact) bool { return fact.Err != nil }); at >= 0 {
		return &f.Unread[at]
	}
	return nil
}

// errBlocked ends the error of a fact that was not read, because of a resource that it requires.
var errBlocked = errors.New("did not succeed")

// IsOnlyBlocked reports whether facts have failed, and each only because a resource that it requires did not succeed.
func (f *Facts) IsOnlyBlocked() bool {
	return f.FindFailure() != nil && !slices.ContainsFunc(f.Unread, func(fact model.Fact) bool {
		return fact.Err != nil && !errors.Is(f.Readings[fact.ID].Err, errBlocked)
	})
}

// listWaiting returns the Specs of the resources that wait for a fact, by index.
func listWaiting(m *model.Manifest) map[int]*model.Waiting {
	list := map[int]*model.Waiting{}
	for n := range m.Resources {
		if w, ok := m.Resources[n].Spec.(*model.Waiting); ok {
			list[n] = w
		}
	}
	return list
}

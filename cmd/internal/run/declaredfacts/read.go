// Package declaredfacts reads the facts that a manifest declares, at the right moment of a run.
//
// The loader reads no fact: it lists those that it has missed, and the resources that use them stand in
// as model.Waiting. Before a run, a fact is read if nothing that it requires is due, and the manifest is
// loaded again. The schedule says when an apply reads the others. A plan shows their resources as may run.
// A [Gathering] has the facts that a host offers to the others.
package declaredfacts

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
)

// Facts are the declared facts of one manifest in one run. The zero value has none.
type Facts struct {
	Readings map[string]model.Reading // by id
	Unread   []model.Fact             // of the last load
	Blocked  map[string]bool          // ids of the facts that were not read, because a resource that they require has failed
	Waited   map[string]bool          // ids of the resources that have waited for a fact in an earlier load

	RequiredBy map[string]string // the name of a fact that was read, by the id of a resource that it requires

	SkipCommands bool // start no process

	read []model.Fact    // those of Readings that this run has read
	due  map[string]bool // ids of the resources that the look-ahead has found due
	runs map[string]bool // the same, with the commands that can change nothing
}

// lateReader is the Spec of a fact that can have the key late.
type lateReader interface{ IsLate() bool }

// selectDue returns the resources that count as due for a fact.
func (f *Facts) selectDue(fact model.Fact) map[string]bool {
	if spec, ok := fact.Spec.(lateReader); ok && spec.IsLate() {
		return f.runs
	}
	return f.due
}

// ListReadable returns the facts that can be read once their resources have run, and the ids of those resources.
// With a saved plan it returns only the facts that the plan has read.
func (f *Facts) ListReadable(saved *model.SavedPlan) (readable []model.Fact, required []string) {
	for _, fact := range f.Unread {
		if f.isReadable(fact) && (saved == nil || saved.Facts[fact.Name] != "") {
			readable, required = append(readable, fact), append(required, fact.After...)
		}
	}
	return readable, required
}

// ReadSettled reads those facts of a list for which nothing is due, and reports whether it has read one. planned is
// a plan of the resources that they require. A resource that fails or waits counts as due.
func (f *Facts) ReadSettled(ctx context.Context, list []model.Fact, planned []model.Result) (hasRead bool) {
	if f.due == nil {
		f.due, f.runs = map[string]bool{}, map[string]bool{}
	}
	for i := range planned {
		o := &planned[i]
		f.due[o.ID] = o.Pending || o.Blocks()
		f.runs[o.ID] = f.due[o.ID] || o.Status != model.Stable
	}
	for _, fact := range list {
		due := f.selectDue(fact)
		if ctx.Err() == nil && !slices.ContainsFunc(fact.After, func(id string) bool { return due[id] }) {
			f.note(fact, fact.Spec.Read(ctx))
			hasRead = true
		}
	}
	return hasRead
}

// Read reads the facts with these ids after a pass, and reports whether one of them has an answer now.
// done has the results of the resources that they require.
func (f *Facts) Read(ctx context.Context, ids []string, done map[string]model.Result) (hasRead bool) {
	if f.Blocked == nil {
		f.Blocked = map[string]bool{}
	}
	for _, fact := range f.Unread {
		if !slices.Contains(ids, fact.ID) || !f.isReadable(fact) {
			continue
		}
		hasRead = true
		if at := slices.IndexFunc(fact.After, func(id string) bool { o, ok := done[id]; return ok && o.Blocks() }); at >= 0 {
			f.Blocked[fact.ID] = true
			f.note(fact, model.Reading{Err: errors.New(fact.After[at] + " did not succeed")})
		} else {
			f.note(fact, fact.Spec.Read(ctx))
		}
	}
	return hasRead
}

// FindUnsteady returns the name of a fact whose value may not hold for a second walk, or "". It either requires
// a resource, which that walk may run, or has another answer when it is read once more.
func (f *Facts) FindUnsteady(ctx context.Context) string {
	for _, fact := range f.read {
		if len(fact.After) > 0 {
			return fact.Name
		}
		was, is := f.Readings[fact.ID], fact.Spec.Read(ctx)
		if was.Text != is.Text || (was.Err == nil) != (is.Err == nil) {
			return fact.Name
		}
	}
	return ""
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
	if f.RequiredBy == nil {
		f.RequiredBy = map[string]string{}
	}
	f.Readings[fact.ID], f.read = reading, append(f.read, fact)
	for _, id := range fact.After {
		f.RequiredBy[id] = fact.Name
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
	w.Err = cmp.Or(w.Err, fact.Err)
	if f.isSkipped(fact) {
		w.Unread = append(w.Unread, fact.Name)
	}
	for _, id := range fact.After {
		if isDue, known := f.selectDue(fact)[id]; (isDue || !known) && !slices.Contains(w.After, id) {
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

// Package declaredfacts reads the facts declared under a manifest's `facts` key: values from a command or file on the
// machine, which may require resources to be applied first.
//
// The manifest loader never reads a fact. It lists the unread facts and gives each resource that uses one a model.Waiting
// placeholder. Before a run, a fact is read if none of its required resources needs a change, and the manifest is reloaded.
// An apply reads the other facts between passes; a plan shows their resources as "may run".
//
// Packages project and run drive this through [Facts]; start reading there. Package remote uses [Gathering], the facts that
// a host shares with other hosts.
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

// Facts tracks the declared facts of one manifest during one run. The zero value is ready to use.
type Facts struct {
	Readings map[string]model.Reading // by fact id
	Unread   []model.Fact             // facts that the latest load needed but had no value for
	Blocked  map[string]bool          // ids of facts not read because a required resource failed
	Waited   map[string]bool          // ids of resources that depended on an unread fact in an earlier load

	RequiredBy map[string]string // maps a resource id to the name of an already read fact that requires it

	SkipCommands bool // do not read facts that run a command

	unrequested []model.Fact // see SetUnrequested

	read []model.Fact    // the facts in Readings that this run read itself
	used map[string]use  // by fact id; see NoteUses
	due  map[string]bool // ids of resources that need a change, according to the plan before the run
	runs map[string]bool // like due, plus commands that run but never report a change
}

// selectDue returns the resources that must still run before fact can be read, if it requires them.
func (f *Facts) selectDue(fact model.Fact) map[string]bool {
	if fact.IsLate {
		return f.runs
	}
	return f.due
}

// ListReadable returns the unread facts that can be read once their required resources have run, and the ids of those
// resources. If saved is not nil, it returns only facts that the saved plan read.
func (f *Facts) ListReadable(saved *model.SavedPlan) (readable []model.Fact, required []string) {
	for _, fact := range f.Unread {
		if f.isReadable(fact) && (saved == nil || saved.Facts[fact.Name] != "") {
			readable, required = append(readable, fact), append(required, fact.After...)
		}
	}
	return readable, required
}

// ReadReady reads each fact in list whose required resources need no change, and reports whether it read any. planned
// contains the plan results for those resources. A failed or skipped resource counts as needing a change.
func (f *Facts) ReadReady(ctx context.Context, list []model.Fact, planned []model.Result) (hasRead bool) {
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
			f.note(fact, f.readAgain(ctx, fact, nil))
			hasRead = true
		}
	}
	return hasRead
}

// Read reads the facts with the given ids after a pass, and reports whether any of them now has a value or an error. done
// contains the results of their required resources.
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
			f.note(fact, f.readAgain(ctx, fact, done))
		}
	}
	return hasRead
}

// FindStale returns the name of a fact whose value may be stale if the resources are applied a second time, or "". That
// is the case if the fact requires a resource, which may run again, or if rereading it gives a different value.
func (f *Facts) FindStale(ctx context.Context) string {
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
	return f.SkipCommands && fact.Spec != nil && fact.Spec.About().Process.Spawns
}

func (f *Facts) note(fact model.Fact, reading model.Reading) {
	if f.Readings == nil {
		f.Readings = map[string]model.Reading{}
	}
	if f.RequiredBy == nil {
		f.RequiredBy = map[string]string{}
	}
	reading.FollowsOpener = fact.FollowsOpener
	f.Readings[fact.ID], f.read = reading, append(f.read, fact)
	for _, id := range fact.After {
		f.RequiredBy[id] = fact.Name
	}
}

// SetUnread stores the facts that a manifest load left unread, and fills in the model.Waiting of each resource that depends on
// them. It returns the errors of failed facts that no resource will report.
func (f *Facts) SetUnread(m *model.Manifest, unread []model.Fact) (unreported []error) {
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
		if fact.Err != nil && !fact.IsVariable { // a missing variable matters only to its users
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

// rank is a sort key that puts ordinary resources before facts that generate their own file.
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

// FailUnread makes every resource that depends on an unread fact fail with err.
func (f *Facts) FailUnread(m *model.Manifest, err error) {
	for i := range f.Unread {
		f.Unread[i].Err = cmp.Or(f.Unread[i].Err, err)
	}
	f.SetUnread(m, f.Unread)
}

// listWaiting returns the placeholders of the resources that depend on an unread fact, by resource index.
func listWaiting(m *model.Manifest) map[int]*model.Waiting {
	list := map[int]*model.Waiting{}
	for n := range m.Resources {
		if w, ok := m.Resources[n].Spec.(*model.Waiting); ok {
			list[n] = w
		}
	}
	return list
}

// HasRead reports whether this run has read a fact.
func (f *Facts) HasRead() bool { return len(f.read) > 0 }

// HasAny reports whether this run has read a fact, or may read one later.
func (f *Facts) HasAny() bool { return f.HasRead() || len(f.Unread) > 0 || len(f.unrequested) > 0 }

// Without returns a copy of f that lacks the chosen facts among those that this run has read, so that they are read again.
func (f *Facts) Without(isChosen func(id string) bool) Facts {
	rest := *f
	rest.Readings, rest.RequiredBy, rest.read = maps.Clone(f.Readings), maps.Clone(f.RequiredBy), nil
	for _, fact := range f.read {
		if !isChosen(fact.ID) {
			rest.read = append(rest.read, fact)
			continue
		}
		delete(rest.Readings, fact.ID)
		maps.DeleteFunc(rest.RequiredBy, func(_, name string) bool { return name == fact.Name })
	}
	return rest
}

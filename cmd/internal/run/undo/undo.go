package undo

import (
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/engine"
)

// Undo is one undo of a record, or its plan.
type Undo struct {
	// Manifest has its steps, under the ids of the resources whose changes they take back.
	Manifest *model.Manifest

	choice *choice
	nodes  []node
	memory model.Memory
}

// New chooses what an order brings back. memory is the state by now.
func New(ctx context.Context, r *Record, o Order, reversers map[string]model.Reverser, memory model.Memory) *Undo {
	c := newChoice(ctx, r, o, reversers)
	return &Undo{choice: c, nodes: c.listNodes(), memory: memory}
}

// Begin records that the undo begins, so that the next run continues it after a kill. A full disk must not
// prevent the undo, so the caller only reports an error.
func (u *Undo) Begin() error {
	c := u.choice
	if err := c.setOpen(true); err != nil {
		return err
	}
	return c.add(&entry{Undo: &c.Order, Chosen: c.chosen}, true)
}

// Unfinished returns the order of an undo that was stopped, and has not been continued yet.
func (r *Record) Unfinished() *Order {
	if r == nil || r.attempts != 1 {
		return nil
	}
	return r.begun
}

// Build makes the Manifest. It comes after Begin, which moves the files of the descriptions.
func (u *Undo) Build() {
	c, m := u.choice, &model.Manifest{Parallel: 1}
	proofs := map[model.CreationKey][]string{}
	names := resolver{}
	for _, creation := range u.memory.Creations {
		proofs[model.CreationKey{Object: names.resolve(creation.Object), Part: creation.Key().Part}] = creation.Proofs
	}
	takesRefresh := u.listRefreshable()
	publishers := map[string][]model.Edge{}
	paths := c.listFormerPaths()
	isSecretBack := slices.ContainsFunc(c.items, func(it *item) bool { return it.isBack && it.hadSecretFile() })
	for n, node := range u.nodes {
		it := c.items[node.item]
		ref, _ := model.ParseRef(it.ID)
		// A failure blocks no other step. A removal takes no refresh, and runs alone.
		r := model.Resource{Ref: ref, Tries: 1, IgnoreFailure: true, Removal: !it.isRefresh(), Sensitive: it.HasSecret}
		// The value of a former secret is not known, so nothing could hide it in what a service or a command prints.
		r.Sensitive = r.Sensitive || isSecretBack && (it.Kind == model.ObjectUnit || it.isRefresh())
		isSecretBack = isSecretBack || it.hadSecretFile()
		if owners := c.owners[node.item]; len(owners) > 0 {
			r.Pos, r.Instances = owners[0].Pos, owners[0].Instances
		}
		if it.isRefresh() {
			r.Upstream, r.Restarts = slices.Clone(publishers[it.ID]), it.Restarts
		}
		r.Subscribers = slices.DeleteFunc(c.listSubscribers(node.item), func(id string) bool { return !takesRefresh[id] })
		for _, id := range r.Subscribers {
			publishers[id] = append(publishers[id], model.Edge{On: n, Refresh: true, By: model.BySubscribe})
		}
		r.Spec = c.reversers[it.Reverser].Return(model.Return{
			ID: it.ID, Subject: it.Subject, Former: it.Former, Dir: c.dir, Proofs: proofs[model.CreationKey{Object: it.Object, Part: it.Part}],
			IsForeign: c.foreign[node.item], IsMixed: it.isMixed, IsAutomatic: c.IsAutomatic, IsForced: c.Force, Paths: paths,
		})
		m.Resources, m.Order = append(m.Resources, r), append(m.Order, n)
	}
	u.Manifest = m
}

func (c *choice) listFormerPaths() map[string]model.Description {
	paths := map[string]model.Description{}
	for _, n := range c.chosen {
		if it := c.items[n]; it.isContent() {
			paths[it.Name] = it.Former
		}
	}
	return paths
}

// listRefreshable returns the ids of the resources that get their refresh from this undo, or from the next apply.
func (u *Undo) listRefreshable() map[string]bool {
	ids := map[string]bool{}
	for _, node := range u.nodes {
		if it := u.choice.items[node.item]; it.isRefresh() {
			ids[it.ID] = true
		}
	}
	for _, s := range u.choice.listSteps() {
		ids[s.ID] = ids[s.ID] || s.Lasting != "" && !s.IsRemoval
	}
	return ids
}

// Walk has the engine walk the steps, and returns their results.
func (u *Undo) Walk(ctx context.Context, run string, opts engine.Options) ([]model.Result, error) {
	finished := opts.Watch.Finished
	opts.Jobs = 1
	if finished != nil {
		opts.Watch.Finished = func(n int, o *model.Result) { finished(n, new(u.reword(n, *o))) }
	}
	results, err := engine.Run(ctx, &model.Plan{Manifest: u.Manifest, Memory: u.memory, Run: run}, opts)
	for n := range results {
		results[n] = u.reword(n, results[n])
	}
	return results, err
}

// reword returns the result of a step as a report has it.
func (u *Undo) reword(n int, o model.Result) model.Result {
	o.Ignored = false
	it, isDue := u.choice.items[u.nodes[n].item], o.Pending || o.Status == model.Changed
	switch {
	case o.Keep != "":
		o.Reason = "kept: " + o.Keep
	case isDue && it.Former.IsAbsent && it.Kind != model.ObjectUnit:
		o.Reason = "the run created it"
	}
	isPlain := slices.Contains([]string{model.ObjectPath, model.ObjectUser, model.ObjectGroup}, it.Kind)
	if ref := u.Manifest.Resources[n].Ref; isPlain && (ref.Name != it.Name || it.Kind != model.ObjectPath && ref.Type != it.Kind) {
		o.Reason = strings.TrimSuffix(it.String()+": "+o.Reason, ": ")
	}
	return o
}

// listBack returns for each item of the steps whether it is as it was, or would be.
func (u *Undo) listBack(results []model.Result) map[int]bool {
	back := map[int]bool{}
	for n, node := range u.nodes { // of two steps for one path, the second counts
		o := &results[n]
		back[node.item] = o.Keep == "" && !o.Blocks()
	}
	return back
}

// Report returns what the undo has left, without its steps.
func (u *Undo) Report(results []model.Result, redact func(string) string) *model.UndoReport {
	c, back := u.choice, u.listBack(results)
	report := &model.UndoReport{Run: c.Run(), Worse: c.Worse, Stayed: slices.Clone(c.stayed), Rollout: c.rollout}
	for n, node := range u.nodes {
		it, o := c.items[node.item], &results[n]
		stayed := model.Stayed{ID: it.ID, Object: it.Object, Reason: o.Keep}
		switch {
		case back[node.item] && it.HasSecret && !it.Former.IsAbsent && it.Kind != model.ObjectCommand && o.Status != model.Stable:
			report.Secrets = append(report.Secrets, it.ID)
		case !back[node.item] && o.Keep != "" && !slices.Contains(report.Stayed, stayed):
			report.Stayed = append(report.Stayed, stayed)
		}
	}
	for i := range report.Stayed {
		s := &report.Stayed[i]
		s.Object.Name, s.Reason = redact(s.Object.Name), redact(s.Reason)
	}
	report.Secrets = slices.Compact(slices.Sorted(slices.Values(report.Secrets)))
	return report
}

// Finish puts the records of creation back, has saveHold save what must not be repeated, and ends the undo.
func (u *Undo) Finish(store Store, j engine.Journal, results []model.Result, saveHold func(*Hold) error) error {
	c, back := u.choice, u.listBack(results)
	if err := errors.Join(j.Append(u.restoreCreations(back), true), saveHold(u.newHold(back, results))); err != nil {
		return err
	}
	e := &entry{Undone: &undone{At: time.Now(), HasFailed: slices.ContainsFunc(results, func(o model.Result) bool { return o.Status == model.Failed })}}
	for _, n := range c.chosen {
		if back[n] {
			e.Undone.Items = append(e.Undone.Items, n)
		}
	}
	for _, node := range u.nodes {
		if c.items[node.item].isRefresh() && !back[node.item] {
			e.Undone.Owed = append(e.Undone.Owed, node.item)
		}
	}
	if c.begun == nil { // Begin has failed
		if err := c.add(&entry{Undo: &c.Order}, false); err != nil {
			return err
		}
	}
	if err := c.add(e, true); err != nil {
		return err
	}
	return store.close(c.Record)
}

// countBack returns how many of the objects that a step has changed are back by this undo, and how many stay.
func (c *choice) countBack(s *step, back map[int]bool) (returned, stay int) {
	for _, n := range s.Items {
		switch it := c.items[n]; {
		case it.isRefresh() || it.isUnchanged():
		case back[n]:
			returned++
		case !it.isBack:
			stay++
		}
	}
	return returned, stay
}

// judgeSubjects returns the objects that the run has changed as subjects, and which of them are back.
func (c *choice) judgeSubjects(back map[int]bool) (isSubject, isBack map[model.Object]bool) {
	isSubject, isBack = map[model.Object]bool{}, map[model.Object]bool{}
	for n, it := range c.items {
		if len(c.owners[n]) > 0 && !it.isRefresh() && !it.isUnchanged() {
			if it.Kind == model.ObjectUnit && !it.Former.IsAbsent { // a unit that fails to start is settle's all the same
				isBack[it.Object] = isBack[it.Object] || slices.Contains(c.chosen, n)
			} else {
				isBack[it.Object] = (back[n] || it.isBack) && (isBack[it.Object] || !isSubject[it.Object])
			}
			isSubject[it.Object] = true
		}
	}
	return isSubject, isBack
}

// listObjectsBack returns the objects that are back. An object that is no subject, such as a
// repository, is back when all subjects of its step are.
func (c *choice) listObjectsBack(back map[int]bool) (objects []model.Object) {
	isSubject, isBack := c.judgeSubjects(back)
	for _, s := range c.listSteps() {
		returned, stay := c.countBack(s, back)
		for _, o := range s.Objects {
			if isBack[o] && o.Kind == model.ObjectUnit || returned > 0 && (isBack[o] || !isSubject[o] && stay == 0) {
				objects, isBack[o] = append(objects, o), true
			}
		}
	}
	return objects
}

// restoreCreations returns the records of creation for the objects that are back.
func (u *Undo) restoreCreations(back map[int]bool) (records []model.Record) {
	c := u.choice
	objects := c.listObjectsBack(back)
	isRestored, names := map[model.Object]bool{}, resolver{}
	for _, o := range objects {
		isRestored[o] = true
	}
	for _, now := range u.memory.Creations {
		if isRestored[names.resolve(now.Object)] {
			records = append(records, (&model.Creation{Object: now.Object, Part: now.Part}).Record())
		}
	}
	for _, o := range objects {
		for _, former := range c.creations[o] {
			records = append(records, former.Record())
		}
	}
	return records
}

package undo

import (
	"path/filepath"
	"slices"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/providers/files"
)

// The journal's ownership records (model.Creation) are rolled back with their objects, so that later pruning is correct.

// listLostAccess returns the memberships, keys and password that go with the user whom a change removes. They have no
// step of their own. Without their records, they would not end with their declaration after a rollback.
func (c *Recorder) listLostAccess(checked *model.Result) (objects []model.Object) {
	if checked.Action != model.ActionRemove || checked.Reversal == nil {
		return nil
	}
	for _, s := range checked.Reversal.Targets {
		objects = append(objects, c.access[s.Object]...)
	}
	return objects
}

// restoreCreations returns the journal records that reset the ownership records of the restored objects to their state
// before the run.
func (a *attempt) restoreCreations() (records []model.Record) {
	objects := a.listRestoredObjects()
	isRestored, names := map[model.Object]bool{}, resolver{}
	for _, o := range objects {
		isRestored[o] = true
	}
	for _, now := range a.opts.Memory.Creations {
		if isRestored[names.resolve(now.Object)] {
			dropped := model.Creation{Object: now.Object, Part: now.Part}
			records = append(records, dropped.Record())
		}
	}
	for _, o := range objects {
		for _, former := range a.record.creations[o] {
			records = append(records, former.Record())
		}
	}
	return records
}

// restoreLastStates returns the journal records that reset the last states of the restored files. Without them,
// the next apply would not recognize those files as settle's, and would back them up with their secrets. It would also
// take a restored download for the content of the new url.
func (a *attempt) restoreLastStates() (records []model.Record) {
	isSeen := map[string]bool{}
	for _, s := range a.record.listSteps() {
		if returned, _ := a.countRestored(s); returned == 0 || isSeen[s.ID] {
			continue
		}
		if isSeen[s.ID] = true; s.LastState != "" {
			last := model.Record{Kind: model.RecordLastState, Run: a.opts.RunID, ID: s.ID, LastState: s.LastState}
			records = append(records, last)
		}
	}
	return records
}

// listRestoredObjects returns the objects that the rollback has fully restored.
func (a *attempt) listRestoredObjects() (objects []model.Object) {
	isSubject, isBack := a.classifyTargets()
	for _, s := range a.record.listSteps() {
		returned, staying := a.countRestored(s)
		isRestored := func(o model.Object) bool {
			switch {
			case isBack[o]: // a unit counts as restored even if its start failed
				return returned > 0 || o.Kind == model.ObjectUnit
			case isSubject[o]:
				return false
			}
			// An object without its own snapshot, such as a repository, counts as restored if all snapshots of its step
			// were.
			return returned > 0 && staying == 0
		}
		for _, o := range s.Objects {
			if isRestored(o) {
				objects = append(objects, o)
				isBack[o] = true
			}
		}
	}
	return objects
}

// classifyTargets returns the changed objects that have a snapshot, and which of them were restored.
func (a *attempt) classifyTargets() (isSubject, isBack map[model.Object]bool) {
	isSubject, isBack = map[model.Object]bool{}, map[model.Object]bool{}
	for n, it := range a.record.items {
		if it.isRefresh() || !a.choice.isChanged(n) {
			continue
		}
		o := it.Object
		if it.Kind == model.ObjectUnit && !it.Former.IsAbsent { // settle owns the unit again even if it fails to start
			isBack[o] = isBack[o] || slices.Contains(a.choice.chosen, n)
		} else {
			isPartBack := a.isRestored[n] || it.isRestored
			areOthersBack := isBack[o] || !isSubject[o]
			isBack[o] = isPartBack && areOthersBack
		}
		isSubject[o] = true
	}
	return isSubject, isBack
}

// resolver resolves the symlinks in a path's parent directory, and caches the results. Snapshots use resolved paths,
// whereas ownership records use the path from the manifest.
type resolver map[string]string

func (r resolver) resolve(o model.Object) model.Object {
	if o.Kind != model.ObjectPath {
		return o
	}
	dir := filepath.Dir(o.Name)
	if r[dir] == "" {
		r[dir] = files.Real(dir)
	}
	return model.PathObject(filepath.Join(r[dir], filepath.Base(o.Name)))
}

package undo

import (
	"path/filepath"
	"slices"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/providers/files"
)

// The records of what settle has created go back with their objects, so that a later pruning is right.

// restoreCreations returns the lines of the journal that give the objects which are back their former records.
func (a *attempt) restoreCreations() (records []model.Record) {
	objects := a.listObjectsBack()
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

// listObjectsBack returns those objects of the steps that are as they were.
func (a *attempt) listObjectsBack() (objects []model.Object) {
	isSubject, isBack := a.judgeSubjects()
	for _, s := range a.record.listSteps() {
		returned, staying := a.countBack(s)
		isRestored := func(o model.Object) bool {
			switch {
			case isBack[o]: // a unit is back also when its start has failed
				return returned > 0 || o.Kind == model.ObjectUnit
			case isSubject[o]:
				return false
			}
			// An object that is no subject, such as a repository, is back when all subjects of its step are.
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

// judgeSubjects returns the objects that the run has changed as subjects, and which of them are back.
func (a *attempt) judgeSubjects() (isSubject, isBack map[model.Object]bool) {
	isSubject, isBack = map[model.Object]bool{}, map[model.Object]bool{}
	for n, it := range a.record.items {
		if it.isRefresh() || !a.choice.isChanged(n) {
			continue
		}
		o := it.Object
		if it.Kind == model.ObjectUnit && !it.Former.IsAbsent { // a unit that fails to start is settle's all the same
			isBack[o] = isBack[o] || slices.Contains(a.choice.chosen, n)
		} else {
			isPartBack := a.isBack[n] || it.isBack
			areOthersBack := isBack[o] || !isSubject[o]
			isBack[o] = isPartBack && areOthersBack
		}
		isSubject[o] = true
	}
	return isSubject, isBack
}

// resolver names a path without the links on its way, as a subject does. A run moves a record of creation to
// the name that its manifest uses. The resolver remembers the directories.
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

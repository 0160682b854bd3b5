package model

import (
	"io/fs"
	"path"
	"strconv"
	"strings"
	"sync"
)

// Outcome is the predicted state of an object after a resource has made its change.
type Outcome struct {
	Object
	Absent    bool // the object will not exist
	Unknown   bool // the change is unpredictable; for a path, so is everything below it
	Directory bool // the path will be a directory
	Private   bool // the file is not world-readable, so reports omit the context lines of its diff
	// Content returns the predicted content of a regular file. If it is nil, the file keeps its content, or is created
	// empty.
	Content func() (string, error)
	Values  map[string]string // the known property values: uid, home, owner, mode
}

// Outcomes collects the predicted states of objects during a plan. The zero value is empty. It is safe for concurrent use.
type Outcomes struct {
	mu       sync.RWMutex
	byObject map[Object]foreseen
	// children maps a directory to its direct entries that have a prediction, or that have one below them. Without this
	// index, each lookup below a directory would read all predictions, and a plan would take quadratic time.
	children map[string][]string
}

type foreseen struct {
	Outcome
	by      string // the resource's id
	certain bool   // the resource is certain to make the change
}

// Add records the predicted outcomes of the resource id. certain is false if the resource only may run.
func (t *Outcomes) Add(id string, certain bool, outcomes []Outcome) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.byObject == nil {
		t.byObject = map[Object]foreseen{}
		t.children = map[string][]string{}
	}
	for _, o := range outcomes {
		next := foreseen{o, id, certain}
		if last, ok := t.byObject[o.Object]; ok && !o.Absent && o.Content == nil {
			next.Content, next.Unknown = last.Content, o.Unknown || last.Unknown
			next.Private = o.Private || last.Private
		}
		if o.Kind == ObjectPath && !t.isIndexed(o.Name) {
			t.index(o.Name)
		}
		t.byObject[o.Object] = next
	}
}

// isIndexed reports whether a path is listed in t.children under its directory.
func (t *Outcomes) isIndexed(name string) bool {
	_, ok := t.byObject[PathObject(name)]
	return ok || len(t.children[name]) > 0
}

// index adds a new path and its new parent directories to t.children. The key of the root directory is "".
func (t *Outcomes) index(name string) {
	end := strings.LastIndexByte(name, '/')
	if end < 0 {
		return
	}
	dir := name[:end]
	if !t.isIndexed(dir) {
		t.index(dir)
	}
	t.children[dir] = append(t.children[dir], name)
}

// appendBelow appends the predicted states of the paths below dir to list.
func (t *Outcomes) appendBelow(list []Outcome, dir string) []Outcome {
	for _, name := range t.children[dir] {
		if found, ok := t.byObject[PathObject(name)]; ok {
			list = append(list, found.Outcome)
		}
		list = t.appendBelow(list, name)
	}
	return list
}

// PlannedState returns a view of the predictions for one call of Check, or nil if there are none.
func (t *Outcomes) PlannedState() *PlannedState {
	t.mu.RLock()
	defer t.mu.RUnlock()
	if len(t.byObject) == 0 {
		return nil
	}
	return &PlannedState{outcomes: t}
}

// find returns the predicted state of o. A path inherits the prediction of a parent directory that will be absent or is
// unpredictable.
func (t *Outcomes) find(o Object) (foreseen, bool) {
	t.mu.RLock()
	defer t.mu.RUnlock()
	if found, ok := t.byObject[o]; ok || o.Kind != ObjectPath {
		return found, ok
	}
	for dir := path.Dir(o.Name); len(dir) > 1; dir = path.Dir(dir) {
		if found, ok := t.byObject[PathObject(dir)]; ok && (found.Unknown || found.Absent) {
			found.Object = o
			return found, true
		}
	}
	return foreseen{}, false
}

// PlannedState lets a resource's Check see what earlier resources in a plan will have changed. In an
// apply those changes are already made, so the PlannedState is nil. A nil PlannedState is valid, and predicts nothing.
type PlannedState struct {
	outcomes *Outcomes
	doubt    string
}

// Of returns the predicted state of o. If it returns false, Check should read the machine instead. Looking up an unknown or
// uncertain prediction makes the resource's status "may run".
func (f *PlannedState) Of(o Object) (Outcome, bool) {
	if f == nil {
		return Outcome{}, false
	}
	found, ok := f.outcomes.find(o)
	if ok && (found.Unknown || !found.certain) {
		f.doubt = found.by
	}
	if !ok || found.Unknown {
		return Outcome{}, false
	}
	return found.Outcome, true
}

// Peek is like Of, but also returns an unknown prediction, and never changes the resource's status. It is for details of a
// report on which the decision does not depend.
func (f *PlannedState) Peek(o Object) (Outcome, bool) {
	if f == nil {
		return Outcome{}, false
	}
	found, ok := f.outcomes.find(o)
	return found.Outcome, ok
}

// Distrust makes the resource's status "may run" if any earlier resource changes o. It is for a Check that cannot use the
// predicted state.
func (f *PlannedState) Distrust(o Object) {
	if f == nil {
		return
	}
	if found, ok := f.outcomes.find(o); ok {
		f.doubt = found.by
	}
}

// ChangesBelow reports whether an earlier resource changes anything below dir. In a parallel run, the result is reliable
// only for the resource's dependencies.
func (f *PlannedState) ChangesBelow(dir string) bool {
	if f == nil {
		return false
	}
	f.outcomes.mu.RLock()
	defer f.outcomes.mu.RUnlock()
	return len(f.outcomes.children[dir]) > 0
}

// ListBelow returns the predicted states of the paths below dir, in no particular order.
func (f *PlannedState) ListBelow(dir string) (list []Outcome) {
	if f == nil {
		return nil
	}
	f.outcomes.mu.RLock()
	defer f.outcomes.mu.RUnlock()
	return f.outcomes.appendBelow(nil, dir)
}

// Doubt returns the id of an earlier resource that makes the result of Check uncertain, or "".
func (f *PlannedState) Doubt() string {
	if f == nil {
		return ""
	}
	return f.doubt
}

// MissingAccountError reports a user or group that does not exist, and that no earlier resource in the plan declares.
type MissingAccountError struct{ Object }

// Error names the account.
func (e MissingAccountError) Error() string {
	return e.Kind + " " + strconv.Quote(e.Name) + " does not exist"
}

// Unwrap returns fs.ErrNotExist.
func (MissingAccountError) Unwrap() error { return fs.ErrNotExist }

// WithoutContext returns a unified diff without the unchanged lines around its changes.
func WithoutContext(diff string) string {
	var b strings.Builder
	for line := range strings.Lines(diff) {
		if line[0] != ' ' {
			b.WriteString(line)
		}
	}
	return b.String()
}

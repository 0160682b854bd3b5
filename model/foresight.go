package model

import (
	"io/fs"
	"path"
	"strconv"
	"strings"
	"sync"
)

// Outcome is the state in which a resource will leave an object when it acts.
type Outcome struct {
	Object
	Absent    bool // it will not exist
	Unknown   bool // it changes in a way that cannot be foreseen; for a path, everything below it too
	Directory bool // the path will be a directory
	Private   bool // others may not read the file, so reports show only the changed lines of its diff
	// Content returns the future content of a regular file. nil: it keeps its content, or
	// is created empty.
	Content func() (string, error)
	Values  map[string]string // by property, as far as they are known: uid, home, owner, mode
}

// Outcomes collects what the resources of a plan will leave. The zero value is empty. It is
// safe for concurrent use.
type Outcomes struct {
	mu       sync.RWMutex
	byObject map[Object]foreseen
}

type foreseen struct {
	Outcome
	by      string // id of the resource
	certain bool   // the resource is certain to act
}

// Add records the outcomes of the resource with an id. certain is false when it only may act.
func (t *Outcomes) Add(id string, certain bool, outcomes []Outcome) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.byObject == nil {
		t.byObject = map[Object]foreseen{}
	}
	for _, o := range outcomes {
		next := foreseen{o, id, certain}
		if last, ok := t.byObject[o.Object]; ok && !o.Absent && o.Content == nil {
			next.Content, next.Unknown = last.Content, o.Unknown || last.Unknown
			next.Private = o.Private || last.Private
		}
		t.byObject[o.Object] = next
	}
}

// Foresight returns the view of one check. It is nil while there are no outcomes.
func (t *Outcomes) Foresight() *Foresight {
	t.mu.RLock()
	defer t.mu.RUnlock()
	if len(t.byObject) == 0 {
		return nil
	}
	return &Foresight{outcomes: t}
}

// find returns the outcome of an object, or that of a directory above it which decides it.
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

// Foresight tells one check of a plan what earlier resources will leave. In an apply they have
// acted already, so it is nil, which foresees nothing.
type Foresight struct {
	outcomes *Outcomes
	doubt    string
}

// Of returns the outcome of an object. With false, the check reads the machine. A check that
// asks for an unknown or uncertain outcome becomes may_run.
func (f *Foresight) Of(o Object) (Outcome, bool) {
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

// Distrust makes the check may_run when an earlier resource changes the object at all. It is
// for a check that cannot use the outcome.
func (f *Foresight) Distrust(o Object) {
	if f == nil {
		return
	}
	if found, ok := f.outcomes.find(o); ok {
		f.doubt = found.by
	}
}

// ChangesBelow reports whether an earlier resource changes something in a directory. With
// several jobs the answer is certain only of resources upstream.
func (f *Foresight) ChangesBelow(dir string) bool {
	if f == nil {
		return false
	}
	f.outcomes.mu.RLock()
	defer f.outcomes.mu.RUnlock()
	for o := range f.outcomes.byObject {
		if o.Kind == ObjectPath && strings.HasPrefix(o.Name, dir+"/") {
			return true
		}
	}
	return false
}

// ListBelow returns the outcomes of the paths in a directory, in no order.
func (f *Foresight) ListBelow(dir string) (list []Outcome) {
	if f == nil {
		return nil
	}
	f.outcomes.mu.RLock()
	defer f.outcomes.mu.RUnlock()
	for o, found := range f.outcomes.byObject {
		if o.Kind == ObjectPath && strings.HasPrefix(o.Name, dir+"/") {
			list = append(list, found.Outcome)
		}
	}
	return list
}

// Doubt returns the id of a resource that may change what the check has read, "" without one.
func (f *Foresight) Doubt() string {
	if f == nil {
		return ""
	}
	return f.doubt
}

// MissingAccountError says that a user or group does not exist, and that no earlier resource
// of the plan declares it.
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

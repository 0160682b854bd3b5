package inputs

import (
	"encoding/binary"
	"slices"
	"sync"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/disk"
	"github.com/settle-cm/settle/model/fileset"
)

// The items of a pattern rule read their own source and a common pattern, such as **/*.h. Walking the project for each item
// would take quadratic time, so commands share the names that a pattern matches. The files are still inspected for each command.
//
// A listing usually ends with its view. A loop keeps it while only its own items run, or items of other loops that have
// `generates`, unless the pattern may match a declared output. If an item creates an undeclared file, the other items lack that
// file in their stored inputs, and so run in the next apply.

// listing is the immutable result of walking one pattern.
type listing struct {
	files  []file
	hidden []hiddenEntry
	links  []link
}

// loopListings has the listings of the queries with Query.Loop. It is safe for concurrent use.
type loopListings struct {
	mu      sync.Mutex
	kept    map[string]*keptListing // by Query.Loop and Query.encodeKey
	written []writtenPath           // in the order in which the work has ended
}

// keptListing is a listing that outlasts its view.
type keptListing struct {
	*listing
	loop    string // as in Query
	pattern namePattern
	checked int // the listing is valid after this many entries of loopListings.written
}

// writtenPath is a path that finished work may have changed.
type writtenPath struct {
	path   string // clean and absolute
	isTree bool   // anything below it may have changed too

	exceptLoop string // the Query.Loop whose listings stay valid, or ""
}

// listWritten returns the paths that a resource may have changed. r is nil for other work.
func listWritten(r *model.Resource) (paths []writtenPath) {
	if r == nil || !r.Origin.IsLoopItem {
		return []writtenPath{{path: "/", isTree: true}}
	}
	add := func(p fileset.Pattern) {
		_, kind, _, _ := inspect(p.Base) // a missing path counts as a file
		paths = append(paths, writtenPath{path: p.Base, isTree: p.Rest != "" || kind == isDirectory})
	}
	for _, created := range r.ListCreates() {
		add(fileset.Pattern{Base: created})
	}
	outputs := r.FindItemOutputs()
	if outputs == nil {
		return append(paths, writtenPath{path: "/", isTree: true, exceptLoop: r.Pos.String()})
	}
	for _, p := range outputs.Include {
		add(p)
	}
	return paths
}

// addWritten records that the change of r has ended. r is nil for other work.
func (l *loopListings) addWritten(r *model.Resource) {
	paths := listWritten(r)
	l.mu.Lock()
	defer l.mu.Unlock()
	l.written = append(l.written, paths...)
}

func (l *loopListings) countWritten() int {
	l.mu.Lock()
	defer l.mu.Unlock()
	return len(l.written)
}

// find returns the listing with this key, or nil if it is missing or may be outdated.
func (l *loopListings) find(key string) *listing {
	l.mu.Lock()
	defer l.mu.Unlock()
	k := l.kept[key]
	if k == nil || slices.ContainsFunc(l.written[k.checked:], k.mayMatch) {
		delete(l.kept, key)
		return nil
	}
	k.checked = len(l.written)
	return k.listing
}

func (l *loopListings) keep(key string, k *keptListing) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.kept == nil {
		l.kept = map[string]*keptListing{}
	}
	l.kept[key] = k
}

// mayMatch reports whether a change of w may change the listing.
func (k *keptListing) mayMatch(w writtenPath) bool {
	if w.exceptLoop == k.loop {
		return false
	}
	if k.pattern.mayMatch(w.path) {
		return true
	}
	return w.isTree && (disk.IsWithin(w.path, k.pattern.base) || disk.IsWithin(k.pattern.base, w.path))
}

// encodeKey returns a map key with the patterns, all fields of q that decide which files they match, and further strings. It
// avoids package fmt, which took a twentieth of a run over thousands of unchanged commands.
func (q *Query) encodeKey(patterns []string, further ...string) string {
	key := appendText(make([]byte, 0, 256), q.Dir)
	for _, texts := range [][]string{patterns, q.Except, further} {
		key = binary.AppendUvarint(key, uint64(len(texts)))
		for _, text := range texts {
			key = appendText(key, text)
		}
	}
	for _, list := range [][]fileset.Pattern{q.Exclude, q.Outputs.Include, q.Outputs.Exclude, q.WithHidden} {
		key = binary.AppendUvarint(key, uint64(len(list)))
		for _, p := range list {
			key = appendText(appendText(key, p.Base), p.Rest)
		}
	}
	return string(key)
}

// walkShared is like walkPattern, but reuses the listing of an earlier query.
func (w *walker) walkShared(files []file, pattern string) ([]file, error) {
	if w.view == nil {
		return w.walkPattern(files, pattern)
	}
	key, isKept := w.encodeKey([]string{pattern}), w.Loop != "" && w.view.loops != nil
	l := w.view.listings[key]
	if l == nil && isKept {
		l = w.view.loops.find(w.Loop + key)
	}
	if l != nil {
		w.hidden, w.links = append(w.hidden, l.hidden...), append(w.links, l.links...)
		return append(files, l.files...), nil
	}
	before, hidden, links := len(files), len(w.hidden), len(w.links)
	files, err := w.walkPattern(files, pattern)
	if err != nil {
		return files, err
	}
	l = &listing{slices.Clone(files[before:]), slices.Clone(w.hidden[hidden:]), slices.Clone(w.links[links:])}
	if w.view.listings[key] = l; isKept {
		w.view.loops.keep(w.Loop+key, &keptListing{l, w.Loop, newNamePattern(w.Dir, pattern), w.view.written})
	}
	return files, nil
}

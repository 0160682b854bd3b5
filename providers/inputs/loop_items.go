package inputs

import (
	"io/fs"
	"path/filepath"
	"slices"
	"strings"

	"github.com/settle-cm/settle/model/disk"
	"github.com/settle-cm/settle/model/fileset"
)

// The memory has the declaration of each item of a loop over files(). So a later run finds the outputs of an item that has left
// its loop, even if the item has never succeeded.

// loopSuffix follows the id of a command in the key of its LoopItem.
const loopSuffix = "\x00loop"

// startedSuffix follows the id of a command in the key that MarkStarted sets.
const startedSuffix = loopSuffix + "\x00started"

// LoopItem is the stored declaration of a command in a loop.
type LoopItem struct {
	Loop    string      // the name of the loop
	Value   string      // each.value, if it is a string
	Outputs fileset.Set // from `generates`

	HasStarted bool // the command has started at least once
}

// SaveLoopItem stores the declaration of a command. If its value or its outputs contain a secret, it stores only the loop.
func (m *Memory) SaveLoopItem(id, loop, value string, c *fileset.Command) {
	text := appendText(make([]byte, 0, 256), loop)
	loopEnd := len(text)
	text = appendText(text, value)
	movesWithDir := disk.IsWithin(c.Dir, m.Dir) && !slices.ContainsFunc(c.Items, filepath.IsAbs)
	for _, p := range c.Outputs.Include {
		text = appendText(appendText(append(text, '+'), m.shorten(p.Base, movesWithDir)), p.Rest)
	}
	for _, p := range c.Outputs.Exclude {
		text = appendText(appendText(append(text, '!'), m.shorten(p.Base, movesWithDir)), p.Rest)
	}
	encoded := string(text)
	if slices.ContainsFunc(m.listSecretForms(), func(form string) bool { return strings.Contains(encoded[loopEnd:], form) }) {
		encoded = encoded[:loopEnd]
	}
	m.recall("") // loads the memory
	m.remember(id+loopSuffix, encoded)
}

// shorten returns path relative to Memory.Dir if it is below that directory, or if movesWithDir is set, as for ../build. The
// result then stays right in another checkout.
func (m *Memory) shorten(path string, movesWithDir bool) string {
	if below, isBelow := strings.CutPrefix(path, m.Dir); isBelow && strings.HasPrefix(below, "/") {
		return below[1:]
	}
	if relative, err := filepath.Rel(m.Dir, path); err == nil && movesWithDir {
		return relative
	}
	return path
}

// ForgetLoopItem deletes the declaration from SaveLoopItem.
func (m *Memory) ForgetLoopItem(id string) {
	if m.recall(id+loopSuffix) != "" {
		m.remember(id+loopSuffix, "")
		m.remember(id+startedSuffix, "")
	}
}

// MarkStarted records that a command has started, if it has a LoopItem.
func (m *Memory) MarkStarted(id string) {
	if m.recall(id+loopSuffix) != "" && !m.hasStarted(id) {
		m.remember(id+startedSuffix, "1")
	}
}

func (m *Memory) hasStarted(id string) bool {
	return m.recall(id+startedSuffix) != "" || !m.recallStored(id+outputsSuffix).equals("")
}

// ListLoopItems returns the ids of the commands that have a LoopItem.
func (m *Memory) ListLoopItems() map[string]bool {
	m.recall("") // loads the memory
	m.mu.Lock()
	defer m.mu.Unlock()
	ids := map[string]bool{}
	for key, text := range m.lists {
		if id, isLoop := strings.CutSuffix(key, loopSuffix); isLoop && !text.equals("") {
			ids[id] = true
		}
	}
	return ids
}

// ReadLoopItem returns the declaration from SaveLoopItem, with absolute paths.
func (m *Memory) ReadLoopItem(id string) LoopItem {
	d := decoder{rest: m.recall(id + loopSuffix)}
	item := LoopItem{Loop: d.text(), Value: d.text(), HasStarted: m.hasStarted(id)}
	for d.rest != "" {
		kind := d.take(1)
		p := fileset.Pattern{Base: filepath.Clean(absolute(m.Dir, d.text())), Rest: d.text()}
		switch {
		case d.failed:
			return LoopItem{Loop: item.Loop}
		case kind == "!":
			item.Outputs.Exclude = append(item.Outputs.Exclude, p)
		default:
			item.Outputs.Include = append(item.Outputs.Include, p)
		}
	}
	return item
}

// ListPossibleOutputs returns the files and symlinks that match the item's `generates` now, except those in
// stateDir. The item may not have written them. An item that has never started has no outputs.
func (item *LoopItem) ListPossibleOutputs(stateDir string) (paths []string) {
	if !item.HasStarted {
		return nil
	}
	excluded := fileset.Set{Include: item.Outputs.Exclude}
	visit := func(path string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil: // a command that reads such outputs fails with the same error
		case entry.IsDir() && path == stateDir:
			return fs.SkipDir
		case !entry.IsDir() && !excluded.Contains(path, false):
			paths = append(paths, path)
		}
		return nil //nolint:nilerr // see the first case
	}
	for _, p := range item.Outputs.Include {
		_ = filepath.WalkDir(p.String(), visit) // visit returns no error; a name such as [id].js may stand for itself
		if p.Rest != "" {
			paths = append(paths, item.expand(p, stateDir)...)
		}
	}
	return paths
}

// expand returns the files that match a pattern of the item. The stored list of outputs lacks the files of a failed
// attempt.
func (item *LoopItem) expand(p fileset.Pattern, stateDir string) (paths []string) {
	q := Query{Dir: p.Base, Exclude: item.Outputs.Exclude, AreOutputs: true, StateDir: stateDir}
	w := walker{Query: q, dirs: map[string][]fs.DirEntry{}}
	files, _ := w.walkOutput(nil, p.Rest) // a command that reads such outputs fails with the same error
	for i := range files {
		if path := filepath.Join(p.Base, files[i].path); !item.IsAccidentalMatch(path) {
			paths = append(paths, path)
		}
	}
	return paths
}

// IsAccidentalMatch reports whether path may be an output only because a wildcard in the item's value has turned a path into a
// pattern, as src/[id].js matches src/i.js.
func (item *LoopItem) IsAccidentalMatch(path string) bool {
	contains := func(p fileset.Pattern) bool { return disk.IsWithin(path, p.String()) }
	return strings.ContainsAny(item.Value, "*?[{") && !slices.ContainsFunc(item.Outputs.Include, contains)
}

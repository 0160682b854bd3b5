package inputs

import (
	"context"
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

// LoopItem is the stored declaration of a command in a loop.
type LoopItem struct {
	Loop    string      // the name of the loop
	Value   string      // each.value, if it is a string
	Outputs fileset.Set // from `generates`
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
	}
}

// ListLoopItems returns the ids of the commands that have a LoopItem.
func (m *Memory) ListLoopItems() map[string]bool {
	m.recall("") // loads the memory
	m.mu.Lock()
	defer m.mu.Unlock()
	ids := map[string]bool{}
	for key, text := range m.lists {
		if id, isLoop := strings.CutSuffix(key, loopSuffix); isLoop && text != "" {
			ids[id] = true
		}
	}
	return ids
}

// ReadLoopItem returns the declaration from SaveLoopItem, with absolute paths.
func (m *Memory) ReadLoopItem(id string) LoopItem {
	d := decoder{rest: m.recall(id + loopSuffix)}
	item := LoopItem{Loop: d.text(), Value: d.text()}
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

// ListExisting returns the absolute paths of the item's outputs that exist now, except settle's files in stateDir.
func (item *LoopItem) ListExisting(ctx context.Context, stateDir string) (paths []string) {
	for _, p := range item.Outputs.Include {
		q := Query{Dir: p.Base, Patterns: []string{p.Rest}, Exclude: item.Outputs.Exclude, AreOutputs: true, StateDir: stateDir}
		if p.Rest == "" {
			q.Dir, q.Patterns = filepath.Dir(p.Base), []string{filepath.Base(p.Base)}
		}
		found, err := new(Memory).Find(ctx, q) // the run's cache may still have pruned files
		if err != nil {
			continue // a command that reads such outputs fails with the same error
		}
		for _, path := range found.ListPaths() {
			paths = append(paths, filepath.Clean(absolute(q.Dir, path)))
		}
	}
	return paths
}

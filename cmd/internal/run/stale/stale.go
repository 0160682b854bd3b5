// Package stale finds the outputs that remain after their source has left a loop over files(), such as the object of a deleted
// C file, and the resources that would still read them. Package run calls it, and removes the files or refuses the run.
//
// Start with [Find]. The state has the declaration of each item, from [Record].
package stale

import (
	"context"
	"errors"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/disk"
	"github.com/settle-cm/settle/providers/inputs"
	"github.com/settle-cm/settle/providers/journal"
)

// Command is a former item of a loop over files().
type Command struct {
	ID      string
	Loop    *model.FileLoop
	Prune   *bool    // from its loop, or from the loop that has generated its source; nil if neither has the property
	Outputs []string // absolute; unchanged since its last success, below no symlink, and claimed by no resource

	// Unverified has the absolute paths of the other unclaimed files that match its `generates`. They may be the
	// user's, and are never removed.
	Unverified []string
}

// IsPruned reports whether the outputs are to be removed.
func (c *Command) IsPruned() bool { return c.Prune != nil && *c.Prune }

// IsKept reports whether the files are to stay, and may be read.
func (c *Command) IsKept() bool { return c.Prune != nil && !*c.Prune }

// ListUndecided returns the files that stay, and that no run may read until the user decides about them.
func (c *Command) ListUndecided() []string {
	switch {
	case c.Prune == nil:
		return slices.Concat(c.Outputs, c.Unverified)
	case *c.Prune:
		return c.Unverified
	}
	return nil
}

// HasLoops reports whether the manifest has a loop of commands over files().
func HasLoops(m *model.Manifest) bool {
	return slices.ContainsFunc(m.FileLoops, func(l model.FileLoop) bool { return l.Ref.Type == "exec" })
}

// Record stores the declaration of each enabled item with `generates`. A disabled item keeps its previous declaration.
func Record(m *model.Manifest, memory *inputs.Memory) {
	names := map[model.Pos]string{}
	for _, loop := range m.FileLoops {
		names[loop.NamePos] = loop.Name
	}
	for n := range m.Resources {
		r := &m.Resources[n]
		if r.Generates() == nil || r.InputFiles() == nil {
			continue
		}
		if name := names[r.Pos]; name == "" {
			memory.ForgetLoopItem(r.ID())
		} else if !r.IsDisabled() {
			memory.SaveLoopItem(r.ID(), name, r.Origin.LoopValue, r.InputFiles())
		}
	}
}

// Forget deletes the declaration of the item with this id, or of all undeclared items if id is "". Their outputs then count as
// ordinary files. It returns the number of such items. It leaves an item that m declares.
func Forget(m *model.Manifest, memory *inputs.Memory, id string) (count int) {
	items := memory.ListLoopItems()
	for n := range m.Resources {
		delete(items, m.Resources[n].ID())
	}
	for item := range items {
		if id == "" || id == item {
			memory.ForgetLoopItem(item)
			count++
		}
	}
	return count
}

// finder is the state of one call of Find.
type finder struct {
	m      *model.Manifest
	memory *inputs.Memory
	pruned map[string]bool // the outputs that are to be removed, and so count as deleted sources
}

// Find returns the former items of the manifest's loops. An item that has read a pruned output follows the item that has
// written it.
func Find(ctx context.Context, m *model.Manifest, memory *inputs.Memory, stateDir string) (found []Command) {
	loops := memory.ListLoopItems()
	for n := 0; len(loops) > 0 && n < len(m.Resources); n++ {
		delete(loops, m.Resources[n].ID())
	}
	if len(loops) == 0 {
		return nil
	}
	f, claims := finder{m, memory, map[string]bool{}}, ListClaims(m)
	decided, key := map[string]Command{}, journal.Key(stateDir)(false)
	for count := -1; count < len(f.pruned); { // one round for each stage
		count = len(f.pruned)
		for _, id := range slices.Sorted(maps.Keys(loops)) {
			item := memory.ReadLoopItem(id)
			c, hasLeft := f.decide(id, &item)
			if !hasLeft {
				continue
			}
			c.Outputs = slices.DeleteFunc(memory.ListOutputs(ctx, id, key), claims.Cover)
			c.Outputs = slices.DeleteFunc(c.Outputs, func(path string) bool { return item.IsAccidentalMatch(path) || f.isBelowSymlink(path) })
			c.Unverified = subtract(slices.DeleteFunc(item.ListPossibleOutputs(stateDir), claims.Cover), c.Outputs)
			if decided[id] = c; c.IsPruned() {
				found = append(found, c)
				f.markPruned(c.Outputs)
				delete(loops, id)
				delete(decided, id)
			}
		}
	}
	for _, id := range slices.Sorted(maps.Keys(decided)) {
		found = append(found, decided[id])
	}
	for i := range found { // items may share a directory
		found[i].Unverified = slices.DeleteFunc(found[i].Unverified, func(path string) bool { return f.pruned[path] })
	}
	return found
}

// subtract returns the sorted paths that are not among omitted.
func subtract(paths, omitted []string) []string {
	isOmitted := map[string]bool{}
	for _, path := range omitted {
		isOmitted[path] = true
	}
	slices.Sort(paths)
	return slices.DeleteFunc(slices.Compact(paths), func(path string) bool { return isOmitted[path] })
}

// isBelowSymlink reports whether a parent of path is a symlink. The manifest's directory and its parents do not count.
func (f *finder) isBelowSymlink(path string) bool {
	for dir := filepath.Dir(path); dir != filepath.Dir(dir) && !disk.IsWithin(f.m.Dir, dir); dir = filepath.Dir(dir) {
		if info, err := os.Lstat(dir); err != nil || info.Mode()&fs.ModeSymlink != 0 {
			return true
		}
	}
	return false
}

func (f *finder) markPruned(paths []string) {
	for _, path := range paths {
		f.pruned[path] = true
	}
}

// decide returns the command without its outputs, if its source has left the loop of item. An undeclared command may
// instead belong to another --var, so its source must be gone, unless the loop depends on no such value.
func (f *finder) decide(id string, item *inputs.LoopItem) (c Command, hasLeft bool) {
	read := f.memory.ListInputs(id)
	isFixed := true
	for n := range f.m.FileLoops {
		loop := &f.m.FileLoops[n]
		if loop.Name != item.Loop || loop.Ref.Type != "exec" {
			continue
		}
		sources := slices.Clone(read)
		if len(read) == 0 && item.Value != "" { // it has never succeeded
			sources = append(sources, filepath.Join(loop.Dir, item.Value))
		}
		sources = slices.DeleteFunc(sources, func(path string) bool { return !loop.Matches(path) })
		isFixed = isFixed && loop.IsFixed && (c.Loop == nil || c.Loop.Pos == loop.Pos) // a file may be decoded twice
		c = Command{ID: id, Loop: loop, Prune: loop.Prune}
		if slices.ContainsFunc(sources, func(path string) bool { return f.pruned[path] }) {
			c.Prune = new(loop.Prune == nil || *loop.Prune)
			return c, true
		}
		if slices.ContainsFunc(sources, isMissing) {
			return c, true
		}
	}
	return c, isFixed && c.Loop != nil
}

func isMissing(path string) bool {
	_, err := os.Lstat(path)
	return errors.Is(err, fs.ErrNotExist)
}

// ListPruned returns the outputs that are to be removed, those of an earlier stage first.
func ListPruned(commands []Command) (paths []string) {
	for i := range commands {
		if commands[i].IsPruned() {
			paths = append(paths, commands[i].Outputs...)
		}
	}
	return paths
}

// FindUnbuilt returns the id of a new item that has failed or was skipped, in a loop with a pruned command, or "".
func FindUnbuilt(m *model.Manifest, memory *inputs.Memory, commands []Command, results []model.Result) string {
	isPruning, isBlocked := map[model.Pos]bool{}, map[string]bool{}
	for i := range commands {
		if commands[i].IsPruned() {
			isPruning[commands[i].Loop.NamePos] = true
		}
	}
	for n := range results {
		isBlocked[results[n].ID] = results[n].Blocks()
	}
	for n := range m.Resources {
		if r := &m.Resources[n]; isPruning[r.Pos] && isBlocked[r.ID()] && len(memory.ListInputs(r.ID())) == 0 {
			return r.ID()
		}
	}
	return ""
}

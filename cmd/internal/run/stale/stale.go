// Package stale finds the outputs that remain after their source has left a loop over files(), such as the object of a deleted
// C file, and the resources that would still read them. Package run calls it, and removes the files or refuses the run.
//
// Start with [Find]. The state has the loop of each item, from [Record].
package stale

import (
	"context"
	"errors"
	"io/fs"
	"maps"
	"os"
	"slices"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/providers/inputs"
)

// Command is a former item of a loop over files().
type Command struct {
	ID      string
	Loop    *model.FileLoop
	Prune   *bool    // from its loop, or from the loop that has generated its source; nil if neither has the property
	Outputs []string // absolute; unchanged since its last success, and claimed by no resource
}

// IsPruned reports whether the outputs are to be removed.
func (c *Command) IsPruned() bool { return c.Prune != nil && *c.Prune }

// HasLoops reports whether the manifest has a loop of commands over files().
func HasLoops(m *model.Manifest) bool {
	return slices.ContainsFunc(m.FileLoops, func(l model.FileLoop) bool { return l.Ref.Type == "exec" })
}

// Record stores the loop of each declared command with `generates`.
func Record(m *model.Manifest, memory *inputs.Memory) {
	names := map[model.Pos]string{}
	for _, loop := range m.FileLoops {
		names[loop.NamePos] = loop.Name
	}
	for n := range m.Resources {
		if r := &m.Resources[n]; r.Footprint.Generates != nil {
			memory.SaveLoop(r.ID(), names[r.Pos])
		}
	}
}

// finder is the state of one call of Find.
type finder struct {
	m      *model.Manifest
	memory *inputs.Memory
	pruned map[string]bool // the outputs that are to be removed, and so count as deleted sources
}

// Find returns the former items of the manifest's loops. An item that has read a pruned output follows the item that has
// written it. key is the key of the state directory.
func Find(ctx context.Context, m *model.Manifest, memory *inputs.Memory, key []byte) (found []Command) {
	loops := memory.ListLoops()
	for n := 0; len(loops) > 0 && n < len(m.Resources); n++ {
		delete(loops, m.Resources[n].ID())
	}
	if len(loops) == 0 {
		return nil
	}
	f, claims := finder{m, memory, map[string]bool{}}, ListClaims(m)
	decided := map[string]Command{}
	for count := -1; count < len(f.pruned); { // one round for each stage
		count = len(f.pruned)
		for _, id := range slices.Sorted(maps.Keys(loops)) {
			c, hasLeft := f.decide(id, loops[id])
			if !hasLeft {
				continue
			}
			c.Outputs = slices.DeleteFunc(memory.ListOutputs(ctx, id, key), claims.Cover)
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
	return found
}

func (f *finder) markPruned(paths []string) {
	for _, path := range paths {
		f.pruned[path] = true
	}
}

// decide returns the command without its outputs, if its source has left a loop with this name. An undeclared command may
// instead belong to another --var, so its source must be gone, unless the loop depends on no such value.
func (f *finder) decide(id, name string) (c Command, hasLeft bool) {
	read := f.memory.ListInputs(id)
	isFixed := true
	for n := range f.m.FileLoops {
		loop := &f.m.FileLoops[n]
		if loop.Name != name || loop.Ref.Type != "exec" {
			continue
		}
		sources := slices.DeleteFunc(slices.Clone(read), func(path string) bool { return !loop.Matches(path) })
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

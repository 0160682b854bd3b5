package run

import (
	"io/fs"
	"path/filepath"
	"slices"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/disk"
	"github.com/settle-cm/settle/model/fileset"
)

// noteUnrequestedWriters adds a note for each requested command that reads the outputs of a command with `on_request` which
// is not requested. Those files may be old. Any `require` of the writer silences the note, because it replaces the implicit
// dependency.
func (r *run) noteUnrequestedWriters() {
	if len(r.Selection.Only) == 0 {
		return
	}
	whole, selected := r.l.Whole, r.l.Manifest.ListIDs()
	isSkipped := func(tag string) bool { return slices.Contains(r.Selection.SkipTags, tag) }
	for n := range whole.Resources {
		reader := &whole.Resources[n]
		if !reader.OnRequest || !selected[reader.ID()] {
			continue
		}
		var noted []*model.Resource // one call stands for its task, because a reader must not require several that write one file
		for _, e := range reader.Upstream {
			writer := &whole.Resources[e.On]
			if e.By != model.ByInputs || !writer.OnRequest || selected[writer.ID()] || slices.ContainsFunc(noted, writer.IsCallOfSameTask) {
				continue
			}
			if !slices.ContainsFunc(writer.Tags, isSkipped) && !readsSelectedCall(whole, reader, writer, selected) && readsOutputs(reader, writer) {
				r.noteUnrequestedWriter(reader, writer)
				noted = append(noted, writer)
			}
		}
	}
}

func (r *run) noteUnrequestedWriter(reader, writer *model.Resource) {
	id := writer.ID()
	advice := "add require: " + id + " to run both, or require: " + id + "* to use the files as they are"
	if writer.IsDerivedTask() { // no pattern matches a call with values
		advice = "call " + writer.Signature().String() + " before it, or add that call to its require"
	}
	note := r.newInputsNote(reader, "it reads outputs of "+id+", which is not requested, so they may be old", advice)
	r.l.Report.Warnings = append(r.l.Report.Warnings, note)
}

// readsSelectedCall reports whether reader depends on another call of writer's task that the run selects.
func readsSelectedCall(whole *model.Manifest, reader, writer *model.Resource, selected map[string]bool) bool {
	return slices.ContainsFunc(reader.Upstream, func(e model.Edge) bool {
		other := &whole.Resources[e.On]
		return other.IsCallOfSameTask(writer) && selected[other.ID()]
	})
}

// readsOutputs reports whether an input of reader is a file under `generates` or `creates` of writer. A dependency between
// them does not prove that, because a pattern such as **/*.go waits for every output below it.
func readsOutputs(reader, writer *model.Resource) bool {
	for _, in := range listInputs(reader) {
		if matchesCreated(in, writer) {
			return true
		}
		for _, output := range listOverlapping(in, writer) {
			if namesOutput(in.Pattern, output) || matchesFileIn(in, output.Base, writer.Generates()) {
				return true
			}
		}
	}
	return false
}

// matchesCreated reports whether in matches a path under `creates` of writer, or starts in such a path.
func matchesCreated(in *fileset.Input, writer *model.Resource) bool {
	return writer.Creates() != nil && slices.ContainsFunc(writer.Creates().List(), func(path string) bool {
		return fileset.Pattern{Base: path}.MayOverlap(in.Pattern) && !in.Exclude.Cover(path, false)
	})
}

// listOverlapping returns the items under `generates` of writer that may contain a file of in.
func listOverlapping(in *fileset.Input, writer *model.Resource) (outputs []fileset.Pattern) {
	all := writer.Generates()
	for i := 0; all != nil && i < len(all.Include); i++ {
		if item := (fileset.Set{Include: all.Include[i : i+1], Exclude: all.Exclude}); item.MayOverlap(in) {
			outputs = append(outputs, all.Include[i])
		}
	}
	return outputs
}

// namesOutput reports whether input starts in an overlapping output, or matches the output's path.
func namesOutput(input, output fileset.Pattern) bool {
	return disk.IsWithin(input.Base, output.Base) || fileset.Pattern{Base: output.Base}.MayOverlap(input)
}

// matchesFileIn reports whether in matches an existing file of outputs in dir, which is below in.Base.
func matchesFileIn(in *fileset.Input, dir string, outputs *fileset.Set) (isFound bool) {
	_ = filepath.WalkDir(dir, func(path string, entry fs.DirEntry, err error) error { // an unreadable directory only costs the note
		if err != nil || entry.IsDir() {
			return nil //nolint:nilerr // the other directories can still be read
		}
		below, _ := filepath.Rel(in.Base, path) // both are absolute
		if isFound = matchesBelow(in.Pattern, below) && outputs.Contains(path, false) && !in.Exclude.Cover(path, false); isFound {
			return fs.SkipAll
		}
		return nil
	})
	return isFound
}

package resolve

import (
	"cmp"
	"fmt"
	"path/filepath"
	"slices"

	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/disk"
	"github.com/settle-cm/settle/model/fileset"
)

// A command that requires a build usually reads its outputs, as a test reads a library. These outputs count as its inputs if
// running it again is harmless. Any other command may be a migration that only needs the program, so its `inputs` have to
// list or exclude the outputs.

// addRequiredOutputs sets fileset.Command.Required, and refuses the commands that have to decide. Call it after addEdges.
func addRequiredOutputs(in entry.Entries, names *names, named requests, sink *entry.Sink) {
	readers, isSeen := map[int]*outputReader{}, map[[2]int]bool{}
	for n := range in.Links[model.ByRequire] {
		links := &in.Links[model.ByRequire][n]
		r := &in.Resources[links.From]
		if links.IsDerived || r.Footprint.Command == nil || r.IsDisabled() {
			continue
		}
		for item := range links.Items {
			ref, _ := model.ParseRef(links.Items[item].Text)
			on, exists := names.indexes[ref]
			edge := [2]int{links.From, on}
			if !exists || !isBuild(&in.Resources[on], named[edge]) || isSeen[edge] {
				continue
			}
			if isSeen[edge] = true; readers[links.From] == nil {
				readers[links.From] = newOutputReader(r)
			}
			build := fileset.Required{ID: in.IDs[on], Command: in.Resources[on].Footprint.Command}
			readers[links.From].require(build, on, links.Link(item).Pos, sink)
		}
	}
}

// isBuild reports whether a `require` runs r, and r has outputs. A pattern only orders a command with `on_request`.
func isBuild(r *model.Resource, isNamed bool) bool {
	if r.Footprint.Command == nil || r.IsDisabled() {
		return false
	}
	return len(r.Footprint.Command.Outputs.Include) > 0 && (isNamed || !r.OnRequest)
}

// outputReader is a command with `inputs` that requires a build. Its maps keep a command with many inputs and many
// dependencies from comparing each pair.
type outputReader struct {
	*fileset.Command
	resource   *model.Resource
	isListed   map[fileset.Pattern]bool // the items of `inputs`, and its exclusions
	publishers map[int]bool
	isRefused  bool
}

func newOutputReader(r *model.Resource) *outputReader {
	reader := &outputReader{Command: r.Footprint.Command, resource: r, isListed: map[fileset.Pattern]bool{}, publishers: map[int]bool{}}
	for _, p := range slices.Concat(reader.Inputs.Include, reader.Inputs.Exclude) {
		reader.isListed[p] = true
	}
	for _, e := range r.Upstream {
		reader.publishers[e.On] = reader.publishers[e.On] || e.Refresh
	}
	return reader
}

// require applies the rule to the build with the index on, which the `require` at pos names.
func (r *outputReader) require(build fileset.Required, on int, pos model.Pos, sink *entry.Sink) {
	if r.isRefused || r.publishers[on] || r.isDecided(build.Command) {
		return
	}
	if r.IsRepeatable {
		r.Required = append(r.Required, build)
		return
	}
	r.isRefused = true
	output := build.Outputs.Include[0].String()
	relative, _ := filepath.Rel(r.Dir, output) // both are absolute
	if !filepath.IsAbs(build.Items[0]) {
		output = cmp.Or(relative, output)
	}
	subject := entry.Subject{ID: r.resource.ID(), Property: "require"}
	message := fmt.Sprintf("%s generates %s, but inputs does not say whether a change there runs this command again", build.ID, output)
	suggestion := fmt.Sprintf("add %q to inputs if it does, or %q if it does not", output, "!"+output)
	sink.RefuseValue(subject.Problem(pos, message, suggestion), r.resource.Values)
}

// isDecided reports whether `inputs` matches or excludes an output of the build, or contains all its inputs.
func (r *outputReader) isDecided(build *fileset.Command) bool {
	outputs := build.Outputs.Include
	if slices.ContainsFunc(outputs, func(p fileset.Pattern) bool { return r.isListed[p] }) || slices.ContainsFunc(outputs, r.mentions) {
		return true
	}
	return !slices.ContainsFunc(build.Inputs.Include, func(p fileset.Pattern) bool { return !r.contains(p) })
}

// mentions reports whether `inputs` matches or excludes an output, or a part of it.
func (r *outputReader) mentions(output fileset.Pattern) bool {
	if output.Rest != "" { // a plain path is taken for a file, unless an item starts in it
		output, _ = output.Tree()
	}
	startsInside := func(p fileset.Pattern) bool { return disk.IsWithin(p.Base, output.Base) && output.MayOverlap(p) }
	if r.Inputs.Exclude.CoverPattern(output) || slices.ContainsFunc(r.Inputs.Exclude, startsInside) {
		return true
	}
	return slices.ContainsFunc(r.Inputs.Include, output.MayOverlap)
}

// contains reports whether `inputs` has every file of an input of the build.
func (r *outputReader) contains(p fileset.Pattern) bool {
	if r.Inputs.Exclude.CoverPattern(p) {
		return false
	}
	return r.isListed[p] || fileset.Exclusions(r.Inputs.Include).CoverPattern(p)
}

package resolve

import (
	"cmp"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/budget"
	"github.com/settle-cm/settle/model/disk"
	"github.com/settle-cm/settle/model/fileset"
)

// A command that requires a build usually reads its outputs, as a test reads a library. These outputs count as its inputs if
// running it again is harmless. Any other command may be a migration that only needs the program, so its `inputs` have to
// list or exclude the outputs.

// addRequiredOutputs sets fileset.Command.Required, and refuses the commands that have to decide. Call it after addEdges.
func addRequiredOutputs(in entry.Entries, names *names, named requests, sink *entry.Sink) {
	required := listRequirements(in, names, named)
	for n := range in.Resources {
		r := &in.Resources[n]
		if r.InputFiles() == nil || len(required[n]) == 0 {
			continue
		}
		reader := newOutputReader(r)
		builds := slices.DeleteFunc(required.listBuilds(n, reader.IsRepeatable), func(b requirement) bool { return reader.publishers[b.on] })
		if !reader.IsRepeatable {
			reader.refuseUndecided(builds, sink)
			continue
		}
		if !sink.Spend(r.Pos, budget.Steps, len(builds)) { // many commands may require one large group
			return
		}
		for _, build := range builds {
			reader.add(build)
		}
	}
}

// requirement is a build or a group under `require`.
type requirement struct {
	*model.Resource
	on  int       // the index of the resource
	pos model.Pos // of the reference
}

// requirements has the requirements of each group and each command with `inputs`, by its index.
type requirements map[int][]requirement

func listRequirements(in entry.Entries, names *names, named requests) requirements {
	required := requirements{}
	for n := range in.Links[model.ByRequire] {
		links := &in.Links[model.ByRequire][n]
		r := &in.Resources[links.From]
		mayRead := r.InputFiles() != nil || r.IsGroup()
		if links.IsDerived || !mayRead || r.IsDisabled() {
			continue
		}
		for item := range links.Items {
			ref, _ := model.ParseRef(links.Items[item].Text)
			if on, exists := names.indexes[ref]; exists && isBuildOrGroup(&in.Resources[on], named[[2]int{links.From, on}]) {
				required[links.From] = append(required[links.From], requirement{&in.Resources[on], on, links.Link(item).Pos})
			}
		}
	}
	return required
}

// isBuildOrGroup reports whether a `require` runs r, and r has outputs or is a group. A pattern only orders a command with
// `on_request`.
func isBuildOrGroup(r *model.Resource, isNamed bool) bool {
	if r.IsDisabled() || r.OnRequest && !isNamed {
		return false
	}
	return r.IsGroup() || r.InputFiles() != nil && len(r.InputFiles().Outputs.Include) > 0
}

// listBuilds returns each build that the resource with index n requires, once.
func (required requirements) listBuilds(n int, throughGroups bool) (builds []requirement) {
	isSeen := map[int]bool{}
	for queue := slices.Clone(required[n]); len(queue) > 0; queue = queue[1:] {
		next := queue[0]
		switch {
		case isSeen[next.on]:
		case !next.IsGroup():
			builds = append(builds, next)
		case throughGroups:
			queue = append(queue, required[next.on]...)
		}
		isSeen[next.on] = true
	}
	return builds
}

// outputReader is a command with `inputs` that requires a build. Its maps keep a command with many inputs and many
// dependencies from comparing each pair.
type outputReader struct {
	*fileset.Command
	resource   *model.Resource
	isListed   map[fileset.Pattern]bool // the items of `inputs`, and its exclusions
	publishers map[int]bool
}

func newOutputReader(r *model.Resource) *outputReader {
	reader := &outputReader{
		Command: r.InputFiles(), resource: r, isListed: map[fileset.Pattern]bool{}, publishers: map[int]bool{},
	}
	for _, p := range slices.Concat(reader.Inputs.Include, reader.Inputs.Exclude) {
		reader.isListed[p] = true
	}
	for _, e := range r.Upstream {
		reader.publishers[e.On] = reader.publishers[e.On] || e.Refresh
	}
	return reader
}

// add makes the outputs of a build count, except those that `inputs` contains or excludes.
func (r *outputReader) add(b requirement) {
	build := b.InputFiles()
	required := fileset.Required{ID: b.ID(), Dir: build.Dir}
	for n, output := range build.Outputs.Include {
		if !r.isListed[output] && !r.coversFile(output) && !r.Inputs.Exclude.CoverPattern(output) {
			required.Items = append(required.Items, build.Items[n])
		}
	}
	if required.Items != nil {
		required.Exclude = slices.Concat(build.Outputs.Exclude, r.Inputs.Exclude)
		r.Required = append(r.Required, required)
	}
}

// refuseUndecided reports an error for the first build for which isDecided does not hold.
func (r *outputReader) refuseUndecided(builds []requirement, sink *entry.Sink) {
	at := slices.IndexFunc(builds, func(b requirement) bool { return !r.isDecided(b.InputFiles()) })
	if at < 0 {
		return
	}
	first := builds[at]
	var outputs []string // of the items of its loop
	for _, b := range builds[at:] {
		if b.Pos == first.Pos {
			outputs = append(outputs, r.nameOutput(b.InputFiles()))
		}
	}
	advised := cmp.Or(findCommonPattern(outputs), outputs[0])
	subject := entry.Subject{ID: r.resource.ID(), Property: "require"}
	message := fmt.Sprintf("%s generates %s, but inputs does not say whether a change there runs this command again", first.ID(), outputs[0])
	suggestion := fmt.Sprintf("add %q to inputs if it does, or %q if it does not", advised, "!"+advised)
	sink.RefuseValue(subject.Problem(first.pos, message, suggestion), r.resource.Origin.Values)
}

// nameOutput returns the first output of a build as an item of the reader's `inputs`.
func (r *outputReader) nameOutput(build *fileset.Command) string {
	output := build.Outputs.Include[0].String()
	if filepath.IsAbs(build.Items[0]) {
		return output
	}
	relative, _ := filepath.Rel(r.Dir, output) // both are absolute
	return cmp.Or(relative, output)
}

// findCommonPattern returns a pattern for several paths, or "" if they share neither a directory nor an extension.
func findCommonPattern(paths []string) string {
	if len(paths) < 2 {
		return ""
	}
	dir, name := filepath.Split(paths[0])
	suffix, between := findExtensions(name), ""
	for _, path := range paths[1:] {
		for !strings.HasPrefix(path, dir) {
			dir, _ = filepath.Split(strings.TrimSuffix(dir, "/"))
			between = "**/"
		}
		for !strings.HasSuffix(path, suffix) {
			suffix = findExtensions(suffix)
		}
		if strings.Contains(path[len(dir):], "/") {
			between = "**/"
		}
	}
	switch {
	case suffix != "":
		return dir + between + "*" + suffix
	case strings.Trim(dir, "./") != "":
		return dir + "**"
	}
	return ""
}

// findExtensions returns the end of name from its first dot, such as .min.js, or "". It ignores a leading dot.
func findExtensions(name string) string {
	if _, rest, ok := strings.Cut(strings.TrimPrefix(name, "."), "."); ok {
		return "." + rest
	}
	return ""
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

// coversFile reports whether an output is a file that `inputs` matches. A directory is left to count as a required output,
// because a pattern such as * matches its name, but not its files.
func (r *outputReader) coversFile(output fileset.Pattern) bool {
	return output.HasExtension() && r.contains(output)
}

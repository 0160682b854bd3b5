package site

import (
	"bytes"
	"context"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/settle-cm/settle/cmd/internal/project/typetable"
	"github.com/settle-cm/settle/manifests"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/providers/bounded"
)

// Needs lists the absolute local paths that a manifest references. Each list is sorted.
type Needs struct {
	Named  []string // files, and directories with all their contents
	Homes  []string // directories of included files and of resource types
	Listed []string // directories that only need to exist
	Seeds  []string // the Choria seeds in Named that are the `source` of a resource
}

// Join returns the union of n and other, in newly allocated slices.
func (n Needs) Join(other Needs) Needs {
	join := func(a, b []string) []string { return slices.Compact(slices.Sorted(slices.Values(slices.Concat(a, b)))) }
	return Needs{join(n.Named, other.Named), join(n.Homes, other.Homes), join(n.Listed, other.Listed), join(n.Seeds, other.Seeds)}
}

// Inspection is the result of loading a manifest locally as a host would.
type Inspection struct {
	manifests.Result
	Needs
	Unsent    model.Problems // errors for resources that read a file that is never sent
	NeedsHost bool           // the manifest reads a file that exists only on the host
	Texts     [][]byte       // contents of the files that were read

	Delegated []Delegated
	InputDirs []string // the directories under `inputs`, whose files are in Named

	selected map[string]bool // the ids that Options.Only selects; nil without Only
}

// MayRun reports whether a host may run r. A task runs only if --only selects it.
func (in *Inspection) MayRun(r *model.Resource) bool {
	if r.IsTask() && r.OnRequest && !in.selected[r.ID()] {
		return false
	}
	return !r.IsDisabled() && in.FindDelegated(r.ID()) == nil
}

// listSelected returns the ids that the values of --only select. m may be nil.
func listSelected(m *model.Manifest, only []string) map[string]bool {
	if m == nil || len(only) == 0 {
		return nil
	}
	selection, _ := model.Selection{Only: only}.AddTypes([]*model.Manifest{m}) // the host refuses an ambiguous name
	ids, resources := map[string]bool{}, selection.Select(m).Resources
	for n := range resources {
		ids[resources[n].ID()] = true
	}
	return ids
}

// Mentions reports whether text occurs in any file that the load read.
func (in *Inspection) Mentions(text string) bool {
	return slices.ContainsFunc(in.Texts, func(file []byte) bool { return bytes.Contains(file, []byte(text)) })
}

// elsewhere is prepended to the manifest's directory during Inspect. This distinguishes relative paths, which are project
// files, from absolute paths, which are on the host.
const elsewhere = "/.settle-operator"

// Local converts a path from an inspected manifest to a local path. It returns false if the path refers to the host.
func Local(path string) (string, bool) {
	rest, ok := strings.CutPrefix(path, elsewhere+"/")
	return filepath.Clean("/" + rest), ok
}

// inspector intercepts the loader's file accesses, and records them.
type inspector struct {
	*Site
	Inspection
	files manifests.Inputs
}

// Inspect loads a manifest using only files that may be sent to a host, and records which files it needs. It also returns
// the modified Source that it loaded.
func (s *Site) Inspect(ctx context.Context, src manifests.Source) (*Inspection, manifests.Source, error) {
	i := &inspector{Site: s, files: src.Inputs, Texts: [][]byte{src.Bytes}, Named: []string{src.Identity}}
	src.Dir, src.Identity = elsewhere+src.Dir, elsewhere+src.Identity
	src.Include, src.List, src.Follow, src.Peek = i.read, i.list, i.follow, i.peek
	result, bodies, err := ReadPaths(ctx, src)
	if err != nil {
		return nil, src, err
	}
	i.Result, i.Delegated = result, append(bodies.Delegated, searchUndecided(result.UndecidedIncludes)...)
	i.selected = listSelected(i.Manifest, s.Only)
	i.findInputs(bodies.Inputs)
	i.addSeeds(bodies.Seeds)
	for _, matched := range result.Matched { // `for_each` globs must match the same files on the host
		if path, isLocal := Local(matched); isLocal {
			i.Named = append(i.Named, path)
		}
	}
	i.findMentioned(src.Bytes)
	i.Homes = append(i.Homes, s.pruningTypes()...)
	i.Named = append(i.Named, s.pruningFiles()...)
	for _, problems := range []model.Problems{i.Problems, i.Warnings} {
		for n := range problems {
			p := &problems[n]
			p.Message, p.Suggestion = strings.ReplaceAll(p.Message, elsewhere, ""), strings.ReplaceAll(p.Suggestion, elsewhere, "")
		}
	}
	found := i.Inspection // copy, so that later loads of src do not change the result
	found.Needs = found.Join(Needs{})
	return &found, src, nil
}

func (i *inspector) read(path string) ([]byte, error) {
	path, isLocal := Local(path)
	if !isLocal {
		i.NeedsHost = true
		return nil, fs.ErrNotExist
	}
	if _, fate := i.Find(path); fate.IsNeverSent() {
		return nil, errors.New(fate.Explain())
	}
	text, err := i.files.Include(path)
	if err != nil { // may be a directory, and Named would send all its contents
		i.Listed = append(i.Listed, path)
		return nil, err
	}
	i.Named, i.Texts = append(i.Named, path), append(i.Texts, text)
	if filepath.Base(path) == "type.yaml" {
		i.Homes = append(i.Homes, filepath.Dir(path))
		i.addOrigins(filepath.Dir(filepath.Dir(path)))
	}
	return text, nil
}

// addOrigins records the file of origins in a directory of types. A host reads it to find copies with a known fault.
func (i *inspector) addOrigins(dir string) {
	path := filepath.Join(dir, typetable.OriginsFile)
	if _, err := os.Stat(path); err != nil {
		return
	}
	if _, fate := i.Find(path); !fate.IsNeverSent() {
		i.Named = append(i.Named, path)
	}
}

func (i *inspector) list(dir string) ([]string, error) {
	dir, isLocal := Local(dir)
	if !isLocal {
		i.NeedsHost = true
		return nil, nil
	}
	i.Listed = append(i.Listed, dir)
	names, err := i.files.List(dir)
	return slices.DeleteFunc(names, func(name string) bool {
		_, fate := i.Find(filepath.Join(dir, name))
		return fate.IsNeverSent()
	}), err
}

// follow is called for each included file.
func (i *inspector) follow(path string) string {
	local, isLocal := Local(path)
	if !isLocal {
		return path
	}
	if _, err := os.Stat(local); err == nil {
		i.Homes = append(i.Homes, filepath.Dir(local))
	}
	return elsewhere + i.files.Follow(local)
}

func (i *inspector) peek(path string) []byte {
	if path, isLocal := Local(path); isLocal {
		return i.files.Peek(path)
	}
	return nil
}

// findInputs records the project files that resources and health checks read, including the `inputs` of commands.
// It omits generated inputs, which would replace the files that the host has built. It also omits the inputs of a task
// that no host runs, such as a developer's .env.
func (i *inspector) findInputs(inputs []Input) {
	isSelectionUnknown := i.Manifest == nil && len(i.Only) > 0
	for _, read := range inputs {
		if read.Task == "" || i.selected[read.Task] || isSelectionUnknown {
			i.addInput(read.ReadPath)
		}
	}
	if i.Manifest == nil {
		return
	}
	for n := range i.Manifest.Resources {
		if r := &i.Manifest.Resources[n]; i.MayRun(r) {
			i.addInputsOf(r.Spec, r.ID(), r.Pos)
		}
	}
	for _, c := range i.Manifest.ListChecksAndAlerts() {
		if c.Spec != nil {
			i.addInputsOf(c.Spec, c.ID, c.Pos)
		}
	}
}

// addInputsOf records the project files that a resource or health check reads.
func (i *inspector) addInputsOf(spec model.Spec, id string, pos model.Pos) {
	for _, path := range spec.About().Files.Inputs {
		path, isLocal := Local(path)
		if !isLocal {
			continue
		}
		i.Named = append(i.Named, path)
		if isSeed(path) && slices.Contains(spec.About().Files.Sources, elsewhere+path) {
			i.Seeds = append(i.Seeds, path)
		}
		if name, fate := i.Find(path); fate.IsNeverSent() {
			advice := model.Advice{Message: name + ": " + fate.Explain(), Suggestion: "name another file"}
			if fate == Ignored {
				advice.Suggestion = "remove its pattern from that file, or name another file"
			}
			i.Unsent = append(i.Unsent, model.Problem{Pos: pos, ID: id, Advice: advice})
		}
	}
}

// findMentioned records group_vars and host_vars directories that the manifest mentions but the loader did not read, for
// example in a command.
func (i *inspector) findMentioned(manifest []byte) {
	for _, name := range i.Held(Values) {
		dir := i.path(name)
		if !isValues(filepath.Base(name)) || !bytes.Contains(manifest, []byte(name)) || slices.ContainsFunc(i.Named, func(file string) bool { return IsBelow(file, dir) }) {
			continue
		}
		if regexp.MustCompile(`(?m)^([^#\n]*[^#\n\w/.-])?(\./)?` + regexp.QuoteMeta(name)).Match(manifest) {
			i.Named = append(i.Named, dir)
		}
	}
}

// listPruningTypes returns the directories of the resource types that support pruning. A host still needs such a type after
// its last instance is removed from the manifest.
func (s *Site) listPruningTypes() (folders []string) {
	for _, dir := range slices.DeleteFunc(slices.Clone(s.Types), filepath.IsAbs) {
		entries, _ := os.ReadDir(s.path(dir)) // the loader reports a missing directory
		for _, entry := range entries {
			folder := filepath.Join(s.path(dir), entry.Name())
			if text, _ := bounded.ReadFile(filepath.Join(folder, "type.yaml"), bounded.Text); bytes.Contains(text, []byte("prune")) {
				folders = append(folders, folder)
			}
		}
	}
	return folders
}

// IsGenerated reports whether a command has the local file or directory under `generates`. in.Manifest must not be nil.
func (in *Inspection) IsGenerated(path string) bool {
	for n := range in.Manifest.Resources {
		if outputs := in.Manifest.Resources[n].Generates(); outputs.Contains(elsewhere+path, false) ||
			outputs.Contains(elsewhere+path, true) {
			return true
		}
	}
	return false
}

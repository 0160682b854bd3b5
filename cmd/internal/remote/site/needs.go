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

	"github.com/bmatcuk/doublestar/v4"

	"github.com/settle-cm/settle/cmd/internal/bounded"
	"github.com/settle-cm/settle/manifests"
	"github.com/settle-cm/settle/model"
)

// Needs are the absolute paths that a manifest names on this machine, each list sorted.
type Needs struct {
	Named  []string // files, and directories with all that is in them
	Homes  []string // the directories of included files and of types
	Listed []string // directories that have to exist
}

// Join returns the needs of two loads, in lists of their own.
func (n Needs) Join(other Needs) Needs {
	join := func(a, b []string) []string { return slices.Compact(slices.Sorted(slices.Values(slices.Concat(a, b)))) }
	return Needs{join(n.Named, other.Named), join(n.Homes, other.Homes), join(n.Listed, other.Listed)}
}

// Inspection is the result of loading a manifest as a host does.
type Inspection struct {
	manifests.Result
	Needs
	Unsent    model.Problems // resources that read what no host gets
	NeedsHost bool           // it reads a file that only the host has
	Texts     [][]byte       // of the files that it has read
}

// Mentions reports whether a text occurs in a file that the load has read.
func (in *Inspection) Mentions(text string) bool {
	return slices.ContainsFunc(in.Texts, func(file []byte) bool { return bytes.Contains(file, []byte(text)) })
}

// elsewhere precedes the manifest's directory during an inspection. So a path that the manifest
// writes as a relative one differs from an absolute one, which is the host's.
const elsewhere = "/.settle-operator"

// Local returns the path on this machine for a path of an inspected manifest, and false for a
// path of the host.
func Local(path string) (string, bool) {
	rest, ok := strings.CutPrefix(path, elsewhere+"/")
	return filepath.Clean("/" + rest), ok
}

// inspector stands between the loader and the files.
type inspector struct {
	*Site
	Inspection
	files manifests.Inputs
}

// Inspect loads a manifest with only the files that a host can get, and notes which it needs.
// It returns the source as it was loaded.
func (s *Site) Inspect(ctx context.Context, src manifests.Source) (*Inspection, manifests.Source, error) {
	i := &inspector{Site: s, files: src.Inputs, Inspection: Inspection{Texts: [][]byte{src.Bytes}, Needs: Needs{Named: []string{src.Identity}}}}
	src.Dir, src.Identity = elsewhere+src.Dir, elsewhere+src.Identity
	src.Include, src.List, src.Follow, src.Peek = i.read, i.list, i.follow, i.peek
	result, bodies, err := ReadPaths(ctx, src)
	if err != nil {
		return nil, src, err
	}
	i.Result = result
	i.findInputs(bodies.Inputs)
	for _, matched := range result.Matched { // the host has to find the same files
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
	found := i.Inspection // a later load of the source adds nothing to it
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
	if err != nil { // the loader tries directories too, and they would name all that is in them
		i.Listed = append(i.Listed, path)
		return nil, err
	}
	i.Named, i.Texts = append(i.Named, path), append(i.Texts, text)
	if filepath.Base(path) == "type.yaml" {
		i.Homes = append(i.Homes, filepath.Dir(path))
	}
	return text, nil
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

// findInputs adds what resources read, and the inputs of commands.
func (i *inspector) findInputs(inputs []model.ReadPath) {
	for _, read := range inputs {
		if path, isLocal := Local(read.Path); isLocal && read.Pattern == "" {
			i.Named = append(i.Named, path)
		} else if pattern, isLocal := Local(read.Pattern); isLocal {
			matches, _ := doublestar.FilepathGlob(pattern, doublestar.WithNoHidden(), doublestar.WithNoFollow(), doublestar.WithFilesOnly()) // the host reports a mistake
			i.Named = append(i.Named, matches...)
		}
	}
	if i.Manifest == nil {
		return
	}
	for n := range i.Manifest.Resources {
		if r := &i.Manifest.Resources[n]; r.Off == "" {
			i.addInputsOf(r.Spec, r.ID(), r.Pos)
		}
	}
	for _, c := range i.Manifest.ListChecksAndAlerts() {
		if c.Spec != nil {
			i.addInputsOf(c.Spec, c.ID, c.Pos)
		}
	}
}

// addInputsOf adds the files of the project that a resource or a check reads.
func (i *inspector) addInputsOf(spec model.Spec, id string, pos model.Pos) {
	for _, path := range spec.About().Inputs {
		path, isLocal := Local(path)
		if !isLocal {
			continue
		}
		i.Named = append(i.Named, path)
		if name, fate := i.Find(path); fate.IsNeverSent() {
			advice := model.Advice{Message: name + ": " + fate.Explain(), Suggestion: "name another file"}
			if fate == Ignored {
				advice.Suggestion = "remove its pattern from that file, or name another file"
			}
			i.Unsent = append(i.Unsent, model.Problem{Pos: pos, ID: id, Advice: advice})
		}
	}
}

// findMentioned adds the group_vars and host_vars that the manifest writes and the loader has not read, as a command does.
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

// listPruningTypes returns the folders of the types that prune. A host needs such a type after its
// last instance has left the manifest.
func (s *Site) listPruningTypes() (folders []string) {
	for _, dir := range slices.DeleteFunc(slices.Clone(s.Types), filepath.IsAbs) {
		entries, _ := os.ReadDir(s.path(dir)) // loading reports a directory that is missing
		for _, entry := range entries {
			folder := filepath.Join(s.path(dir), entry.Name())
			if text, _ := bounded.ReadFile(filepath.Join(folder, "type.yaml"), bounded.Text); bytes.Contains(text, []byte("prune")) {
				folders = append(folders, folder)
			}
		}
	}
	return folders
}

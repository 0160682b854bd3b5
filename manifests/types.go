package manifests

import (
	"context"
	"io/fs"
	"path/filepath"
	"slices"

	"github.com/settle-cm/settle/manifests/decode"
	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/manifests/eval"
	"github.com/settle-cm/settle/manifests/internal/folders"
	"github.com/settle-cm/settle/manifests/internal/lower"
	"github.com/settle-cm/settle/manifests/internal/outputs"
	"github.com/settle-cm/settle/manifests/parse"
	"github.com/settle-cm/settle/manifests/schema"
	"github.com/settle-cm/settle/manifests/shape"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/program"
	"github.com/settle-cm/settle/model/value"
)

// Folders holds what the loader needs for the types that are folders. Each field may be nil.
type Folders struct {
	Library fs.FS           // the folders of the types that settle ships
	Program program.Builder // makes the types that have a program
	// Guards decodes onlyif and unless of an instance.
	Guards func(*model.Body) func(context.Context, model.Ask) (model.Decision, error)
	// AdviseUnknown says how to get a type that none of the project's directories has, or returns "".
	// The paths start at the working directory, and the first is types/ beside the manifest.
	AdviseUnknown func(name string, dirs []string) string
}

func (src *Source) files() folders.Files {
	return folders.Files{ReadProject: src.Include, ListProject: src.List, Library: src.Folders.Library}
}

// readFile returns the function that reads a file of the manifest or of a type, nil where that is not possible.
func (src *Source) readFile() func(path string) ([]byte, error) {
	if src.Folders.Library == nil {
		return src.Include
	}
	return src.files().Read
}

// newCatalog returns the types that the manifest in a file can use. It adds those that it reads to types.
func newCatalog(src *Source, main *parse.File, types *schema.Types, env *eval.Env, sink *entry.Sink) *folders.Catalog {
	c := &folders.Catalog{Files: src.files(), Types: types, Program: src.Folders.Program, Env: env, Sink: sink, Edition: main.Edition}
	c.AdviseUnknown, c.RefusesDecisions = src.Folders.AdviseUnknown, src.RefusesDecisions
	c.ReadEdition = func(f *parse.File) bool { return readTypeEdition(f, main.Edition, sink) }
	add := func(dir string) {
		place := folders.Place{Dir: filepath.Clean(dir), Show: dir}
		if !filepath.IsAbs(dir) {
			place = folders.Place{Dir: filepath.Join(src.Dir, dir), Show: filepath.Join(filepath.Dir(src.Path), dir)}
		}
		c.Places = append(c.Places, place)
	}
	add("types")
	if n := parse.Lookup(main.Root, "types_from"); n != nil && !parse.IsNull(n) {
		r := shape.Reader{File: main, Subject: entry.Subject{Property: "types_from"}, Sink: sink}
		dirs, ok := r.Read(&model.Property{Kind: model.Lines}, n)
		for _, dir := range dirs.Each() {
			if value.MayHaveExpression(dir.Text) {
				r.Refuse(dir.Pos, parse.Quote(dir.Text)+" cannot stand in types_from: the files of a manifest are always the same", "write the path")
			} else if ok {
				add(dir.Text)
				c.Places[len(c.Places)-1].At = dir.Pos
			}
		}
	}
	return c
}

// decodeAll reads the types that the sections use, and decodes their resources.
func (l *loaded) decodeAll(sections []decode.Section, opts decode.Options, rounds *outputs.Rounds) entry.Entries {
	if l.env.IsCCM() {
		return decode.Decode(sections, l.env, opts, l.sink)
	}
	c := newCatalog(&l.src, l.sources.main.File, &l.types, l.env, l.sink)
	for _, s := range sections {
		c.OpenAll(s.File, s.Entries, s.Defaults)
	}
	c.JoinRoles(listPlay(sections))
	defer func() { // at the end, because a problem keeps later stages from looking for theirs
		for _, p := range c.ListDecisions() {
			l.sink.Refuse(p)
		}
	}()
	defer l.env.NoteRoles()
	l.typeFiles, l.isIncomplete, opts.Types = c.Parsed, l.isIncomplete || c.Partial, l.types
	l.manifest.Library = c.SumLibrary()
	declared := map[string][]string{}
	for _, folder := range c.Used {
		l.manifest.Digests.TypeDirs = append(l.manifest.Digests.TypeDirs, folder.Dir)
		l.folders, declared[folder.Name] = append(l.folders, *folder.Vocabulary.Type), nil
		for _, out := range folder.Outputs {
			declared[folder.Name] = append(declared[folder.Name], out.Name)
		}
	}
	l.env.OpenOutputs(rounds, declared, c.Names)
	filled := slices.DeleteFunc(slices.Clone(sections), func(s decode.Section) bool { return s.Entries == nil })
	if len(c.Used) == 0 && len(filled) < 2 { // nothing to merge: each resource is decoded as it is read
		return decode.Decode(sections, l.env, opts, l.sink)
	}
	return lower.Lower(sections, l.env, lower.Options{Options: opts, Folders: c.Used, Guards: l.src.Folders.Guards}, l.sink)
}

// refuseDefinition returns the problem of a type's file that was read as a manifest.
func refuseDefinition(path, name string) model.Problems {
	return model.Problems{{Pos: model.Pos{File: path, Line: 1, Column: 1}, Advice: model.Advice{
		Message:    "this file describes the type " + name + ", and is no manifest",
		Suggestion: "name a manifest that uses the type: a type is checked with the values of its instances",
	}}}
}

// ReadTypes returns the given types, followed by the folders of the manifest's project and of the
// library: those with the given names, and without names all. It leaves out a folder with problems,
// and works when the manifest is invalid or empty. Only Remove of such a type can be called.
func ReadTypes(src Source, types []model.Type, names ...string) ([]model.Type, model.Problems) {
	ignored, sink := entry.NewSink(src.Path), entry.NewSink(src.Path)
	main := parse.Parse(src.Path, src.Bytes, ignored)
	if main.Root != nil {
		if _, safe := main.Check(parse.Counts{}, ignored); !safe {
			main.Root = nil
		}
	}
	main.Edition, _ = readOwnEdition(*main, ignored)
	known := schema.NewTypes(types)
	c := newCatalog(&src, main, &known, src.newEnvOfTypes(main, sink), sink)
	if len(names) == 0 {
		names = c.Names()
	}
	types = slices.Clip(types)
	for _, name := range names {
		if folder := c.Open(name); folder != nil {
			types = append(types, *folder.Vocabulary.Type)
		}
	}
	return types, sink.Problems().Sort()
}

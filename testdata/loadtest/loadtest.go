// Package loadtest runs table tests of the manifest loader, with the real parser and settle's resource types. The files of
// a project are in memory. The tests of the loader's stages import it; start with [Row] and [Run].
package loadtest

import (
	"errors"
	"io/fs"
	"maps"
	"path/filepath"
	"strings"
	"syscall"
	"testing/fstest"

	"github.com/settle-cm/settle/manifests"
	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/manifests/eval"
	"github.com/settle-cm/settle/manifests/outside"
	"github.com/settle-cm/settle/manifests/parse"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/resources"
	"github.com/settle-cm/settle/resources/servers"
)

// Dir is the directory of each project. Its manifest is m.yaml.
const Dir = "/srv"

// newTable returns all resource types of settle.
func newTable() resources.Table { return servers.NewTable(resources.World{}) }

// Types returns the resource types that are written in Go.
func Types() []model.Type { return newTable().Types }

// Files has the content of each file, by its path relative to Dir.
type Files map[string]string

// Project is the input of one load.
type Project struct {
	Manifest string
	Files    Files    // in addition to the files that all rows of a table share
	Vars     []string // NAME=VALUE, as after --var
	Facts    []string // NAME=VALUE, as after --fact; the machine has no other facts
	VarFiles []string // paths of files, as after --var-file
	Environ  []string
}

// Open parses the manifest and declares its variables, for a test that calls a later stage itself. It follows no include.
func (p Project) Open(shared Files) (*parse.File, *eval.Env, *entry.Sink) {
	src, _ := p.newSource(shared)
	sink := entry.NewSink(src.Path)
	file := parse.Parse(src.Path, src.Bytes, sink)
	in := outside.Inputs{
		Environ: src.Environ, Vars: src.Vars, VarFiles: src.VarFiles, Facts: src.Facts, Host: src.Host,
		ReadFile: src.Include, List: src.List,
	}
	return file, eval.New(in, []eval.Source{{File: file, Dir: Dir}}, false, sink), sink
}

// newSource returns the arguments of manifests.Read.
func (p Project) newSource(shared Files) (manifests.Source, []model.Type) {
	files := Files{}
	maps.Copy(files, shared)
	maps.Copy(files, p.Files)
	root, table := newDisk(files), newTable()
	src := manifests.Source{
		Path: "m.yaml", Dir: Dir, Identity: Dir + "/m.yaml", Bytes: []byte(p.Manifest), Environ: p.Environ,
		DecodeFact: table.Fact, Folders: manifests.Folders{Library: table.Library, Program: table.Program, Guards: table.Guards},
		Vars: splitValues(p.Vars), Facts: splitValues(p.Facts), Include: root.read, List: root.list,
		Host: func() (map[string]any, error) { return map[string]any{}, nil },
	}
	for _, path := range p.VarFiles {
		src.VarFiles = append(src.VarFiles, manifests.ValueFile{Path: path, Bytes: []byte(files[path])})
	}
	return src, table.Types
}

func splitValues(pairs []string) (values []manifests.Given) {
	for _, pair := range pairs {
		key, text, _ := strings.Cut(pair, "=")
		values = append(values, manifests.Given{Key: key, Text: text})
	}
	return values
}

// disk is a root file system in memory.
type disk fstest.MapFS

func newDisk(files Files) disk {
	d := disk{}
	for path, text := range files {
		d[filepath.Join(Dir, path)[1:]] = &fstest.MapFile{Data: []byte(text)}
	}
	return d
}

// read is a manifests.Inputs.Include.
func (d disk) read(path string) ([]byte, error) {
	data, err := fstest.MapFS(d).ReadFile(filepath.Clean(path)[1:])
	return data, asSystemError(err)
}

// list is a manifests.Inputs.List.
func (d disk) list(dir string) (paths []string, err error) {
	dir = filepath.Clean(dir)[1:]
	err = fs.WalkDir(fstest.MapFS(d), dir, func(path string, e fs.DirEntry, err error) error {
		if err == nil && !e.IsDir() {
			paths = append(paths, strings.TrimPrefix(path, dir+"/"))
		}
		return err
	})
	return paths, asSystemError(err)
}

// asSystemError gives a missing file the error of a real file system, because messages quote it.
func asSystemError(err error) error {
	if errors.Is(err, fs.ErrNotExist) {
		return syscall.ENOENT
	}
	return err
}

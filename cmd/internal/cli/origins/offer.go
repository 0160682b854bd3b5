package origins

import (
	"cmp"
	"io/fs"
	"path/filepath"
	"slices"
	"strings"

	"github.com/settle-cm/settle/cmd/internal/exit"
	"github.com/settle-cm/settle/cmd/internal/project/typetable"
	"github.com/settle-cm/settle/manifests"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/resources"
)

// offer is a type as its source has it.
type offer struct {
	described model.Type
	files     folder
	origin    Origin
	uses      []string // the other types of the source that it needs, also indirectly
}

// reading serves the folders of a source to the loader, as the directory /types. So the loader
// itself says which types a role uses, and reads no file of this machine.
type reading struct {
	from    *source
	asked   []string // the types whose files were read
	outside string   // a file that was asked for, and belongs to no type
	err     error    // of a folder that cannot be copied
}

func (r *reading) open(path string) (files folder, inside string) {
	name, inside, _ := strings.Cut(strings.TrimPrefix(filepath.ToSlash(path), "/types/"), "/")
	if r.from.paths[name] == "" {
		return nil, inside
	}
	if !slices.Contains(r.asked, name) {
		r.asked = append(r.asked, name)
	}
	files, err := r.from.open(name)
	r.err = cmp.Or(r.err, err)
	inside, _ = files.resolve(inside) // the links were checked
	return files, inside
}

func (r *reading) readFile(path string) ([]byte, error) {
	files, inside := r.open(path)
	if f, exists := files[inside]; exists {
		return f.data, nil
	}
	if files == nil && inside != definition {
		r.outside = filepath.Base(path)
	}
	return nil, fs.ErrNotExist
}

func (r *reading) listFiles(dir string) (below []string, err error) {
	files, inside := r.open(dir)
	for _, name := range files.listPaths() {
		if rest, isBelow := strings.CutPrefix(name, inside+"/"); isBelow || inside == "." {
			below = append(below, rest)
		}
	}
	if below == nil {
		return nil, fs.ErrNotExist
	}
	return below, nil
}

// load reads a type of the source, and refuses it if this settle could not use the copy. It runs nothing.
func (s *source) load(name string) (offer, error) {
	files, err := s.open(name)
	if err != nil {
		return offer{}, err
	}
	r := &reading{from: s, asked: []string{name}}
	src, builtIn := typetable.ShareBudget(manifests.Source{Path: "-", Dir: "/"}, resources.World{})
	src.Include, src.List = r.readFile, r.listFiles
	src.Folders.AdviseUnknown = nil // the project may have the types that the source lacks
	types, problems := manifests.ReadTypes(src, builtIn, name)
	switch {
	case r.err != nil:
		return offer{}, r.err
	case len(problems) > 0 && r.outside != "":
		return offer{}, exit.Refuse(exit.Invalid, "copy %s from %s: the type needs %q from outside its folder: move that file into the folder", name, s.origin, r.outside)
	case len(problems) > 0:
		return offer{}, exit.Refuse(exit.Invalid, "the type %s of %s is invalid:\n%w", name, s.origin, problems)
	case len(types) == len(builtIn):
		return offer{}, exit.Refuse(exit.Invalid, "copy %s from %s: a type of that name is built into settle, or its %s is no file", name, s.origin, definition)
	}
	o := offer{described: types[len(builtIn)], files: files, origin: s.origin, uses: r.asked[1:]}
	o.origin.Checksum = files.sum()
	if s.origin.Source != Catalogue {
		o.origin.Path = s.paths[name]
	}
	return o, nil
}

// describeCatalogue returns the roles of the catalogue that have one of the names.
func describeCatalogue(names ...string) (types []model.Type) {
	s := openCatalogue("")
	for _, name := range names {
		if o, err := s.load(name); err == nil { // tests keep the catalogue valid
			types = append(types, o.described)
		}
	}
	return types
}

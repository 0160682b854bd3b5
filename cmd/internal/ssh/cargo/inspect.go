package cargo

import (
	"bytes"
	"context"
	"errors"
	"io/fs"
	"path/filepath"
	"slices"
	"strings"

	"github.com/settle-cm/settle/cmd/internal/bundle"
	"github.com/settle-cm/settle/cmd/internal/encrypted"
	"github.com/settle-cm/settle/cmd/internal/source"
	"github.com/settle-cm/settle/cmd/internal/ssh/hosts"
	"github.com/settle-cm/settle/cmd/internal/ssh/site"
	"github.com/settle-cm/settle/cmd/internal/ssh/wire"
	"github.com/settle-cm/settle/manifests"
	"github.com/settle-cm/settle/model"
)

// inspector loads a manifest on this machine as a host will load it.
type inspector struct {
	loader  site.Loader
	src     manifests.Source
	site    *site.Site
	given   manifests.Inputs  // of the command line
	environ []string          // the values in the operator's environment
	files   map[string][]byte // that the file of hosts names, by path
}

// inspection is what one such load has found.
type inspection struct {
	manifests.Result
	relative  model.Problems        // managed paths in the directory
	named     []string              // the files that the manifest and its resources read
	opened    map[string]openedFile // the encrypted files that it reads, by digest
	unsent    model.Problems        // resources that read what the host does not get
	needsHost bool                  // it reads a file that only the host has
}

type openedFile struct {
	text []byte
	err  error
}

// varFiles returns the files of values of a host. Those of the command line come last, and win.
func (i *inspector) varFiles(h *hosts.Host) []manifests.ValueFile {
	var files []manifests.ValueFile
	for _, v := range h.Values {
		if v.Text == nil {
			v.Text = i.files[v.Path]
		}
		files = append(files, manifests.ValueFile{Path: v.Path, Bytes: v.Text})
	}
	return append(files, i.given.VarFiles...)
}

// inspect loads the manifest with the values of a host. Without a machine, what depends on its
// facts and its environment stays unknown.
func (i *inspector) inspect(ctx context.Context, h *hosts.Host, machine *wire.Machine, keys *encrypted.Keys) (*inspection, error) {
	found := &inspection{opened: map[string]openedFile{}}
	src, _, err := source.ReadManifest(ctx, i.src.Path, nil)
	if err != nil {
		return nil, err
	}
	in := i.given
	in.VarFiles, in.Host, in.Foreign, src.Environ = i.varFiles(h), nil, machine == nil, i.environ
	if machine != nil { // it cannot choose values, and with them the levels of other hosts
		own := slices.DeleteFunc(slices.Clone(machine.Environ), isValue)
		in.FactFiles = append([]manifests.ValueFile{{Path: "facts", Bytes: machine.Facts}}, in.FactFiles...)
		src.Environ = append(own, i.environ...)
	}
	in.Include, in.Follow, in.List, in.Peek = i.readSent(src.Include, found), src.Follow, i.listSent(src.List, found), src.Peek
	in.MaySkip = func(err error) bool { return errors.Is(err, encrypted.ErrNoKey) }
	in.Decrypt = func(_ string, data []byte) ([]byte, error) {
		text, err := keys.Decrypt(data)
		found.opened[wire.Digest(data)] = openedFile{text, err}
		return text, err
	}
	src.Inputs = in
	if found.Result, err = i.loader.Read(ctx, src); err != nil || found.Manifest == nil {
		return found, err
	}
	i.findInputs(found)
	if machine == nil {
		found.relative, err = i.loader.FindRelative(ctx, src, "")
		found.relative = slices.DeleteFunc(found.relative, func(p model.Problem) bool {
			return found.Incomplete && p.Property == "creates" // its cwd may be unknown
		})
	}
	return found, err
}

// isValue reports whether a variable of the environment gives a value.
func isValue(pair string) bool { return strings.HasPrefix(pair, "SETTLE_VAR_") }

// isUnsent reports whether the manifest names a file of this machine that hosts do not get. A
// path outside of the directory is one of the host, unless the manifest has it as a relative one.
func (i *inspector) isUnsent(path string) (site.Fate, bool) {
	_, fate := i.site.Find(path)
	relative, _ := filepath.Rel(i.site.Dir, path) // both are absolute
	return fate, fate == site.Private || fate == site.Ignored || fate == site.Outside && bytes.Contains(i.src.Bytes, []byte(relative))
}

func describeFate(fate site.Fate) string {
	switch fate {
	case site.Outside:
		return "the hosts get only the manifest's directory, and this is outside of it"
	case site.Private:
		return "the hosts do not get this file, because the command line or the file of hosts names it, or it is in group_vars or host_vars"
	case site.Key:
		return "the hosts do not get this file, because it holds a private key"
	}
	return "the hosts do not get this file, because " + bundle.IgnoreFile + " names it"
}

// readSent limits the reading of files to those that the host has from this machine.
func (i *inspector) readSent(read func(string) ([]byte, error), found *inspection) func(string) ([]byte, error) {
	return func(path string) ([]byte, error) {
		switch fate, isUnsent := i.isUnsent(path); {
		case isUnsent:
			return nil, errors.New(describeFate(fate))
		case fate == site.Outside:
			found.needsHost = true
			return nil, fs.ErrNotExist
		}
		text, err := read(path)
		if err == nil { // the loader tries directories too, and they would name every key in them
			found.named = append(found.named, path)
		}
		return text, err
	}
}

// listSent does the same for directories.
func (i *inspector) listSent(list func(string) ([]string, error), found *inspection) func(string) ([]string, error) {
	return func(dir string) ([]string, error) {
		if fate, isUnsent := i.isUnsent(dir); fate == site.Outside && !isUnsent {
			found.needsHost = true
			return nil, nil
		}
		names, err := list(dir)
		return slices.DeleteFunc(names, func(name string) bool {
			_, isUnsent := i.isUnsent(filepath.Join(dir, name))
			return isUnsent
		}), err
	}
}

func (i *inspector) findInputs(found *inspection) {
	for n := range found.Manifest.Resources {
		r := &found.Manifest.Resources[n]
		if r.Off != "" {
			continue
		}
		for _, path := range r.Spec.About().Inputs {
			if !filepath.IsAbs(path) { // a program in PATH
				continue
			}
			found.named = append(found.named, path)
			if fate, isUnsent := i.isUnsent(path); isUnsent {
				relative, _ := filepath.Rel(i.site.Dir, path)
				found.unsent = append(found.unsent, model.Problem{Pos: r.Pos, ID: r.ID(), Advice: model.Advice{Message: relative + ": " + describeFate(fate)}})
			}
		}
	}
}

// listProblems returns what every host with these values would refuse.
func (f *inspection) listProblems(strict, allowRelative bool) model.Problems {
	if f.needsHost {
		return nil
	}
	problems := slices.Concat(f.Problems, f.unsent)
	if !allowRelative {
		problems = append(problems, f.relative...)
	}
	for _, w := range f.Warnings {
		if strict && !w.Note && !f.Incomplete {
			problems = append(problems, w)
		}
	}
	return problems
}

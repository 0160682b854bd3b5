package server

import (
	"context"
	"errors"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/settle-cm/settle/cmd/internal/project/argfiles"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/bundle"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/site"
	"github.com/settle-cm/settle/manifests"
)

// sentFiles restricts the loader to the files that the controller sent. Other files in the directory are never loaded as
// variables, types or templates.
type sentFiles struct {
	root  string
	names map[string]fs.FileMode
	held  map[string]string // why each withheld path was not sent
}

// ReadManifest is like argfiles.ReadManifest, for the manifest that the controller sent. The manifest's identity is always
// its path in Site.Dir, even if it is loaded from a temporary copy.
func (g *Guest) ReadManifest(ctx context.Context, name string) (manifests.Source, *argfiles.Files, error) {
	return g.readManifest(ctx, g.site.Root, name)
}

func (g *Guest) readManifest(ctx context.Context, root, name string) (manifests.Source, *argfiles.Files, error) {
	src, files, err := argfiles.ReadManifest(ctx, name, nil)
	if err != nil {
		return src, files, err
	}
	f := sentFiles{root, indexEntries(g.Site.Entries), g.Site.Held}
	read, list := src.Include, src.List
	src.Identity = filepath.Join(g.site.Dir, g.Site.Manifest)
	src.Include = func(file string) ([]byte, error) {
		if err := f.check(file); err != nil {
			return nil, err
		}
		return read(file)
	}
	src.List = func(dir string) ([]string, error) {
		if err := f.check(dir); err != nil {
			return nil, err
		}
		names, err := list(dir)
		return slices.DeleteFunc(names, func(name string) bool { return f.check(filepath.Join(dir, name)) != nil }), err
	}
	return src, files, nil
}

// check returns an error if the loader must not read file.
func (f sentFiles) check(file string) error {
	name, ok := nameIn(f.root, file)
	if !ok {
		return nil
	}
	for above := name; above != "."; above = path.Dir(above) {
		kind, isSent := f.names[above]
		switch {
		case isSent && (above == name || kind == fs.ModeSymlink):
			return nil
		case isSent:
			return fs.ErrNotExist
		case f.held[above] != "":
			return errors.New(f.held[above])
		}
	}
	if name == "." {
		return nil
	}
	return fs.ErrNotExist
}

// nameIn returns file's path relative to the project directory root, or false if file is outside it.
func nameIn(root, file string) (string, bool) {
	name, err := filepath.Rel(root, file)
	if err != nil || !filepath.IsLocal(name) {
		return "", false
	}
	if own, err := filepath.Rel(bundle.Entrance(root), file); strings.HasPrefix(name, bundle.Outside) && err == nil && filepath.IsLocal(own) {
		return own, true
	}
	return name, true
}

// findUses implements Site.FindUses. It returns nothing for an invalid manifest, because that run will not start.
func (g *Guest) findUses(root string) (uses Uses) {
	src, _, err := g.readManifest(g.signals, root, filepath.Join(bundle.Entrance(root), g.Site.Manifest))
	if err != nil {
		return uses
	}
	result, paths, err := site.ReadPaths(g.signals, g.withInputs(src))
	if err != nil || result.Manifest == nil {
		return uses
	}
	add := func(list *[]string, files ...string) {
		for _, file := range files {
			if name, ok := nameIn(root, file); ok {
				*list = append(*list, name)
			}
		}
	}
	for _, copied := range result.Manifest.Resources {
		add(&uses.Sources, copied.Spec.About().Files.Sources...)
	}
	for _, read := range paths.Inputs {
		add(&uses.Others, read.Path)
	}
	add(&uses.Others, paths.Managed...)
	return uses
}

// Settled returns the canonical path of a project file, under Site.Dir. The state records that path, even if the run
// accesses the file in a temporary copy or through bundle.Outside.
func (g *Guest) Settled(file string) string {
	if name, ok := nameIn(g.site.Root, file); ok {
		return filepath.Join(g.site.Dir, name)
	}
	return file
}

// isReachable reports whether every user can enter a directory.
func isReachable(dir string) bool {
	info, err := os.Stat(dir)
	return err == nil && info.Mode()&0o001 != 0 && (dir == filepath.Dir(dir) || isReachable(filepath.Dir(dir)))
}

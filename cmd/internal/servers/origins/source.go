package origins

import (
	"bytes"
	"cmp"
	"context"
	"io/fs"
	"maps"
	"os"
	"path"
	"slices"
	"strings"

	"github.com/settle-cm/settle/cmd/internal/exit"
	"github.com/settle-cm/settle/cmd/internal/git"
	"github.com/settle-cm/settle/manifests/catalogue"
	"github.com/settle-cm/settle/manifests/schema"
	"github.com/settle-cm/settle/model"
)

// wholeRepository is the path of a type that is at the top of its repository.
const wholeRepository = "."

// source is a place to copy types from: the catalogue, or one commit of a repository.
type source struct {
	origin    Origin            // Path and Checksum are unset
	paths     map[string]string // folder path by type name
	isOneType bool              // the repository root is a type; the caller names it and adds it to paths
	read      func(dir string) (folder, error)
	folders   map[string]folder // cache, by type name
}

func openCatalogue(version string) *source { return openRoles(catalogue.Files(), version) }

// openRoles opens the catalogue of this or an earlier release.
func openRoles(roles fs.FS, version string) *source {
	s := &source{origin: Origin{Source: Catalogue, Version: version}, paths: map[string]string{}, folders: map[string]folder{}}
	entries, _ := fs.ReadDir(roles, ".") // cannot fail for embedded files
	for _, entry := range entries {
		s.paths[entry.Name()] = entry.Name()
	}
	s.read = func(name string) (folder, error) {
		dir, _ := fs.Sub(roles, name)
		files, err := readFolder(dir)
		for at, f := range files { // go:embed drops file modes
			f.mode = plainMode
			if bytes.HasPrefix(f.data, []byte("#!")) && !strings.HasPrefix(at, "templates/") {
				f.mode = executableMode
			}
			files[at] = f
		}
		return files, err
	}
	return s
}

var definitionForm = model.Pattern(`^(types/)?[a-z][a-z0-9_]*/type\.yaml$`)

// openRepository fetches ref from url, which may contain credentials. A relative path starts at the project.
func (p *Project) openRepository(ctx context.Context, url, ref string) (*source, error) {
	public, err := removeCredentials(url)
	if err = cmp.Or(err, checkRef(ref)); err != nil {
		return nil, err
	}
	temp, err := os.MkdirTemp("", "settle-type-")
	if err != nil {
		return nil, exit.Refuse(exit.Unwritten, "fetch %s: %w", public, err)
	}
	p.temporary = append(p.temporary, temp)
	r := repository{git.Bare(p.dir, temp)}
	commit, err := r.fetch(ctx, url, ref)
	if err != nil {
		return nil, exit.Refuse(exit.Unreadable, "fetch %s of %s: %s", ref, public, hideCredentials(err.Error(), url))
	}
	blobs, err := r.listBlobs(ctx, commit)
	if err != nil {
		return nil, exit.Refuse(exit.Unreadable, "read %s: %w", public, err)
	}
	s := &source{origin: Origin{Source: public, Ref: ref, Commit: commit}, folders: map[string]folder{}}
	s.paths, s.isOneType = findTypes(blobs)
	s.read = func(dir string) (folder, error) { return r.readBlobs(ctx, selectBlobs(blobs, dir)) }
	return s, nil
}

// findTypes returns the type folders in a repository's root and in types/. If a name is in both, types/ wins.
func findTypes(blobs []blob) (paths map[string]string, isOneType bool) {
	paths = map[string]string{}
	for _, b := range blobs {
		dir := path.Dir(b.path)
		if b.path == definition {
			isOneType = true
		} else if definitionForm().MatchString(b.path) && !strings.HasPrefix(paths[path.Base(dir)], "types/") {
			paths[path.Base(dir)] = dir
		}
	}
	return paths, isOneType
}

// selectBlobs returns the files of the type in dir, with paths relative to dir.
func selectBlobs(blobs []blob, dir string) (selected []blob) {
	for _, b := range blobs {
		var belongs bool
		if dir == wholeRepository { // .gitignore, .github and types/ are not part of the type
			belongs = !strings.HasPrefix(b.path, ".git") && !strings.HasPrefix(b.path, "types/")
		} else {
			b.path, belongs = strings.CutPrefix(b.path, dir+"/")
		}
		if belongs {
			selected = append(selected, b)
		}
	}
	return selected
}

func (s *source) listNames() []string { return slices.Sorted(maps.Keys(s.paths)) }

// open returns the files of a type.
func (s *source) open(name string) (folder, error) {
	if files, isRead := s.folders[name]; isRead {
		return files, nil
	}
	if s.paths[name] == "" {
		return nil, s.refuseUnknown(name)
	}
	files, err := s.read(s.paths[name])
	if err = cmp.Or(err, files.check()); err != nil {
		return nil, exit.Refuse(exit.Invalid, "copy %s from %s: %w", name, s.origin, err)
	}
	s.folders[name] = files
	return files, nil
}

func (s *source) refuseUnknown(name string) error {
	advice := "it has " + cmp.Or(strings.Join(s.listNames(), ", "), "none")
	if meant := schema.Near(name, s.listNames(), schema.Synonyms{}); meant != "" {
		advice = "did you mean " + meant + "?"
	}
	return exit.Refuse(exit.Usage, "%s has no type %q: %s", s.origin, name, advice)
}

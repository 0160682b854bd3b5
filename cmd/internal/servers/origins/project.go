package origins

import (
	"cmp"
	"context"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/settle-cm/settle/cmd/internal/exit"
	"github.com/settle-cm/settle/cmd/internal/project"
	"github.com/settle-cm/settle/cmd/internal/project/argfiles"
	"github.com/settle-cm/settle/model"
	diskfiles "github.com/settle-cm/settle/providers/files"
)

// Project is a manifest's directory and the origins of its copied types.
type Project struct {
	manifest  string   // path; "" for the default manifest, which need not exist
	version   string   // settle's version
	dir       string   // relative to the working directory
	shared    []string // `types_from` directories
	origins   map[string]Origin
	temporary []string // temporary directories to remove afterwards
}

// Open reads the project that contains manifest, or the working directory if manifest is "".
func Open(ctx context.Context, manifest, version string) (*Project, error) {
	p := &Project{manifest: manifest, version: version, dir: filepath.Dir(manifest)}
	src, _, err := argfiles.ReadManifest(ctx, cmp.Or(manifest, argfiles.DefaultManifest), strings.NewReader(""))
	if err != nil && manifest != "" {
		return nil, exit.Refuse(exit.Unreadable, "%s: %w", manifest, err)
	}
	for _, dir := range project.ReadHead(src).Types {
		if !filepath.IsAbs(dir) {
			dir = filepath.Join(p.dir, dir)
		}
		if dir != p.locate() {
			p.shared = append(p.shared, dir)
		}
	}
	p.origins, err = readOrigins(p.locate(fileName))
	return p, err
}

// locate returns a path below types/.
func (p *Project) locate(names ...string) string {
	return filepath.Join(p.dir, "types", filepath.Join(names...))
}

// ListCopied returns the names of the types that have an origin, sorted.
func (p *Project) ListCopied() []string { return slices.Sorted(maps.Keys(p.origins)) }

// State describes how a type's folder compares with its recorded origin.
type State string

// The states of a folder.
const (
	Unedited State = "unedited"
	Edited   State = "edited"
	Missing  State = "missing"
	Own      State = "own" // not copied from any source
)

// present is the local version of a type's folder.
type present struct {
	state   State
	files   folder
	ignored folder // files that git ignores, such as editor backups
}

func (p *Project) inspect(ctx context.Context, name string) (present, error) {
	dir := p.locate(name)
	if !diskfiles.Exists(dir) {
		return present{state: Missing}, nil
	}
	files, err := readFolder(os.DirFS(dir))
	if err != nil {
		return present{}, exit.Refuse(exit.Unreadable, "read %s: %w", dir, model.WithoutPath(err))
	}
	origin, isCopied := p.origins[name]
	switch {
	case !isCopied:
		return present{state: Own, files: files}, nil
	case files.sum() == origin.Checksum:
		return present{state: Unedited, files: files}, nil
	}
	now := present{state: Edited, files: files, ignored: folder{}}
	for _, path := range listIgnored(ctx, dir) {
		if f, isFile := files[path]; isFile {
			now.ignored[path] = f
			delete(files, path)
		}
	}
	if files.sum() == origin.Checksum {
		now.state = Unedited
	} else if len(files) == 0 && !diskfiles.Exists(filepath.Join(dir, definition)) { // git rm leaves the ignored files
		now.state = Missing
	}
	return now, nil
}

// Row is one line of `settle type list`.
type Row struct {
	Name   string  `json:"name"`
	Folder string  `json:"folder"`
	State  State   `json:"state"`
	Origin *Origin `json:"origin"` // nil if State is Own

	IsOutdated bool `json:"outdated"` // the embedded catalogue has a newer version
}

// List returns the types in types/ and in the `types_from` directories, including copied types whose folder is missing.
func (p *Project) List(ctx context.Context) ([]Row, error) {
	rows := []Row{}
	for _, name := range p.ListCopied() {
		now, err := p.inspect(ctx, name)
		if err != nil {
			return nil, err
		}
		rows = append(rows, Row{Name: name, Folder: p.locate(name), State: now.state, Origin: new(p.origins[name]), IsOutdated: p.isOutdated(name)})
	}
	for _, dir := range append([]string{p.locate()}, p.shared...) {
		entries, _ := os.ReadDir(dir) // `settle validate` reports unreadable directories
		for _, e := range entries {
			row := Row{Name: e.Name(), Folder: filepath.Join(dir, e.Name()), State: Own}
			isHidden := slices.ContainsFunc(rows, func(r Row) bool { return r.Name == row.Name && r.State != Missing })
			if isType(row.Folder) && !isHidden {
				rows = append(rows, row)
			}
		}
	}
	slices.SortStableFunc(rows, func(a, b Row) int { return cmp.Compare(a.Name, b.Name) })
	return rows, nil
}

func (p *Project) isOutdated(name string) bool {
	origin := p.origins[name]
	if origin.Source != Catalogue || isLater(origin.Version, p.version) {
		return false
	}
	files, err := openCatalogue(p.version).open(name)
	return err == nil && files.sum() != origin.Checksum
}

func isType(dir string) bool {
	_, err := os.Stat(filepath.Join(dir, definition))
	return err == nil && nameForm().MatchString(filepath.Base(dir))
}

package origins

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"slices"
	"strings"

	"github.com/settle-cm/settle/cmd/internal/exit"
	"github.com/settle-cm/settle/cmd/internal/git"
	"github.com/settle-cm/settle/manifests/catalogue"
)

// merge is the result of merging upstream changes into a locally edited folder.
type merge struct {
	files     folder
	conflicts []conflict
}

// conflict is a file with incompatible local and upstream changes.
type conflict struct {
	path string
	kind conflictKind
}

type conflictKind int

const (
	marked       conflictKind = iota // the file contains git conflict markers
	deletedHere                      // deleted locally, changed upstream; the upstream file is used
	deletedThere                     // edited locally, deleted upstream; the local file is kept
	notText                          // binary file or symlink changed on both sides; the local one is kept
)

// merge does a three-way merge. The base is the folder as it was last copied.
func (u *update) merge(ctx context.Context, c *Change) error {
	from, err := u.openBase(ctx, c)
	if err != nil {
		return exit.Refuse(exit.Unwritten, "merge %s: %w; commit the edits, update with --force, and bring them back by hand", c.dir, err)
	}
	if base, err := from.load(c.name); err == nil { // if the base is invalid, skip the property diff
		c.before = &base.described
	}
	temp, err := os.MkdirTemp("", "settle-merge-")
	if err == nil {
		u.project.temporary = append(u.project.temporary, temp)
		m := merger{temp: temp, base: from.folders[c.name], ours: c.now.files, theirs: c.offer.files}
		m.labels = []string{"-L", "your edit", "-L", c.former.describeVersion(), "-L", c.offer.origin.describeVersion()}
		c.merge, err = m.mergeAll(ctx)
	}
	if err != nil {
		return exit.Refuse(exit.Unwritten, "merge %s: %w", c.dir, err)
	}
	return nil
}

// openBase returns the source of the merge base: the version of the type with the recorded checksum.
func (u *update) openBase(ctx context.Context, c *Change) (*source, error) {
	var sources []*source
	if c.former.Source == Catalogue {
		for _, roles := range catalogue.ListReleased() {
			sources = append(sources, openRoles(roles, c.former.Version))
		}
	} else {
		from, err := u.project.openRepository(ctx, c.former.Source, c.former.Commit)
		if err != nil {
			return nil, err
		}
		from.paths[c.name] = c.former.Path
		sources = append(sources, from)
	}
	for _, from := range sources {
		if files, err := from.open(c.name); err == nil && files.sum() == c.former.Checksum {
			return from, nil
		}
	}
	return nil, fmt.Errorf("%s does not have the version that was copied", c.former)
}

// merger merges the files of one type.
type merger struct {
	temp               string
	labels             []string // -L flags for git merge-file
	base, ours, theirs folder
}

func (m *merger) mergeAll(ctx context.Context) (merge, error) {
	result := merge{files: maps.Clone(m.theirs)}
	news, differing := m.theirs.listDifferences(m.base), m.theirs.listDifferences(m.ours)
	for _, path := range m.ours.listDifferences(m.base) {
		ours, weHave := m.ours[path]
		theirs, theyHave := m.theirs[path]
		switch isNews := slices.Contains(news, path); {
		case !slices.Contains(differing, path):
		case !isNews && !weHave:
			delete(result.files, path)
		case !isNews:
			result.files[path] = m.takeLineEnds(path)
		case !weHave:
			result.conflicts = append(result.conflicts, conflict{path, deletedHere})
		case !theyHave:
			result.files[path], result.conflicts = ours, append(result.conflicts, conflict{path, deletedThere})
		case !ours.isText() || !theirs.isText() || !m.base[path].isText():
			result.files[path], result.conflicts = ours, append(result.conflicts, conflict{path, notText})
		default:
			if err := m.mergeText(ctx, path, &result); err != nil {
				return merge{}, fmt.Errorf("%s: %w", path, err)
			}
		}
	}
	result.blockLoading()
	return result, nil
}

// takeLineEnds returns the local file, converting CRLF to LF if the base has no CRLF. This reverses git's conversion on
// checkout.
func (m *merger) takeLineEnds(path string) file {
	f := m.ours[path]
	if base, hasBase := m.base[path]; hasBase && f.hasCRLF() && !base.hasCRLF() {
		f.data = bytes.ReplaceAll(f.data, []byte("\r\n"), []byte("\n"))
	}
	return f
}

func (m *merger) mergeText(ctx context.Context, path string, result *merge) error {
	f, base := m.takeLineEnds(path), m.base[path]
	versions := folder{"ours": {f.data, plainMode}, "base": {base.data, plainMode}, "theirs": {m.theirs[path].data, plainMode}}
	if err := cmp.Or(os.RemoveAll(m.temp), versions.write(m.temp)); err != nil {
		return err
	}
	text, err := git.In(m.temp).Run(ctx, slices.Concat([]string{"merge-file", "--stdout"}, m.labels, []string{"ours", "base", "theirs"})...)
	if errors.As(err, new(*git.Failure)) && conflictForm().Match(text) {
		result.conflicts = append(result.conflicts, conflict{path, marked})
	} else if err != nil {
		return err
	}
	const executable fs.FileMode = 0o100
	if f.mode&executable == base.mode&executable {
		f.mode = m.theirs[path].mode
	}
	result.files[path] = file{text, f.mode}
	return nil
}

const blocker = "<<<<<<< resolve "

// blockLoading prepends a conflict marker to type.yaml if any file has a conflict, so that the type fails to load.
// Otherwise an apply could deploy an unresolved template or script.
func (m *merge) blockLoading() {
	if len(m.conflicts) == 0 {
		return
	}
	var paths []string
	for _, c := range m.conflicts {
		paths = append(paths, c.path)
	}
	f := m.files[definition]
	f.data = fmt.Appendf(nil, "%s%s, and then delete this line\n%s", blocker, strings.Join(paths, ", "), f.data)
	m.files[definition] = f
}

// RefuseConflicts returns an error if this merge or an earlier one left unresolved conflicts.
func RefuseConflicts(changes []Change) error {
	var definitions []string
	for _, c := range changes {
		isLeft := c.outcome != updated && bytes.HasPrefix(c.now.files[definition].data, []byte(blocker))
		if len(c.merge.conflicts) > 0 || isLeft {
			definitions = append(definitions, c.dir+"/"+definition)
		}
	}
	if definitions == nil {
		return nil
	}
	return exit.Refuse(exit.Unwritten, "the merge has left conflicts: resolve them, and then delete the first line of %s", strings.Join(definitions, " and "))
}

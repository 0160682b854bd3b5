package file

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/disk"
	"github.com/settle-cm/settle/resources/internal/kit"
)

// purger wraps a directory with `purge: true`. Its Check finds the undeclared entries, and a separate purge step removes
// them later in the run.
type purger struct {
	model.Spec
	dir    *file
	found  []entry // the undeclared entries when the directory was checked
	unread error   // why Check could not list them
}

// entry is a path with its modification time.
type entry struct {
	path     string
	modified time.Time
}

// purge removes the entries that its purger found, if they are still undeclared. Files that were created or rewritten since
// then are kept.
type purge struct {
	of *purger
	// entries are the paths that Check reported. Run removes no others, so it cannot exceed a saved plan.
	entries []string
}

// withPurge decodes `purge` and `spare`, and wraps spec in a purger if `purge` is set.
func (f *file) withPurge(b *model.Body, spec model.Spec) model.Spec {
	f.decodeSpared(b)
	switch {
	case !b.Bool("purge") || f.path == "":
	case f.kind != disk.Directory:
		if isOwn(b, "purge") {
			b.Refuse("purge", "purge is for directories", "set ensure: directory; to remove a directory, set ensure: absent and force: true")
		}
	case isNearRoot(f.path):
		b.Refuse("purge", "refusing to purge "+f.path+": it is directly below /", "name the directory that holds only your files, such as /etc/app/conf.d")
	case f.path == b.Dir:
		b.Refuse("purge", "refusing to purge "+f.path+": the manifest is in it", "name another directory")
	default:
		b.Owns("purge", model.PathObject(f.path), model.PartEntries)
		p := &purger{Spec: spec, dir: f}
		b.Path.Purge = &purge{of: p}
		return p
	}
	return spec
}

func (f *file) decodeSpared(b *model.Body) {
	for _, v := range b.Each("spare") {
		switch _, err := filepath.Match(v.Text, ""); {
		case !b.Has("purge") && isOwn(b, "spare"):
			b.RefuseAt(v.Pos, "spare", "spare needs purge", "set purge: true")
		case err != nil:
			b.RefuseAt(v.Pos, "spare", fmt.Sprintf("%q is no valid pattern", v.Text), "close its bracket, or write \\[ for the sign")
		case strings.Contains(v.Text, "/"):
			b.RefuseAt(v.Pos, "spare", fmt.Sprintf("%q has a slash", v.Text), "write a pattern for the name of an entry, such as *.local")
		}
		f.spared = append(f.spared, v.Text)
	}
}

func (f *file) isSpared(path string) bool {
	return slices.ContainsFunc(f.spared, func(pattern string) bool {
		matches, _ := filepath.Match(pattern, filepath.Base(path)) // decodeSpared validated the pattern
		return matches
	})
}

func isNearRoot(path string) bool {
	parent := filepath.Dir(path)
	return parent == filepath.Dir(parent)
}

// Keeps delegates to the directory's resource, which may be a recursive copy.
func (p *purger) Keeps(left model.Leftover) bool { return p.dir.Keeps(left) }

// Check runs the directory's Check, and finds the undeclared entries.
func (p *purger) Check(ctx context.Context, ask model.Ask) (model.Decision, error) {
	d, err := p.Spec.Check(ctx, ask)
	if p.found = nil; err != nil || len(d.Unread) > 0 {
		return d, err
	}
	s := &search{file: p.dir, ask: ask, leftTo: map[string][]string{}}
	err = s.start()
	d.Warn(s.warnings...)
	for _, path := range s.entries {
		if info, lookErr := os.Lstat(path); lookErr == nil {
			p.found = append(p.found, entry{path, info.ModTime()})
		}
	}
	for _, manifest := range slices.Sorted(maps.Keys(s.leftTo)) { // the other manifest may be this one under a previous name
		d.Note(fmt.Sprintf("purge leaves %s: declared in the last apply of %s",
			model.ListPaths(s.leftTo[manifest]), manifest))
	}
	if s.hasEmptySource {
		d.Note("purge leaves the copies, because " + p.dir.source + " is empty; --prune confirms their removal")
	}
	if errors.Is(err, fs.ErrPermission) { // a plan reports the directory as unreadable, and Run fails
		p.unread = model.NotPermitted(err)
		d.Act, d.Reason, d.Unread = true, err.Error(), []string{fmt.Sprintf("purge (%s)", err)}
		return d, nil
	}
	return d, err
}

// Run applies the directory's own changes. It removes no entries.
func (p *purger) Run(ctx context.Context, stage model.Stage) (model.Effect, error) {
	if p.unread != nil {
		return model.Effect{}, p.unread
	}
	return p.Spec.Run(ctx, stage)
}

// About marks the purge as independent, because it touches only its own entries.
func (*purge) About() model.About { return model.About{Independent: true} }

// Check lists the entries to remove.
func (p *purge) Check(_ context.Context, ask model.Ask) (model.Decision, error) {
	s := &search{file: p.of.dir, ask: ask, leftTo: map[string][]string{}}
	for _, e := range p.of.found {
		if info, err := os.Lstat(e.path); err == nil && (info.IsDir() || info.ModTime().Equal(e.modified)) && !s.isDeclared(e.path) {
			s.add(e.path, info.IsDir())
		}
	}
	if p.entries = s.entries; len(s.entries) == 0 {
		return model.Decision{Messages: model.NewMessages(s.warnings, nil)}, nil
	}
	d := s.describe()
	if ask.NeedsReversal {
		d.Reversal = s.listTargets()
	}
	return d, nil
}

// Run moves the entries to the backup.
func (p *purge) Run(ctx context.Context, _ model.Stage) (effect model.Effect, err error) {
	env := p.of.dir.w.env
	if env.BackupDir == "" {
		return effect, errPurgeWithoutState
	}
	effect.Unchanged = true
	for i := 0; err == nil && i < len(p.entries); i++ {
		if ctx.Err() != nil {
			return effect, context.Cause(ctx)
		}
		var done bool
		if done, err = env.MoveToBackup(p.entries[i], &effect); done {
			effect.Unchanged = false
			continue
		}
		if err == nil {
			err = env.BackUp(p.entries[i], &effect)
		}
		if err == nil {
			done, err = env.Disk.Remove(p.entries[i], p.of.dir.force)
		} else if have, lookErr := env.Disk.Look(p.entries[i]); lookErr == nil && have.Kind == disk.Missing {
			err = nil // an earlier attempt or another program already removed it
		}
		effect.Began, effect.Unchanged = effect.Began || done, effect.Unchanged && !done
	}
	return effect, err
}

var errPurgeWithoutState = fmt.Errorf("purge: %w", kit.ErrNoBackup)

// search finds the entries of a directory that no resource declares.
type search struct {
	*file
	ask       model.Ask
	entries   []string
	names     []string // display names of entries
	warnings  []string
	obstacles []error
	leftTo    map[string][]string // entries that only another manifest declares, by manifest

	hasEmptySource bool // copied files were kept because the `source` directory is empty
}

func (s *search) start() error {
	have, err := s.w.Disk.Look(s.path)
	switch resolved := s.w.Disk.Real(s.path); {
	case err != nil || have.Kind != disk.Directory: // the directory does not exist yet, or is a symlink
		return err
	case isNearRoot(resolved):
		return fmt.Errorf("refusing to purge %s: it is %s, which is directly below /", s.path, resolved)
	case resolved == s.w.Disk.Real(s.base.Dir):
		return fmt.Errorf("refusing to purge %s: the manifest is in it", s.path)
	case have.LinkOwner != 0:
		return fmt.Errorf("refusing to purge %s: a link on the way belongs to user %d", s.path, have.LinkOwner)
	case s.ask.Owner == nil:
		return errors.New("purge: this run does not know the entries of other resources")
	}
	// No resource can declare a name with a NUL byte. If that name has an owner, it is a resource that may create any file
	// here, such as an archive.
	if owner := s.ask.Owner(model.PathObject(filepath.Join(s.path, "\x00"))); owner != "" {
		s.warnings = []string{fmt.Sprintf("purge removes nothing: %s puts files into %s that it does not name", owner, s.path)}
		return nil
	}
	return s.visitEntries(s.path)
}

func (s *search) visitEntries(dir string) error {
	list, err := os.ReadDir(dir)
	for i := 0; err == nil && i < len(list); i++ {
		path, isDir := filepath.Join(dir, list[i].Name()), list[i].IsDir()
		switch {
		case s.recurse && isDir && s.copies(path) && s.w.declaredAt(path) == nil:
			if !s.isMounted(path) {
				err = s.visitEntries(path)
			}
		case !s.isDeclared(path):
			s.entries = append(s.entries, path)
		}
	}
	return err
}

// isMounted reports whether there is a mount point at or below path, and adds a warning if so.
func (s *search) isMounted(path string) bool {
	err := s.w.Disk.Obstacle(path)
	if errors.Is(err, disk.ErrMountPoint) {
		s.warnings = append(s.warnings, "purge leaves "+path+" alone: it is a mount point, or has one in it")
		return true
	}
	if err != nil && len(s.obstacles) == 0 {
		s.obstacles = []error{err}
	}
	return false
}

// isDeclared reports whether purge must skip a path: it matches `spare`, belongs to a resource or to settle, or an earlier
// resource removes it.
func (s *search) isDeclared(path string) bool {
	if s.isSpared(path) || s.isCopied(path) {
		return true
	}
	if owner := s.ask.Owner(model.PathObject(path)); owner != "" {
		s.hasEmptySource = s.hasEmptySource || s.recurse && owner == s.ref.String()
		if _, isResource := model.ParseRef(owner); !isResource {
			s.leftTo[owner] = append(s.leftTo[owner], path)
		}
		return true
	}
	if final := findFinalPath(path); final != path && !s.isHalfRemoved(path, final) {
		return true // a temporary file that another run may be writing
	}
	resolved := filepath.Join(s.w.Disk.Real(filepath.Dir(path)), filepath.Base(path))
	if disk.IsWithin(s.base.Dir, path) || disk.IsWithin(s.w.Disk.Real(s.base.Dir), resolved) || s.w.Disk.CheckOutsideState(path, s.w.StateDir, true) != nil {
		return true
	}
	outcome, _ := s.ask.Planned.State.Of(model.PathObject(path))
	return outcome.Absent
}

// findFinalPath returns DIR/NAME for the temporary path DIR/.NAME.settle-new, and any other path unchanged. The removal of a
// temporary directory wraps its name again.
func findFinalPath(path string) string {
	name, isHidden := strings.CutPrefix(filepath.Base(path), ".")
	name, hasSuffix := strings.CutSuffix(name, ".settle-new")
	if !isHidden || !hasSuffix || strings.Trim(name, ".") == "" {
		return path
	}
	return findFinalPath(filepath.Join(filepath.Dir(path), name))
}

// isHalfRemoved reports whether a temporary entry is the rest of a directory that a killed purge was removing. A resource
// removes the temporary entry of its own path, but final has no resource.
func (s *search) isHalfRemoved(temporary, final string) bool {
	info, err := os.Lstat(temporary)
	isPurged := s.force && !s.isSpared(final) && !s.isCopied(final) && s.ask.Owner(model.PathObject(final)) == ""
	return err == nil && info.IsDir() && isPurged
}

// isCopied reports whether a recursive copy in the manifest provides path, or might once its `source` exists.
func (s *search) isCopied(path string) bool {
	for dir := filepath.Dir(path); dir != filepath.Dir(dir); dir = filepath.Dir(dir) {
		if tree := s.w.declaredAt(dir); tree != nil && tree.recurse {
			if _, err := os.Stat(tree.source); err != nil || tree.copies(path) {
				return true
			}
		}
	}
	return false
}

func (s *search) add(path string, isDir bool) {
	name := strings.TrimPrefix(path, s.path+string(filepath.Separator))
	if quoted := strconv.Quote(name); quoted[1:len(quoted)-1] != name {
		name = quoted
	}
	switch {
	case isDir && !s.force:
		s.warnings = append(s.warnings, "purge leaves the directory "+path+" alone: declare it, or set force: true to remove it")
		return
	case s.isMounted(path):
		return
	case isDir:
		_, total, _ := s.w.Disk.Contents(path, 0) // the backup reports the error
		name += "/ with " + model.CountNoun(total, "entry")
	}
	s.entries, s.names = append(s.entries, path), append(s.names, name)
}

// describe returns the decision to remove the entries. The diff shows only names, because an undeclared file may contain a
// secret that settle cannot redact.
func (s *search) describe() model.Decision {
	d := model.Decision{
		Act: true, Action: model.ActionChange, Reason: "not declared: " + model.ListPaths(s.names),
		Messages: model.NewMessages(s.warnings, nil),

		Diff: fmt.Sprintf("--- %s/\n+++ %s/\n-%s\n", s.path, s.path, strings.Join(s.names, "\n-")),
	}
	for _, path := range s.entries {
		d.Causes = append(d.Causes, model.Cause{Kind: model.CauseUnwanted, Object: model.PathObject(path)})
		d.Leaves = append(d.Leaves, model.Outcome{Object: model.PathObject(path), Absent: true})
	}
	if d.Obstacles = append(d.Obstacles, s.obstacles...); s.w.BackupDir == "" {
		d.Obstacles = append(d.Obstacles, errPurgeWithoutState)
	}
	return d
}

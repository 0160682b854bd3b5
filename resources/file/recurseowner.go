package file

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/disk"
	"github.com/settle-cm/settle/resources/internal/accounts"
	"github.com/settle-cm/settle/resources/internal/kit"
)

// systemTrees are the system directories whose owner and mode are never changed recursively. A path such as
// /var/${var.name} becomes one of them if the variable is empty.
var systemTrees = []string{
	"/bin", "/boot", "/dev", "/etc", "/home", "/lib", "/lib64", "/proc", "/run", "/sbin", "/sys", "/tmp", "/usr",
	"/usr/bin", "/usr/lib", "/usr/sbin", "/usr/share", "/var", "/var/cache", "/var/lib", "/var/log", "/var/spool", "/var/tmp",
}

// treeAttribute wraps a directory with `recurse_owner` or `recurse_mode`, and also sets that attribute on everything below
// it.
type treeAttribute struct {
	model.Spec
	dir   *file
	name  string                    // propOwner or propMode
	owner func(model.Object) string // Ask.Owner, saved by Check for Run
}

// withTreeOwner decodes `recurse_owner`, and wraps spec if it is set.
func (f *file) withTreeOwner(b *model.Body, spec model.Spec) model.Spec {
	const property = "recurse_owner"
	fits := f.kind == disk.Directory && f.owner+f.group != ""
	switch {
	case !b.Bool(property) || f.path == "" || !fits && !isOwn(b, property):
	case f.kind != disk.Directory:
		b.Refuse(property, "recurse_owner is for directories", "set ensure: directory")
	case !fits:
		b.Refuse(property, "there is no owner to give", "set owner, group or both")
	case slices.Contains(systemTrees, f.path):
		b.Refuse(property, "refusing to give away all of "+f.path+": it holds files of the system", "name the directory of your application")
	default:
		if f.ownsTree = true; !b.Off {
			f.w.TreeOwners.Declare(f.path, kit.TreeOwner{Owner: f.owner, Group: f.group})
		}
		return &treeAttribute{Spec: spec, dir: f, name: propOwner}
	}
	return spec
}

// Keeps delegates to the directory's resource, which may be a recursive copy.
func (t *treeAttribute) Keeps(left model.Leftover) bool { return t.dir.Keeps(left) }

// strays are the undeclared files and directories whose owner, group or mode is wrong.
type strays struct {
	paths   []string          // sorted
	shared  []string          // files that also have a hard link outside the tree
	inside  map[uint64]bool   // inodes whose hard links are all inside the tree
	changes map[string]string // formatted mode change, by path

	checkouts []string // managed git checkouts that belong to another user
	tracked   []string // files in managed git checkouts whose execute bit would change
	exposed   []string // private files that would become world-readable
}

// Check runs the directory's Check, and adds the entries below it that need a change.
func (t *treeAttribute) Check(ctx context.Context, ask model.Ask) (model.Decision, error) {
	t.owner = ask.Owner
	d, err := t.Spec.Check(ctx, ask)
	if err != nil || len(d.Unread) > 0 {
		return d, err
	}
	search, ok, err := t.prepare(ask.Planned.State)
	if !ok {
		if have, _ := t.dir.w.Disk.Look(t.dir.path); have.Kind == disk.Link { // the directory's own Check reports any error
			d.Note(fmt.Sprintf("recurse_%s does not follow the link %s; declare the directory that it leads to",
				t.name, t.dir.path))
		}
		return d, err
	}
	found, err := t.find(ctx, search)
	if errors.Is(err, model.ErrNotPermitted) { // a plan reports the tree as unreadable, and Run fails
		d.Act, d.Reason, d.Unread = true, err.Error(), []string{fmt.Sprintf("recurse_%s (%s)", t.name, err)}
		return d, nil
	}
	t.noteFindings(&d, found)
	if err != nil || len(found.paths) == 0 {
		return d, err
	}
	if err := t.dir.w.Disk.MayGive(search.UID, search.GID); err != nil && len(d.Obstacles) == 0 {
		d.Obstacles = []error{err}
	}
	d.MayChange = d.MayChange || ask.Planned.State.ChangesBelow(t.dir.path)
	if ask.NeedsReversal {
		d.Reversal = t.addTargets(d.Reversal, found.paths)
	}
	t.warnOfLogins(ctx, &d, found.paths)
	return t.describe(d, found), nil
}

// noteFindings adds warnings and notes about files that the change skips or makes world-readable.
func (t *treeAttribute) noteFindings(d *model.Decision, found strays) {
	if len(found.shared) > 0 {
		d.Unmet = append(d.Unmet, "recurse_"+t.name+" leaves files that have other names (hard links) outside of the directory: "+
			model.ListPaths(found.shared)+"; replace them with copies, or set their "+t.name+" by hand")
	}
	if len(found.checkouts) > 0 {
		d.Note("recurse_owner leaves a declared checkout to its resource; set user there: " +
			model.ListPaths(found.checkouts))
	}
	if len(found.tracked) > 0 {
		d.Note("recurse_mode leaves files of a declared checkout, because git tracks their execute bit; " +
			"write X instead of x: " + model.ListPaths(found.tracked))
	}
	if len(found.exposed) > 0 {
		d.Warn("recurse_mode lets everyone read files that were private; " +
			"declare those with a secret as files of their own: " + model.ListPaths(found.exposed))
	}
}

// prepare returns the parameters for searching the tree. It returns false if the directory, user or group does not exist
// yet, which the directory's own Check reports.
func (t *treeAttribute) prepare(ahead *model.PlannedState) (s disk.StraySearch, ok bool, err error) {
	f := t.dir
	if s.UID, ok = foreseeID(ahead, model.UserObject(f.owner)); !ok {
		return s, false, nil
	}
	if s.GID, ok = foreseeID(ahead, model.GroupObject(f.group)); !ok {
		return s, false, nil
	}
	have, err := f.w.Disk.Look(f.path)
	if outcome, _ := ahead.Of(model.PathObject(f.path)); err != nil || have.Kind != disk.Directory || outcome.Absent {
		return s, false, err
	}
	resolved, state := f.w.Disk.Real(f.path), f.w.Disk.Real(f.w.StateDir)
	if slices.Contains(systemTrees, resolved) {
		verb := map[string]string{propOwner: "give away", propMode: "change the mode of"}[t.name]
		return s, false, fmt.Errorf("refusing to %s all of %s: it is %s, which holds files of the system", verb, f.path, resolved)
	}
	s.Skips = func(dir string) bool {
		other := f.w.declaredAt(dir)
		return t.name == propMode && t.skipsMode(dir) || other != nil && (t.name == propOwner && other.ownsTree || other.kind == disk.Missing) ||
			resolved+strings.TrimPrefix(dir, f.path) == state
	}
	err = disk.CheckLinkOwner(f.path, have.LinkOwner, s.UID)
	if t.name == propMode {
		s.UID, s.GID, s.Mode = nil, nil, f.modeBelow
	}
	return s, err == nil, err
}

// foreseeID returns the uid or gid of account, or nil if its name is empty. An account that the plan has yet to create gets
// an id that no file has.
func foreseeID(ahead *model.PlannedState, account model.Object) (*uint32, bool) {
	if account.Name == "" {
		return nil, true
	}
	id, err := accounts.ForeseeID(ahead, account)
	if id == nil {
		id = new(^uint32(0))
	}
	return id, err == nil
}

// find lists the entries whose owner, group or mode is wrong. A file with a hard link outside the tree is not changed,
// because it may belong to anyone.
func (t *treeAttribute) find(ctx context.Context, search disk.StraySearch) (strays, error) {
	found := strays{inside: map[uint64]bool{}, changes: map[string]string{}}
	resolved := t.dir.w.Disk.Real(t.dir.path)
	linked := map[uint64][]disk.Stray{}
	search.Visit = func(s disk.Stray) error {
		if t.name == propMode {
			found.changes[s.Path] = fmt.Sprintf(" %04o → %04o", s.Mode, search.Mode(s.Mode, s.Kind))
		}
		switch {
		case t.isDeclared(s), slices.ContainsFunc(found.checkouts, func(dir string) bool { return disk.IsWithin(s.Path, dir) }):
		case t.name == propMode && t.dir.isModeDeclared(s.Path, resolved+strings.TrimPrefix(s.Path, t.dir.path)):
		case t.name == propMode && t.isTracked(s):
			found.tracked = append(found.tracked, s.Path)
		case t.name == propOwner && t.isCheckout(s, search.UID):
			found.checkouts = append(found.checkouts, s.Path)
		case s.Names > 1 && s.Kind != disk.Directory:
			linked[s.Inode] = append(linked[s.Inode], s)
		case t.name == propMode && t.dir.exposes(s):
			found.paths, found.exposed = append(found.paths, s.Path), append(found.exposed, s.Path)
		default:
			found.paths = append(found.paths, s.Path)
		}
		return nil
	}
	err := t.dir.w.Disk.FindStrays(ctx, t.dir.path, search)
	found.finish(linked)
	return found, err
}

// finish classifies the hard-linked files, and sorts the lists.
func (found *strays) finish(linked map[uint64][]disk.Stray) {
	for inode, names := range linked {
		list := &found.shared
		if len(names) == names[0].Names {
			list, found.inside[inode] = &found.paths, true
		}
		for _, s := range names {
			*list = append(*list, s.Path)
		}
	}
	slices.Sort(found.paths)
	slices.Sort(found.shared)
	slices.Sort(found.checkouts)
	slices.Sort(found.tracked)
	slices.Sort(found.exposed)
}

// isDeclared reports whether another resource manages the entry's owner and mode. `line` and `block` resources do not count
// because they preserve both, and archives set them only while unpacking.
func (t *treeAttribute) isDeclared(s disk.Stray) bool {
	w := t.dir.w
	if w.declaredAt(s.Path) != nil {
		return true
	}
	for dir := filepath.Dir(s.Path); len(dir) > len(t.dir.path); dir = filepath.Dir(dir) {
		if tree := w.declaredAt(dir); tree != nil && tree.recurse && tree.copies(s.Path) {
			return true
		}
	}
	if t.owner == nil || s.Kind == disk.Directory && filepath.Base(s.Path) != ".ssh" { // Ask.Owner would also match the paths below a directory
		return false
	}
	owner := t.owner(model.PathObject(s.Path))
	ref, _ := model.ParseRef(owner)
	return owner != "" && ref.Type != "line" && ref.Type != "block" && owner != t.owner(model.PathObject(filepath.Join(filepath.Dir(s.Path), "\x00")))
}

// isCheckout reports whether an entry is a managed git checkout of another user. git refuses to work in a directory that
// its user does not own.
func (t *treeAttribute) isCheckout(s disk.Stray, uid *uint32) bool {
	if s.Kind != disk.Directory || t.owner == nil {
		return false
	}
	found, err := t.dir.w.Disk.Look(filepath.Join(s.Path, ".git"))
	if err != nil || found.Kind == disk.Missing || found.IsOwnedBy(uid, nil) {
		return false
	}
	ref, _ := model.ParseRef(t.owner(model.PathObject(s.Path)))
	return ref.Type == "git"
}

// describe adds the number of entries to change, and the first few paths, to a decision.
func (t *treeAttribute) describe(d model.Decision, found strays) model.Decision {
	const listed = 5
	f, paths := t.dir, found.paths
	to := strings.TrimSuffix(f.owner+":"+f.group, ":")
	if t.name == propMode {
		to = f.modeText()
	}
	reason := fmt.Sprintf("%s of %s below it → %s", t.name, model.CountNoun(len(paths), "entry"), to)
	if d.Act {
		reason = d.Reason + "; " + reason
	} else {
		d.Leaves = []model.Outcome{{Object: model.PathObject(f.path), Directory: true}}
	}
	d.Act, d.Action, d.Reason = true, model.ActionChange, reason
	d.Causes = append(d.Causes, model.Cause{Kind: model.CauseDiffers, Object: model.PathObject(f.path), Property: "recurse_" + t.name, To: to})
	start := len(d.Diff)
	for _, path := range paths[:min(len(paths), listed)] {
		d.Diff += "~ " + strings.Trim(strconv.Quote(path), `"`) + found.changes[path] + "\n"
	}
	if len(paths) > listed {
		d.Diff += fmt.Sprintf("… and %d more\n", len(paths)-listed)
	}
	if d.ShownDiff != "" {
		d.ShownDiff += d.Diff[start:]
	}
	return d
}

// Run applies the directory's own changes, and then sets the owner or mode of the entries below it.
func (t *treeAttribute) Run(ctx context.Context, stage model.Stage) (model.Effect, error) {
	effect, err := t.Spec.Run(ctx, stage)
	if err != nil {
		return effect, err
	}
	search, ok, err := t.prepare(nil)
	if !ok {
		return effect, err
	}
	found, err := t.find(ctx, search)
	if err != nil || len(found.paths) == 0 {
		return effect, err
	}
	search.Visit = func(s disk.Stray) error {
		_, isListed := slices.BinarySearch(found.paths, s.Path)
		if !isListed || s.Names > 1 && s.Kind != disk.Directory && !found.inside[s.Inode] {
			return nil
		}
		err := s.Give()
		effect.Began, effect.Unchanged = effect.Began || err == nil, effect.Unchanged && err != nil
		return err
	}
	err = t.dir.w.Disk.FindStrays(ctx, t.dir.path, search)
	return effect, err
}

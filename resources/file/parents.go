package file

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/disk"
	"github.com/settle-cm/settle/resources/internal/accounts"
)

// propParent is the property of a cause that names a new parent directory.
const propParent = "parent"

// decodeParents reads parents and same_parents. If a file or symlink has parents, it ignores a same_parents from the
// manifest's defaults: existing manifests set that default for their directories alone.
func (f *file) decodeParents(b *model.Body) {
	applies := f.kind == disk.Directory || isOwn(b, "same_parents") || !b.Has("parents")
	f.sameParents = b.Bool("same_parents") && f.kind != disk.Missing && applies
	f.parents = b.Bool("parents") || f.sameParents
	f.goalHasParents = f.sameParents && f.kind != disk.Directory && isOwn(b, "same_parents")
}

// addParents adds the parent directories that the change of c creates to s. They are causes and not a part of the diff,
// because a saved plan compares the diff, and an earlier resource may still create them.
func (f *file) addParents(s *summary, c *comparison, isPlan bool) {
	dirs, err := f.listNewParents(c, isPlan)
	if err != nil && isPlan { // no warning, because the plan does not know what earlier commands create
		s.notes = append(s.notes, "this fails unless an earlier resource creates its directory: "+err.Error())
	}
	for _, dir := range dirs {
		if isPlan {
			f.w.plannedParents.LoadOrStore(dir, f.path)
		}
		s.initial = append(s.initial, model.Cause{Kind: model.CauseInitial, Object: model.PathObject(c.path), Property: propParent, To: dir})
	}
	if len(dirs) > 0 && s.parent == "" {
		up, _ := filepath.Rel(f.path, dirs[0]) // cannot fail for two absolute paths
		s.parent = filepath.Join(f.pathText, up)
	}
	if len(dirs) > 0 && !f.sameParents {
		s.notes = append(s.notes, f.noteParentsOfRoot(c.ahead, dirs, isPlan)...)
	}
}

// listNewParents returns the parent directories that the change of c creates, outermost first. It omits directories
// that an earlier resource of the plan creates. The error says why the change would fail.
func (f *file) listNewParents(c *comparison, isPlan bool) (dirs []string, failure error) {
	if !f.mayCreateParents(c) {
		return nil, nil
	}
	for dir := filepath.Dir(c.path); dir != filepath.Dir(dir); dir = filepath.Dir(dir) {
		outcome, isForeseen := c.ahead.Peek(model.PathObject(dir))
		if isForeseen && !outcome.Absent {
			break
		}
		if isPlan && f.isPlannedByOther(dir) {
			break
		}
		have, err := f.w.Disk.Look(dir)
		switch {
		case err != nil && exists(dir): // Look opens the parent of dir, which a user's symlink may not lead to
			return dirs, nil
		case err != nil:
			return nil, err
		case outcome.Absent: // an earlier resource removes it
		case have.Kind != disk.Missing:
			return dirs, checkNotDangling(dir, have)
		case c.ahead.ChangesBelow(dir): // an earlier resource creates something in it
			return dirs, nil
		}
		if err := f.checkBehindLink(dir, have.LinkOwner); err != nil {
			return nil, err
		}
		dirs = slices.Insert(dirs, 0, dir)
	}
	return dirs, nil
}

// mayCreateParents reports whether `parents` is set and c creates the declared path itself, not an entry of its tree.
func (f *file) mayCreateParents(c *comparison) bool {
	return f.parents && c.path == f.path && c.action() == model.ActionCreate
}

// isPlannedByOther reports whether the plan has named dir as a new parent of another file. Ask.Planned.State cannot
// answer that, because it is nil for a resource without dependencies.
func (f *file) isPlannedByOther(dir string) bool {
	path, ok := f.w.plannedParents.Load(dir)
	return ok && path != f.path
}

// exists reports whether path exists, following symlinks.
func exists(path string) bool {
	_, err := os.Stat(path)
	return err == nil
}

// checkNotDangling returns an error if dir is a symlink whose target is missing.
func checkNotDangling(dir string, have disk.State) error {
	if have.Kind != disk.Link || exists(dir) {
		return nil
	}
	return fmt.Errorf("follow the symlink %s: its target %s does not exist; declare the target as a directory", dir, have.Target)
}

// checkBehindLink returns an error if the new directory dir is behind a symlink of another user, and would not belong to
// that user. Root follows such a symlink only into that user's directories, so it could create dir but not enter it.
func (f *file) checkBehindLink(dir string, linkOwner uint32) error {
	if err := f.checkLinkOwner(dir, linkOwner); err != nil {
		return err
	}
	if linkOwner == 0 || f.sameParents {
		return nil
	}
	return fmt.Errorf("create %s: it is behind a symlink of %s, and would belong to root; set same_parents: true on this resource", dir, f.owner)
}

// noteParentsOfRoot returns a note if some of the new directories will belong to root inside the home of the file's owner.
func (f *file) noteParentsOfRoot(ahead *model.PlannedState, dirs []string, isPlan bool) []string {
	home := f.findOwnersHome(ahead)
	if home == "" {
		return nil
	}
	realHome := f.w.Disk.Real(home)
	first := slices.IndexFunc(dirs, func(dir string) bool {
		return disk.IsWithin(dir, home) || disk.IsWithin(f.w.Disk.Real(dir), realHome)
	})
	if first < 0 {
		return nil
	}
	advice := "declare each directory with its owner" // same_parents does not change a directory that an apply has created
	if isPlan {
		advice = "set same_parents: true on this resource, or " + advice
	}
	return []string{fmt.Sprintf("parents: true gives %s to root, so %s cannot write there; %s", model.ListPaths(dirs[first:]), f.owner, advice)}
}

// findOwnersHome returns the home of the file's owner, or "" if the owner is root or runs settle. It also returns "" for
// a home that belongs to another user, such as /var/www or an sftp chroot, where directories of root are usual.
func (f *file) findOwnersHome(ahead *model.PlannedState) string {
	if f.owner == "" {
		return ""
	}
	outcome, _ := ahead.Peek(model.UserObject(f.owner))
	home := outcome.Values["home"]
	login, err := accounts.FindLogin(f.owner)
	if err != nil { // an earlier resource may create the user
		return home
	}
	if login.UID == 0 || int(login.UID) == os.Geteuid() {
		return ""
	}
	home = filepath.Clean(cmp.Or(home, login.Home))
	if have, err := f.w.Disk.Look(f.w.Disk.Real(home)); err != nil || have.Kind != disk.Missing && have.UID != login.UID {
		return ""
	}
	return home
}

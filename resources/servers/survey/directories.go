package survey

import (
	"context"
	"fmt"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/disk"
	"github.com/settle-cm/settle/resources/servers/passwd"
)

// isForType reports whether dir is a Python virtualenv or a git checkout, which have their own resource types. Checkouts in
// /etc do not count: they are version-controlled configuration.
func isForType(dir string) bool {
	return exists(dir+"/pyvenv.cfg") || exists(dir+"/.git") && !disk.IsWithin(dir, "/etc")
}

func (s *survey) visitDirectory(ctx context.Context, f *file) {
	if !isForType(f.path) {
		s.walkDirectory(ctx, f)
		return
	}
	if s.ask.Dir != f.path && disk.IsWithin(s.ask.Dir, f.path) { // the checkout contains the project
		s.setAside(f.path, model.AsideDeclared)
		return
	}
	s.trees = append(s.trees, f.path)
	for _, e := range s.list(f.path) {
		inner := path.Join(f.path, e.Name())
		if e.IsDir() && exists(inner+"/pyvenv.cfg") {
			s.visit(ctx, inner)
		}
	}
}

func (s *survey) walkDirectory(ctx context.Context, f *file) {
	reason := s.explainData(f)
	if reason != "" {
		s.addDataDirectory(f, reason)
		return
	}
	countOthers := func() int { return len(s.SetAside[model.AsideImage]) + len(s.SetAside[model.AsideDpkg]) }
	isReadable := func(below *finding) bool { return below.file.content != nil && below.file.Mode&0o004 != 0 }
	first, trees, others := len(s.all), len(s.trees), countOthers()
	s.walkEntries(ctx, f.path)
	hasFindings := len(s.all) > first || len(s.trees) > trees
	switch {
	case s.isImplied(f):
	case s.isNewDirectory(f) && countOthers() == others:
		if !f.hasUsualRights() || !hasFindings {
			s.addFile(f, model.FoundNew, "new directory").isUnlisted = hasFindings
		}
	case s.hasNewRights(f):
		s.addFile(f, model.FoundChanged, "its owner or mode was changed")
	case f.Mode&0o001 == 0 && slices.ContainsFunc(s.all[first:], isReadable): // keep the mode: it protects a world-readable file inside
		s.addFile(f, model.FoundChanged, "").isUnlisted = true
	}
}

// isImplied reports whether the directory needs no resource of its own, because something else, such as a user resource,
// creates it.
func (s *survey) isImplied(f *file) bool {
	if certbotDirs().MatchString(f.path) && f.hasUsualRights() {
		return true
	}
	u := s.accounts.UserOf(f.UID)
	isHome := u != nil && (u.Home == f.path && !isWalked(f.path) || u.Home+"/.ssh" == f.path && exists(f.path+"/authorized_keys"))
	return isHome || f.path == "/root/.ssh" || path.Dir(f.path) == unitDir
}

func (s *survey) isNewDirectory(f *file) bool {
	return s.db.Holders(f.path) == nil && !slices.Contains(standardDirs, f.path) && s.isByHand(f.path, f.Made()) && f.Modified.After(s.Since)
}

func (f *file) hasUsualRights() bool {
	return f.UID == 0 && f.GID == 0 && (f.Mode == 0o755 || f.Mode == 0o644)
}

// hasNewRights reports whether a directory's owner or mode was changed by hand. This is a heuristic, because adding an
// entry overwrites the ctime that a chown leaves.
func (s *survey) hasNewRights(f *file) bool {
	if f.hasUsualRights() || !s.isByHand(f.path, f.Changed) {
		return false
	}
	const moment = time.Second / 10
	isCopiedUp := func(entry string) bool { return f.Changed.Sub(dates(entry).Born).Abs() < moment } // an overlayfs copy-up also touches the directory
	isLast := f.Changed.Sub(f.Written()) > moment && !slices.ContainsFunc(glob(f.path+"/*"), isCopiedUp)
	return isLast || disk.IsWithin(f.path, "/var/www") || s.isNewAccount(model.UserObject(f.owner())) || s.isNewAccount(model.GroupObject(f.group()))
}

// addDataDirectory reports a directory as data, and captures it without its content.
func (s *survey) addDataDirectory(f *file, reason string) {
	if !s.isByHand(f.path, f.Changed) {
		s.setAside(f.path, s.dateRule(f))
		return
	}
	if countEntries(f.path, 1) > 0 {
		s.addData(f.path, reason)
	}
	if s.isNewDirectory(f) && !s.isImplied(f) && !disk.IsWithin(f.path, "/etc") && path.Base(f.path) != ".git" {
		s.addFile(f, model.FoundNew, "new directory, without its content").isData = true
	}
}

// explainData returns why a directory seems to contain data rather than configuration, or "".
func (s *survey) explainData(f *file) string {
	limit := maxTreeFiles
	switch {
	case s.db.Holders(f.path) != nil && f.path != "/var/www/html":
		return ""
	case s.isNamed(f.path):
		limit = maxEntries
	case s.isGitHome(f.path):
		return gitHomeReason
	case path.Base(f.path) == ".git":
		return "a program writes it"
	case disk.IsWithin(f.path, "/etc"):
		limit = maxEntries
	case dataDir().MatchString(path.Base(f.path)):
		return "its name suggests data"
	case exists(f.path+"/config") && exists(f.path+"/data") && f.Mode == 0o700:
		return "it looks like a store of backups"
	case isShared(f):
		return "a service or a group writes it"
	}
	if countEntries(f.path, limit) > limit {
		return fmt.Sprintf("it has more than %d entries", limit)
	}
	return ""
}

// isShared reports whether a directory is meant for others to write to, such as a file share or an application's
// service-owned subdirectory.
func isShared(f *file) bool {
	if glob(f.path+"/index.php", f.path+"/index.htm*") != nil && strings.Contains(f.path, "/www/") {
		return false
	}
	if f.Mode&0o002 != 0 || f.Mode&0o020 != 0 && f.owner() != f.group() && !disk.IsWithin(f.path, "/var/www") {
		return true
	}
	dir := path.Dir(f.path)
	return f.UID != 0 && passwd.IsSystemUID(f.UID) && dates(dir).UID != f.UID && !slices.Contains(roots, dir) && dir != "/var/www/html" && dir != "/srv/www"
}

// countEntries counts the entries in a tree, stopping once past limit. It does not descend into directories that are never
// captured.
func countEntries(dir string, limit int) int {
	entries, _ := readDir(dir, limit) // the directory traversal reports the error
	count := len(entries)
	for _, e := range entries {
		inner := path.Join(dir, e.Name())
		if count <= limit && e.IsDir() && e.Name() != ".git" && !dataDir().MatchString(e.Name()) && !isForType(inner) {
			count += countEntries(inner, limit-count)
		}
	}
	return count
}

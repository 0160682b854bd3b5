package survey

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/disk"
	"github.com/settle-cm/settle/providers/files"
	"github.com/settle-cm/settle/resources/internal/passwd"
)

const (
	maxFileBytes  = 1 << 20
	maxNamedBytes = 8 << 20 // of a file that a reference names; one message over ssh holds it
	maxTreeFiles  = 200     // of an application; a larger one is deployed in another way
	maxEntries    = 5000    // of one directory, and of a tree in /etc or one that a reference names
)

// file is an entry of the machine.
type file struct {
	files.Dated
	path, target string
	content      []byte   // nil when only its owner and mode count
	named        []string // the paths that it names
}

// resolve returns a path without the links above its last name.
func resolve(name string) string {
	dir, err := filepath.EvalSymlinks(path.Dir(name))
	if err != nil {
		return name
	}
	return path.Join(dir, path.Base(name))
}

func isText(text string) bool {
	return utf8.ValidString(text) && !strings.ContainsFunc(text, func(r rune) bool { return r != '\t' && unicode.IsControl(r) })
}

func (s *survey) findFiles(ctx context.Context) {
	for _, root := range roots {
		target, err := filepath.EvalSymlinks(root) // /var/www may lead to another disk
		if err == nil {
			s.walkEntries(ctx, target)
		}
	}
	for _, u := range s.accounts.Users() {
		if u.UID != 0 && passwd.IsSystemUID(u.UID) || u.Home == "/" {
			continue
		}
		for _, e := range s.list(u.Home) {
			if !e.IsDir() && (e.Name()[0] == '.' || path.Ext(e.Name()) == ".sh") {
				s.visit(ctx, resolve(path.Join(u.Home, e.Name())))
			}
		}
		for _, name := range homeDirs {
			s.visit(ctx, resolve(path.Join(u.Home, name)))
		}
	}
}

// readDir returns at most limit+1 entries, so a huge directory costs no more than a large one.
func readDir(dir string, limit int) ([]fs.DirEntry, error) {
	f, err := os.Open(dir + "/.") // a pipe in its place must not block
	if err != nil {
		return nil, err
	}
	defer f.Close()
	entries, err := f.ReadDir(limit + 1)
	if errors.Is(err, io.EOF) {
		return nil, nil
	}
	return entries, err
}

func (s *survey) list(dir string) []fs.DirEntry {
	entries, err := readDir(dir, maxEntries)
	switch {
	case len(entries) > maxEntries:
		s.addGap(dir, fmt.Sprintf("it has more than %d entries, which are not looked at", maxEntries))
		return nil
	case err != nil && !errors.Is(err, fs.ErrNotExist):
		s.addUnread(dir, err)
	}
	slices.SortFunc(entries, func(a, b fs.DirEntry) int { return strings.Compare(a.Name(), b.Name()) })
	return entries
}

func (s *survey) walkEntries(ctx context.Context, dir string) {
	s.visited[dir] = true
	for _, e := range s.list(dir) {
		s.visit(ctx, path.Join(dir, e.Name()))
	}
}

// look returns an entry that a manifest can name, or nil.
func (s *survey) look(name string) *file {
	d, err := files.ReadDates(name)
	f := &file{Dated: d, path: name}
	if d.Kind == disk.Link {
		f.target, err = os.Readlink(name)
	}
	switch {
	case errors.Is(err, fs.ErrNotExist):
	case err != nil:
		s.addUnread(name, err)
	case !isText(name + f.target):
		s.addGap(strings.Trim(strconv.Quote(name), `"`), "its name or target is not UTF-8, or has a control character, so no manifest can name it")
	default:
		return f
	}
	return nil
}

// visit judges an entry, and all that is below it.
func (s *survey) visit(ctx context.Context, name string) {
	if s.visited[name] || ctx.Err() != nil {
		return
	}
	s.visited[name] = true
	f := s.look(name)
	if f == nil {
		return
	}
	rule := s.judgeName(f)
	switch {
	case rule != "":
	case f.Kind == disk.Directory:
		s.visitDirectory(ctx, f)
	default:
		rule = s.judgeFile(f)
	}
	if rule != "" {
		s.setAside(name, rule)
	}
}

// judgeName returns the rule that needs only the path, or "".
func (s *survey) judgeName(f *file) model.SurveyRule {
	switch {
	case s.cover.isOwn(f.path):
		return model.AsideDeclared
	case ofOtherType().MatchString(f.path), strings.HasPrefix(f.target, "/etc/alternatives/"), isUnitSwitch(f):
		return model.AsideType
	case f.Kind == disk.Special, derived().MatchString(f.path), derivedName().MatchString(path.Base(f.path)),
		f.Kind == disk.Link && path.Dir(f.path) == "/etc/ssl/certs":
		return model.AsideDerived
	}
	return ""
}

// isForType reports whether a directory is a checkout or a virtual environment. Configuration is often kept in git, too.
func isForType(dir string) bool {
	return exists(dir+"/pyvenv.cfg") || exists(dir+"/.git") && !disk.IsWithin(dir, "/etc")
}

func (s *survey) visitDirectory(ctx context.Context, f *file) {
	if !isForType(f.path) {
		s.walkDirectory(ctx, f)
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
	found, others := len(s.all)+len(s.trees), countOthers()
	s.walkEntries(ctx, f.path)
	hasFindings := len(s.all)+len(s.trees) > found
	switch {
	case s.isImplied(f):
	case s.isNewDirectory(f) && countOthers() == others:
		if !f.hasUsualRights() || !hasFindings {
			s.addFile(f, model.FoundNew, "new directory").isUnlisted = hasFindings
		}
	case s.hasNewRights(f):
		s.addFile(f, model.FoundChanged, "its owner or mode was changed")
	}
}

// isImplied reports whether another resource makes a directory as it is.
func (s *survey) isImplied(f *file) bool {
	u := s.accounts.UserOf(f.UID)
	isHome := u != nil && (u.Home == f.path && !disk.IsWithin(f.path, "/srv") && !disk.IsWithin(f.path, "/opt") && !disk.IsWithin(f.path, "/var/www") || u.Home+"/.ssh" == f.path && exists(f.path+"/authorized_keys"))
	return isHome || f.path == "/root/.ssh" || path.Dir(f.path) == unitDir
}

func (s *survey) isNewDirectory(f *file) bool {
	return s.db.Holders(f.path) == nil && s.isByHand(f.path, f.Made()) && f.Modified.After(s.Since)
}

func (f *file) hasUsualRights() bool {
	return f.UID == 0 && f.GID == 0 && (f.Mode == 0o755 || f.Mode == 0o644)
}

// hasNewRights reports whether the owner or the mode of a directory is the admin's. Each new entry hides the time of a chown.
func (s *survey) hasNewRights(f *file) bool {
	if f.hasUsualRights() || !s.isByHand(f.path, f.Changed) {
		return false
	}
	const moment = time.Second / 10
	isCopiedUp := func(entry string) bool { return f.Changed.Sub(dates(entry).Born).Abs() < moment } // an overlay then touches the directory
	isLast := f.Changed.Sub(f.Written()) > moment && !slices.ContainsFunc(glob(f.path+"/*"), isCopiedUp)
	return isLast || disk.IsWithin(f.path, "/var/www") || s.isNewAccount(model.UserObject(f.owner())) || s.isNewAccount(model.GroupObject(f.group()))
}

// addDataDirectory declares a directory without what is in it.
func (s *survey) addDataDirectory(f *file, reason string) {
	if !s.isByHand(f.path, f.Changed) {
		s.setAside(f.path, s.dateRule(f))
		return
	}
	if countEntries(f.path, 1) > 0 {
		s.addData(f.path, reason)
	}
	if s.isNewDirectory(f) && !s.isImplied(f) && !disk.IsWithin(f.path, "/etc") && path.Base(f.path) != ".git" {
		s.addFile(f, model.FoundNew, "new directory, without its content")
	}
}

// explainData returns why a directory holds data, or "".
func (s *survey) explainData(f *file) string {
	limit := maxTreeFiles
	switch {
	case s.db.Holders(f.path) != nil && f.path != "/var/www/html":
		return ""
	case s.isNamed(f.path):
		limit = maxEntries
	case renewed().MatchString(f.path), path.Base(f.path) == ".git":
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

// isShared reports whether a directory is made for others to write: a share, or the one part of an application that its service owns.
func isShared(f *file) bool {
	if f.Mode&0o002 != 0 || f.Mode&0o020 != 0 && f.UID != f.GID && !disk.IsWithin(f.path, "/var/www") {
		return true
	}
	dir := path.Dir(f.path)
	return f.UID != 0 && passwd.IsSystemUID(f.UID) && dates(dir).UID != f.UID && !slices.Contains(roots, dir) && dir != "/var/www/html" && dir != "/srv/www"
}

// countEntries counts a tree until it exceeds a limit, without the directories that are not copied anyway.
func countEntries(dir string, limit int) int {
	entries, _ := readDir(dir, limit) // the walk reports the error
	count := len(entries)
	for _, e := range entries {
		inner := path.Join(dir, e.Name())
		if count <= limit && e.IsDir() && e.Name() != ".git" && !dataDir().MatchString(e.Name()) && !isForType(inner) {
			count += countEntries(inner, limit-count)
		}
	}
	return count
}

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
	"unicode"
	"unicode/utf8"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/disk"
	"github.com/settle-cm/settle/providers/files"
)

const (
	maxFileBytes  = 1 << 20
	maxNamedBytes = 8 << 20 // for a file named on the command line; fits in one ssh protocol message
	maxTreeFiles  = 200     // per application tree; larger applications are deployed by other means
	maxEntries    = 5000    // per directory, and per tree that is in /etc or named on the command line
)

// file is a file, directory or symlink on the host.
type file struct {
	files.Dated
	path, target string
	content      []byte   // nil if only the owner and mode are captured
	named        []string // paths that the file mentions
}

// resolve resolves the symlinks in a path, except in its last element.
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
		target, err := filepath.EvalSymlinks(root) // /var/www may be a symlink to another disk
		if err == nil {
			s.walkEntries(ctx, target)
		}
	}
	for _, home := range s.listHomes() {
		if s.isGitHome(home) {
			s.addData(home, gitHomeReason)
			continue
		}
		for _, e := range s.list(home) {
			if !e.IsDir() && (e.Name()[0] == '.' || path.Ext(e.Name()) == ".sh") {
				s.visit(ctx, path.Join(home, e.Name()))
			}
		}
		for _, pattern := range inHomes {
			for _, name := range glob(path.Join(home, pattern)) {
				s.visit(ctx, resolve(name))
			}
		}
	}
}

func (s *survey) listHomes() (homes []string) {
	for _, u := range s.accounts.Users() {
		home, err := filepath.EvalSymlinks(u.Home)
		if err == nil && hasPersonalHome(u) && !slices.Contains(homes, home) {
			homes = append(homes, home)
		}
	}
	return homes
}

// isWalked reports whether a path is inside a recursively scanned directory.
func isWalked(name string) bool {
	return slices.ContainsFunc(roots, func(root string) bool { return disk.IsWithin(name, root) })
}

// nameUnvisited reports the new, unscanned directories directly below /, /usr/local and the homes.
func (s *survey) nameUnvisited() {
	for _, dir := range append([]string{"/", "/usr/local"}, s.listHomes()...) {
		for _, name := range glob(path.Join(dir, "[^.]*")) {
			f := &file{Dated: dates(name), path: name}
			isKnown := s.visited[name] || s.cover.isOwn(name) || notFollowed().MatchString(name)
			if f.Kind == disk.Directory && !isKnown && !s.Since.IsZero() && s.isNewDirectory(f) && countEntries(name, 1) > 0 {
				s.addData(name, "settle capture does not scan this directory")
			}
		}
	}
}

// readDir returns at most limit+1 entries, to bound the cost of huge directories.
func readDir(dir string, limit int) ([]fs.DirEntry, error) {
	f, err := os.Open(dir + "/.") // "/." makes opening a FIFO fail instead of block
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

// look returns a path's metadata, or nil if the path is missing, unreadable or cannot be written in a manifest.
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

// visit classifies a path and everything below it.
func (s *survey) visit(ctx context.Context, name string) {
	if s.visited[name] || ctx.Err() != nil {
		return
	}
	s.visited[name] = true
	f := s.look(name)
	if f == nil || s.leaveToCertbot(f) {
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

// judgeName returns the rule that filters out f without reading its content, or "".
func (s *survey) judgeName(f *file) model.SurveyRule {
	switch {
	case s.cover.isOwn(f.path):
		if f.path == s.ask.Dir && s.ask.Manifest == nil {
			s.addGap(f.path, "it is the directory of the project")
		}
		return model.AsideDeclared
	case ofOtherType().MatchString(f.path), strings.HasPrefix(f.target, "/etc/alternatives/"), isUnitSwitch(f):
		return model.AsideType
	case f.Kind == disk.Special, derived().MatchString(f.path), derivedName().MatchString(path.Base(f.path)),
		f.Kind == disk.Link && path.Dir(f.path) == "/etc/ssl/certs":
		return model.AsideDerived
	}
	return ""
}

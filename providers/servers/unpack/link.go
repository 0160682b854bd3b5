package unpack

import (
	"errors"
	"fmt"
	"io/fs"
	"path"
	"strings"
)

// pendingLink is a link whose target can only be judged when the whole archive is
// unpacked.
type pendingLink struct{ name, dir, target string }

// addSymlink makes a link that stays within the archive. A ".." at its beginning
// leaves real directories, so counting them is enough. A later ".." may leave
// another link, which could lead out: such links are judged at the end.
func (t *tree) addSymlink(e entry, name, base string) error {
	if e.target == "" || path.IsAbs(e.target) && !t.isInDestination(e.target) || len(e.target) > maxName {
		return t.refuseLink(e.name, e.target)
	}
	dir := path.Dir(name)
	inner := false // whether a name stands before a ".."
	named := false
	for part := range strings.SplitSeq(e.target, "/") {
		switch {
		case part == "..":
			inner = inner || named
		case part != "." && part != "":
			named = true
		}
	}
	if clean := path.Join(dir, e.target); clean == ".." || strings.HasPrefix(clean, "../") {
		return t.refuseLink(e.name, e.target)
	}
	if inner {
		t.links = append(t.links, pendingLink{e.name, dir, e.target})
	}
	err := t.open.Symlink(e.target, base)
	if errors.Is(err, fs.ErrExist) { // the last of two entries of one name wins
		if err = t.open.Remove(base); err == nil {
			err = t.open.Symlink(e.target, base)
		}
	}
	return plain(err)
}

// isInDestination reports whether an absolute target is one that a relative link could have too.
func (t *tree) isInDestination(target string) bool {
	below := strings.TrimSuffix(t.Destination, "/") + "/"
	return t.Destination != "" && strings.HasPrefix(target+"/", below) && !strings.Contains(target+"/", "/../")
}

func (t *tree) refuseLink(name, target string) error {
	return t.refuse(name, fmt.Sprintf("the link to %q may lead out of the directory", target))
}

// checkLinks walks the targets of the pending links. Every ".." has to leave a directory of
// the archive, because a link in its place could lead anywhere.
func (t *tree) checkLinks() error {
	for _, l := range t.links {
		at := l.dir
		for part := range strings.SplitSeq(l.target, "/") {
			_, isDir := t.dirs[at]
			if part == ".." && (!isDir || at == ".") {
				return t.refuseLink(l.name, l.target)
			}
			at = path.Join(at, part)
		}
	}
	return nil
}

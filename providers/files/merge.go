//go:build linux || darwin

package files

import (
	"cmp"
	"context"
	"errors"
	"os"
	"path/filepath"
	"slices"

	"github.com/settle-cm/settle/model/disk"
	"golang.org/x/sys/unix"
)

// merging moves the entries of a staged tree over those of a directory.
type merging struct {
	ctx   context.Context
	purge bool
	began bool
	root  string  // the directory, without links
	owner *uint32 // declared
}

// merge moves every entry of the tree into the directory, files by rename. It
// first looks whether all of them can take their place. A directory that exists keeps
// its owner and mode: it may be /usr/local. With purge, the directory ends as the tree is.
func (s *Staging) merge(ctx context.Context, purge bool) (began bool, err error) {
	from, err := openDirectoryAt(s.made.hold, stagedTree)
	if err != nil {
		return false, fail("open", s.p.join(s.temp), err)
	}
	defer from.Close()
	target := s.base
	if target == "" {
		target = "."
	}
	to, err := openDirectoryAt(s.p.fd, target)
	if err != nil {
		return false, fail("open", s.p.join(s.base), err)
	}
	defer to.Close()
	below := &parent{fd: int(to.Fd()), path: s.p.join(s.base)}
	m := &merging{ctx: ctx, purge: purge, root: filepath.Join(cmp.Or(s.p.real, s.p.path), s.base), owner: s.owner}
	if !purge {
		if err := m.check(from, below); err != nil {
			return false, err
		}
	}
	if err := m.move(from, below); err != nil {
		return m.began, err
	}
	// the names have to be on the disk before the journal says that they are
	return m.began, fail("sync", below.path, SyncFilesystem(below.fd))
}

// check looks for an entry that cannot take its place. A directory never takes
// the place of a file without a word, nor the other way round. No message advises purge:
// the directory may be shared with other programs.
func (m *merging) check(from *os.File, to *parent) error {
	return m.each(from, to, func(e pair) (enter bool, err error) {
		switch is := e.is; {
		case is == disk.Missing:
		case e.IsDir() && (is == disk.Directory || is == disk.Link):
			return true, nil
		case e.IsDir():
			err = errors.New("it is " + is.String() + ", and a directory in the archive: move it away, or unpack into another directory")
		case is == disk.Directory:
			err = errors.New("it is a directory, and a file in the archive: move it away, or unpack into another directory")
		case is == disk.Special:
			err = errors.New("it is " + is.String() + ", which is never replaced")
		}
		return false, fail("replace", to.join(e.Name()), err)
	}, m.check)
}

// move moves the entries. A directory that is missing moves with all its contents.
func (m *merging) move(from *os.File, to *parent) error {
	if m.purge && isMount(to.fd, ".") { // removeAll sees only the mounts below it
		return fail("replace", to.path, mountedError(to.path))
	}
	var names []string
	if m.purge { // read before they move away
		var err error
		if names, err = from.Readdirnames(-1); err != nil {
			return err
		}
	}
	err := m.each(from, to, func(e pair) (enter bool, err error) {
		isDir := e.is == disk.Directory
		if e.IsDir() && (isDir || e.is == disk.Link && !m.purge) {
			return true, nil
		}
		if m.purge && e.is != disk.Missing && (e.IsDir() || isDir) { // one of them cannot be renamed over the other
			m.began = true
			if err := to.removeAll(e.Name()); err != nil {
				return false, fail("remove", to.join(e.Name()), err)
			}
		}
		return false, m.rename(from, e.Name(), to)
	}, m.move)
	if err != nil || !m.purge {
		return err
	}
	return m.removeOthers(from, names, to)
}

// removeOthers removes the entries that have none of the names, and gives the directory
// the owner and mode of the staged one.
func (m *merging) removeOthers(from *os.File, names []string, to *parent) error {
	dir, err := openDirectoryAt(to.fd, ".")
	if err != nil {
		return fail("open", to.path, err)
	}
	defer dir.Close()
	found, err := dir.Readdirnames(-1)
	if err != nil {
		return err
	}
	slices.Sort(names)
	for _, name := range found {
		if _, isNew := slices.BinarySearch(names, name); isNew {
			continue
		}
		m.began = true
		if err := to.removeAll(name); err != nil {
			return fail("remove", to.join(name), err)
		}
	}
	var st unix.Stat_t
	if err := unix.Fstat(int(from.Fd()), &st); err != nil {
		return err
	}
	self, err := openEntry(to.fd, ".")
	if err != nil {
		return err
	}
	defer self.close()
	mode := uint32(st.Mode) & permissions
	return fail("change", to.path, to.set(self, ".", &mode, &st.Uid, &st.Gid))
}

func (m *merging) rename(from *os.File, name string, to *parent) error {
	if err := unix.Renameat(int(from.Fd()), name, to.fd, name); err != nil {
		return fail("replace", to.join(name), err)
	}
	m.began = true
	return nil
}

// pair is an entry of the staged tree, with the kind of its counterpart in the destination.
type pair struct {
	os.DirEntry
	is disk.Kind
}

// pairs returns the entries of a staged directory. Those without a counterpart come first: a
// link among the others may lead back to this directory, and take a name.
func (m *merging) pairs(from *os.File, to *parent) ([]pair, error) {
	if m.ctx.Err() != nil {
		return nil, context.Cause(m.ctx)
	}
	if _, err := from.Seek(0, 0); err != nil {
		return nil, err
	}
	entries, err := from.ReadDir(-1)
	if err != nil {
		return nil, err
	}
	var missing, found []pair
	for _, e := range entries {
		switch st, err := to.stat(e.Name()); {
		case errors.Is(err, unix.ENOENT):
			missing = append(missing, pair{e, disk.Missing})
		case err != nil:
			return nil, fail("look at", to.join(e.Name()), err)
		default:
			found = append(found, pair{e, kind(&st)})
		}
	}
	return append(missing, found...), nil
}

// each calls fn for every entry of a staged directory, and down for those that fn enters.
func (m *merging) each(from *os.File, to *parent, fn func(pair) (bool, error), down func(*os.File, *parent) error) error {
	pairs, err := m.pairs(from, to)
	if err != nil {
		return err
	}
	for _, e := range pairs {
		enter, err := fn(e)
		if err == nil && enter {
			err = m.enter(from, to, e, down)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// open opens a directory, or the one that a link leads to, as /usr/local/man does to share/man. The
// link has to stay within the destination, and to be one that is followed on the way to a file.
func (m *merging) open(to *parent, e pair) (*os.File, error) {
	path := to.join(e.Name())
	if e.is != disk.Link {
		dir, err := openDirectoryAt(to.fd, e.Name())
		return dir, fail("open", path, err)
	}
	const advice = ", and a directory in the archive: move it away, or unpack into another directory"
	w, _, err := openParent(filepath.Join(path, stagedTree)) // any name below it
	if errors.Is(err, unix.ENOENT) || errors.Is(err, unix.ENOTDIR) {
		err = fail("replace", path, errors.New("it is a link that leads to no directory"+advice))
	}
	if err != nil {
		return nil, err
	}
	defer w.close()
	if !disk.IsWithin(cmp.Or(w.real, w.path), m.root) {
		return nil, fail("replace", path, errors.New("it is a link that leads out of "+m.root+advice))
	}
	if err := disk.CheckLinkOwner(path, w.linkOwner, m.owner); err != nil {
		return nil, err
	}
	dir, err := openDirectoryAt(w.fd, ".")
	return dir, fail("open", path, err)
}

func (m *merging) enter(from *os.File, to *parent, e pair, down func(*os.File, *parent) error) error {
	name := e.Name()
	inner, err := openDirectoryAt(int(from.Fd()), name)
	if err != nil {
		return fail("open", filepath.Join(from.Name(), name), err)
	}
	defer inner.Close()
	target, err := m.open(to, e)
	if err != nil {
		return err
	}
	defer target.Close()
	return down(inner, &parent{fd: int(target.Fd()), path: to.join(name)})
}

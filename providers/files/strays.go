//go:build linux || darwin

package files

import (
	"context"
	"errors"

	"golang.org/x/sys/unix"

	"github.com/settle-cm/settle/model/disk"
)

// FindStrays calls s.Visit for each entry below a directory whose owner, group or mode does not match s. Entries that
// disappear meanwhile are ignored, because the tree may be in use.
func FindStrays(ctx context.Context, path string, s disk.StraySearch) error {
	p, base, err := openParent(path)
	if err != nil {
		return err
	}
	defer p.close()
	return p.findStrays(ctx, base, &s, true)
}

func (p *parent) findStrays(ctx context.Context, name string, s *disk.StraySearch, isTop bool) error {
	dir, err := openDirectoryAt(p.fd, name)
	if errors.Is(err, unix.ENOENT) {
		return nil
	}
	if err != nil {
		return fail("list", p.join(name), err)
	}
	defer dir.Close()
	below := &parent{fd: int(dir.Fd()), path: p.join(name)}
	if !isTop && isMount(below.fd, ".") { // test the open descriptor, which a later mount cannot replace
		return nil
	}
	names, err := dir.Readdirnames(-1)
	err = fail("list", below.path, err)
	for i := 0; err == nil && i < len(names); i++ {
		if err = context.Cause(ctx); err == nil {
			err = below.judge(ctx, names[i], s)
		}
	}
	return err
}

func (p *parent) judge(ctx context.Context, name string, s *disk.StraySearch) error {
	st, err := p.stat(name)
	if errors.Is(err, unix.ENOENT) {
		return nil
	}
	if err != nil {
		return fail("look at", p.join(name), err)
	}
	isDirectory, isStray := kind(&st) == disk.Directory, !disk.State{UID: st.Uid, GID: st.Gid}.IsOwnedBy(s.UID, s.GID) || findNewMode(&st, s) != nil
	if !isDirectory && !isStray || isMount(p.fd, name) || isDirectory && s.Skips(p.join(name)) {
		return nil
	}
	if isStray {
		found := disk.Stray{Path: p.join(name), Kind: kind(&st), Mode: uint32(st.Mode) & permissions, Names: int(st.Nlink), Inode: st.Ino} //nolint:unconvert // the fields are narrower on macOS
		found.Give = func() error { return p.give(name, found, s) }
		err = s.Visit(found)
	}
	if err == nil && isDirectory {
		err = p.findStrays(ctx, name, s, false)
	}
	return err
}

// findNewMode returns the mode that an entry should get, or nil if it needs no change.
func findNewMode(st *unix.Stat_t, s *disk.StraySearch) *uint32 {
	if s.Mode == nil || kind(st) != disk.Regular && kind(st) != disk.Directory {
		return nil
	}
	have := uint32(st.Mode) & permissions //nolint:unconvert // the field is narrower on macOS
	if want := s.Mode(have, kind(st)); want != have {
		return new(want)
	}
	return nil
}

// give sets the owner, group and mode of found. It fails if another inode now has that name.
func (p *parent) give(name string, found disk.Stray, s *disk.StraySearch) error {
	i, err := openEntry(p.fd, name)
	if errors.Is(err, unix.ENOENT) {
		return nil
	}
	if err != nil {
		return fail("look at", found.Path, err)
	}
	defer i.close()
	if i.stat.Ino != found.Inode {
		return fail("change", found.Path, disk.ErrChangedMeanwhile)
	}
	if err := p.set(i, name, findNewMode(&i.stat, s), s.UID, s.GID); err != nil {
		return p.describe("change", name, err)
	}
	return nil
}

package unpack

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path"
	"strconv"
	"strings"
	"syscall"
	"time"

	"github.com/settle-cm/settle/model"
)

type kind int

const (
	regular kind = iota
	directory
	symlink
	hardlink
)

// entry is one entry of an archive, whatever its format.
type entry struct {
	name     string // as in the archive
	kind     kind
	mode     fs.FileMode
	size     int64
	modified time.Time
	target   string    // of a link
	content  io.Reader // of a regular file
	sparse   bool      // long runs of zeros take no space on the disk
}

// unknownSize is the size of a single compressed file, which only its end tells.
const unknownSize = -1

// Bounds of names. Every element costs a system call, so an archive of a few
// kilobytes could keep settle busy for hours.
const (
	maxName  = 4096 // bytes, as the system has it
	maxDepth = 256
	maxNames = 256 << 20 // bytes of the names of all entries, which are kept
)

// tree writes entries below a root that was empty. So it knows every directory:
// a name that leads through anything else is refused. The root itself already keeps
// every write inside; these rules also keep out links that other programs would follow
// later, and give errors that name the entry.
type tree struct {
	Options
	ctx     context.Context
	root    *os.Root
	dirs    map[string]fs.FileMode // directories that were made, with their final modes
	names   int                    // bytes of their names, and of listed
	listed  []string               // names of the entries
	links   []pendingLink
	dir     string   // the directory that is open
	open    *os.Root // the same; root itself for "."
	seen    int      // entries of the archive, with those that strip drops
	entries int
	bytes   int64
	dropped []string // names that lost setuid, setgid or sticky
	lost    int      // how many there are
	block   []byte
}

func newTree(ctx context.Context, root *os.Root, o Options) *tree {
	return &tree{
		Options: o, ctx: ctx, root: root, dir: ".", open: root,
		dirs: map[string]fs.FileMode{".": 0o755}, block: make([]byte, blockSize),
	}
}

func (t *tree) close() {
	if t.open != t.root {
		_ = t.open.Close() // it was only read
	}
}

// refuse returns the error of an entry.
func (t *tree) refuse(name, why string) error {
	return fmt.Errorf("entry %s: %s: nothing was unpacked", show(name), why)
}

// show returns a name for messages: on one line, without control characters, and
// not longer than a message should be.
func show(name string) string {
	const longest = 200
	if len(name) > longest {
		name = strings.ToValidUTF8(name[:longest], "") + "…"
	}
	if quoted := strconv.Quote(name); quoted != `"`+name+`"` {
		return quoted
	}
	return name
}

// dirMode is given to directories that are named by their contents only.
const dirMode = 0o755

// add writes one entry. The rules for entries are here and in the functions that add
// calls, once for all formats.
func (t *tree) add(e entry) error {
	if t.seen++; t.seen > t.MaxEntries {
		return fmt.Errorf("it has more than %d entries: nothing was unpacked", t.MaxEntries)
	}
	if t.ctx.Err() != nil {
		return context.Cause(t.ctx)
	}
	name, err := t.strip(e.name)
	if err != nil || name == "" {
		return err
	}
	t.dropBits(&e, name)
	t.entries++
	if t.names += len(name); t.names > maxNames {
		return errors.New("it has too long names: nothing was unpacked")
	}
	if t.listed = append(t.listed, name); t.root == nil {
		return nil
	}
	if e.kind == directory {
		return t.addDirectory(e, name)
	}
	dir, base := path.Split(name)
	if err := t.enter(path.Clean("./"+dir), e.name); err != nil {
		return err
	}
	if _, isDir := t.dirs[name]; isDir {
		return t.refuse(e.name, "it is a directory before")
	}
	switch e.kind {
	case symlink:
		err = t.addSymlink(e, name, base)
	case hardlink:
		err = t.addHardlink(e, name, base)
	default:
		return t.addFile(e, base)
	}
	if err == nil {
		err = t.chown(base)
	}
	return err
}

// strip returns a name without its first elements, "" when it has no more. The
// name must stay within the archive. It is checked before anything is stripped or
// cleaned, so that no ".." vanishes unseen.
func (t *tree) strip(name string) (string, error) {
	if strings.HasPrefix(name, "/") && t.Destination == "" {
		return "", t.refuse(name, "its name is absolute")
	}
	name = strings.TrimLeft(name, "/")
	clean := path.Clean(name)
	for part := range strings.SplitSeq(name, "/") {
		switch {
		case part != "..":
		case clean == ".." || strings.HasPrefix(clean, "../"):
			return "", t.refuse(name, "its name leads out of the directory")
		default:
			return "", t.refuse(name, "its name has .. in it")
		}
	}
	switch {
	case strings.Contains(name, "\x00"):
		return "", t.refuse(name, "its name has a zero byte")
	case len(name) > maxName:
		return "", t.refuse(name, fmt.Sprintf("its name is longer than %d bytes", maxName))
	case strings.Count(name, "/") > maxDepth:
		return "", t.refuse(name, fmt.Sprintf("it is more than %d directories deep", maxDepth))
	}
	if t.Strip > 0 && strings.HasPrefix(name, "./") {
		clean = "./" + clean // tar counts the dot as an element
	}
	for range t.Strip {
		_, rest, ok := strings.Cut(clean, "/")
		if !ok {
			return "", nil
		}
		clean = rest
	}
	if clean == "." {
		return "", nil
	}
	return clean, nil
}

const special = fs.ModeSetuid | fs.ModeSetgid | fs.ModeSticky

// dropBits takes the bits from a mode that give rights to others. Root unpacks, so a
// setuid program of an archive would be one of root.
func (t *tree) dropBits(e *entry, name string) {
	if e.mode&special != 0 && (e.kind == regular || e.kind == directory) {
		const named = 3
		if t.lost++; len(t.dropped) < named {
			t.dropped = append(t.dropped, show(name))
		}
	}
	e.mode = e.mode.Perm() &^ 0o022
}

// warnings returns one warning for all entries that lost bits.
func (t *tree) warnings() []string {
	if t.lost == 0 {
		return nil
	}
	text := "setuid, setgid and sticky were dropped: " + strings.Join(t.dropped, ", ")
	if n := t.lost - len(t.dropped); n > 0 {
		text += fmt.Sprintf(" and %d more", n)
	}
	return []string{text}
}

// addDirectory makes a directory. Its own mode is set at the end, because files
// may have to be written into a directory that may not be written.
func (t *tree) addDirectory(e entry, name string) error {
	if err := t.makeDirectories(name, e.name); err != nil {
		return err
	}
	t.dirs[name] = e.mode | 0o700
	return nil
}

// makeDirectories makes a directory and those above it. The tree was empty, so a
// directory that exists and is not in dirs was laid by the archive as a link or a file,
// and everything below it could end up elsewhere.
func (t *tree) makeDirectories(dir, named string) error {
	if _, ok := t.dirs[dir]; ok {
		return nil
	}
	if err := t.makeDirectories(path.Dir(dir), named); err != nil {
		return err
	}
	err := t.root.Mkdir(dir, 0o700)
	if errors.Is(err, fs.ErrExist) {
		return t.refuse(named, show(dir)+" is a link or a file of the archive, and no directory")
	}
	if err != nil {
		return plain(err)
	}
	t.dirs[dir] = dirMode
	if t.names += len(dir); len(t.dirs) > t.MaxEntries || t.names > maxNames {
		return fmt.Errorf("it has more than %d directories, or too long names: nothing was unpacked", t.MaxEntries)
	}
	return nil
}

// enter opens the directory of the next entry. Entries of one directory follow
// each other in archives, so one open directory is enough. Without it the root would
// walk the whole path again for every system call.
func (t *tree) enter(dir, named string) error {
	if err := t.makeDirectories(dir, named); err != nil || dir == t.dir {
		return err
	}
	next := t.root
	if dir != "." {
		var err error
		if next, err = t.root.OpenRoot(dir); err != nil {
			return plain(err)
		}
	}
	t.close()
	t.dir, t.open = dir, next
	return nil
}

// addFile writes a regular file. The last of two entries of one name wins. The former
// one is removed and never opened: it may be a link.
func (t *tree) addFile(e entry, base string) error {
	if err := t.count(max(e.size, 0)); err != nil {
		return err
	}
	// O_NONBLOCK means nothing for a file. Without it, package os sets and clears it in four calls.
	const flags = os.O_WRONLY | os.O_CREATE | os.O_EXCL | syscall.O_NONBLOCK
	f, err := t.open.OpenFile(base, flags, 0o600)
	if errors.Is(err, fs.ErrExist) {
		if err = t.open.Remove(base); err == nil { // a hard link to it keeps its content
			f, err = t.open.OpenFile(base, flags, 0o600)
		}
	}
	if err != nil {
		return plain(err)
	}
	defer f.Close() // the sync of the file system reports failed writes
	if err := t.copy(f, e); err != nil {
		return err
	}
	if err := f.Chmod(e.mode); err != nil {
		return plain(err)
	}
	if t.UID != nil || t.GID != nil {
		if err := f.Chown(id(t.UID), id(t.GID)); err != nil {
			return plain(err)
		}
	}
	if e.modified.IsZero() || e.modified.Unix() <= 0 {
		return nil
	}
	return plain(t.open.Chtimes(base, e.modified, e.modified))
}

// count adds bytes of files, and checks their bound.
func (t *tree) count(n int64) error {
	if t.bytes += n; t.bytes > t.MaxBytes || t.bytes < 0 {
		return fmt.Errorf("it unpacks to more than %d bytes: nothing was unpacked", t.MaxBytes)
	}
	return nil
}

// copy copies the content of a file, and not a byte more than was announced: the bound
// on bytes is checked against the announced size, before anything is written.
func (t *tree) copy(f *os.File, e entry) error {
	most := e.size
	if e.size == unknownSize {
		most = t.MaxBytes
	}
	content := io.LimitReader(e.content, most+1)
	var n int64
	for {
		m, err := content.Read(t.block)
		if m > 0 {
			if err := write(f, t.block[:m], e.sparse); err != nil {
				return plain(err)
			}
			n += int64(m)
		}
		switch {
		case errors.Is(err, io.EOF) && e.size == unknownSize:
			return t.count(n)
		case errors.Is(err, io.EOF) && n == e.size && e.sparse:
			return plain(f.Truncate(n)) // the end may be a hole
		case errors.Is(err, io.EOF) && n == e.size:
			return nil
		case errors.Is(err, io.EOF), n > e.size && e.size != unknownSize:
			return t.refuse(e.name, "its size is not the one that the archive says")
		case err != nil:
			return describeDamage(err)
		case t.ctx.Err() != nil:
			return context.Cause(t.ctx)
		}
	}
}

// write writes a block of a file. In a sparse file zeros are skipped.
func write(f *os.File, block []byte, sparse bool) error {
	if sparse && len(bytes.Trim(block, "\x00")) == 0 {
		_, err := f.Seek(int64(len(block)), io.SeekCurrent)
		return err
	}
	_, err := f.Write(block)
	return err
}

// addHardlink links to a file of the archive that was unpacked before. A hard link to
// any other file would let the owner of the tree change that file.
func (t *tree) addHardlink(e entry, name, base string) error {
	target, err := t.strip(e.target)
	if err != nil || target == "" {
		return t.refuse(e.name, fmt.Sprintf("the hard link to %q leads out of the directory", e.target))
	}
	if _, ok := t.dirs[path.Dir(target)]; !ok {
		return t.refuse(e.name, fmt.Sprintf("the hard link to %q leads to no file before it", e.target))
	}
	info, err := t.root.Lstat(target)
	if err != nil || !info.Mode().IsRegular() {
		return t.refuse(e.name, fmt.Sprintf("the hard link to %q leads to no file before it", e.target))
	}
	if target == name {
		return nil // the file is there
	}
	err = t.root.Link(target, path.Join(t.dir, base))
	if errors.Is(err, fs.ErrExist) {
		if err = t.open.Remove(base); err == nil {
			err = t.root.Link(target, path.Join(t.dir, base))
		}
	}
	return plain(err)
}

// finish checks the links, and sets the modes and owners of the directories. An
// archive without any entry is an error: with purge it would empty the target.
func (t *tree) finish() error {
	switch {
	case t.seen == 0:
		return errors.New("it holds no entry: it may be no archive")
	case t.entries == 0:
		return fmt.Errorf("none of its %d entries is left after strip: %d: nothing was unpacked", t.seen, t.Strip)
	}
	if err := t.checkLinks(); err != nil || t.root == nil {
		return err
	}
	for dir, mode := range t.dirs {
		if err := t.root.Chmod(dir, mode); err != nil {
			return plain(err)
		}
		if t.UID != nil || t.GID != nil {
			if err := t.root.Lchown(dir, id(t.UID), id(t.GID)); err != nil {
				return plain(err)
			}
		}
	}
	return nil
}

// chown sets the owner of a link itself, where one is declared.
func (t *tree) chown(base string) error {
	if t.UID == nil && t.GID == nil {
		return nil
	}
	return plain(t.open.Lchown(base, id(t.UID), id(t.GID)))
}

// id returns an id as chown takes it.
func id(n *uint32) int {
	if n == nil {
		return -1
	}
	return int(*n)
}

// plain returns an error of the system without the name of the system call.
func plain(err error) error {
	var pathErr *fs.PathError
	if !errors.As(err, &pathErr) {
		return err
	}
	if errors.Is(err, fs.ErrPermission) {
		return model.NotPermitted(fmt.Errorf("write %s: %w", pathErr.Path, pathErr.Err))
	}
	return fmt.Errorf("write %s: %w", pathErr.Path, pathErr.Err)
}

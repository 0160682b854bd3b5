// Package bundle packs a directory into a reproducible tar.gz and unpacks one
// safely. A bundle is named by the SHA-256 of its packed bytes.
package bundle

import (
	"archive/tar"
	"compress/gzip"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/settle-cm/settle/model"
)

// ErrMissing is returned by a source that was reached and does not have a file.
var ErrMissing = errors.New("it is not there")

// Limits bound the contents of a bundle. They protect the machine that unpacks it.
type Limits struct {
	Packed   int64 // bytes of the tar.gz
	Unpacked int64 // bytes of all files together
	Entries  int   // files, directories and links together
	Modes    bool  // entries keep their permissions; without it they have at most 0644 or 0755
}

// DefaultLimits are the limits of every bundle that settle-fleet accepts.
var DefaultLimits = Limits{Packed: 64 << 20, Unpacked: 512 << 20, Entries: 20_000}

// Manifests are the names that the manifest at the top of a bundle may have,
// in the order in which they are looked for.
var Manifests = []string{"settle.yaml", "manifest.yaml"}

// Info describes a packed bundle.
type Info struct {
	Digest string // 64 hex digits: the SHA-256 of the packed bytes
	Size   int64  // packed bytes
}

// PackEntries writes entries below dir to w as a tar.gz; nil means all that List finds. The same files give
// the same bytes: names are sorted, times and owners are zero, modes are those of Limits.mode.
func PackEntries(dir string, entries []Entry, w io.Writer, limits Limits) (Info, error) {
	hash := sha256.New()
	out := &countingWriter{w: io.MultiWriter(w, hash), limit: limits.Packed}
	if err := pack(dir, entries, out, limits); err != nil {
		return Info{}, fmt.Errorf("pack %s: %w", dir, err)
	}
	return Info{hex.EncodeToString(hash.Sum(nil)), out.n}, nil
}

func pack(dir string, entries []Entry, w io.Writer, limits Limits) error {
	root, err := os.OpenRoot(dir)
	if err != nil {
		return model.WithoutPath(err)
	}
	defer root.Close()
	manifest, err := FindManifest(root)
	if err != nil {
		return err
	}
	if entries == nil {
		entries, err = List(root, limits)
	}
	if err != nil {
		return err
	}
	if !slices.ContainsFunc(entries, func(e Entry) bool { return e.Name == manifest }) {
		return fmt.Errorf("%s names %s: remove that pattern", IgnoreFile, manifest)
	}
	compressed, err := gzip.NewWriterLevel(w, gzip.BestCompression)
	if err != nil {
		return err
	}
	if err := WriteTar(root, entries, compressed, limits); err != nil {
		return err
	}
	return compressed.Close()
}

// WriteTar writes some entries of List to w as the archive of a bundle, without compression.
func WriteTar(root *os.Root, entries []Entry, w io.Writer, limits Limits) error {
	p := &packer{root: root, limits: limits, tar: tar.NewWriter(w)}
	for _, entry := range entries {
		if err := p.add(entry); err != nil {
			return fmt.Errorf("%s: %w", entry.Name, err)
		}
	}
	return p.tar.Close()
}

// WriteEntry writes the bytes that WriteTar writes for one entry, and returns the entry's header.
func WriteEntry(root *os.Root, entry Entry, w io.Writer, limits Limits) (*tar.Header, error) {
	p := &packer{root: root, limits: limits, tar: tar.NewWriter(w)}
	if err := p.add(entry); err != nil {
		return nil, err
	}
	return p.last, p.tar.Flush()
}

// packer writes one bundle. It reads through an os.Root, so that a link that changes
// meanwhile cannot bring in a file from outside.
type packer struct {
	root    *os.Root
	limits  Limits
	tar     *tar.Writer
	last    *tar.Header // of the latest entry
	entries int
	bytes   int64
}

// add writes one entry with fixed times and owners: the same files have to give the same
// digest on every machine.
func (p *packer) add(e Entry) error {
	name := e.Name
	header := &tar.Header{Name: name, Format: tar.FormatPAX}
	if e.Link != "" {
		header.Typeflag, header.Linkname, header.Mode = tar.TypeSymlink, e.Link, 0o777
		return p.write(e, header)
	}
	stat, path := p.root.Lstat, name
	if e.From != "" {
		stat, path = os.Stat, e.From
	}
	info, err := stat(path)
	if err != nil {
		return model.WithoutPath(err)
	}
	switch mode := info.Mode(); {
	case mode.IsDir():
		header.Typeflag, header.Name, header.Mode = tar.TypeDir, name+"/", p.limits.mode(int64(mode.Perm()), true)
	case mode.IsRegular():
		header.Typeflag, header.Size, header.Mode = tar.TypeReg, info.Size(), p.limits.mode(int64(mode.Perm()), false)
	case mode&os.ModeSymlink != 0:
		target, err := p.root.Readlink(name)
		if err != nil {
			return model.WithoutPath(err)
		}
		header.Typeflag, header.Linkname, header.Mode = tar.TypeSymlink, PlainTarget(target), 0o777
	default:
		return errors.New("is neither a file, a directory nor a link: leave it out")
	}
	return p.write(e, header)
}

func (p *packer) write(e Entry, header *tar.Header) error {
	p.last = header
	p.entries++
	p.bytes += header.Size
	if err := checkEntry(header, p.entries, p.bytes, p.limits); err != nil {
		return err
	}
	if err := p.tar.WriteHeader(header); err != nil {
		return err
	}
	if header.Typeflag != tar.TypeReg {
		return nil
	}
	return p.copyFile(e, header.Size)
}

func (p *packer) copyFile(e Entry, size int64) error {
	open, path := p.root.Open, e.Name
	if e.From != "" {
		open, path = os.Open, e.From
	}
	file, err := open(path)
	if err != nil {
		return model.WithoutPath(err)
	}
	defer file.Close()
	before, err := file.Stat()
	if err != nil {
		return model.WithoutPath(err)
	}
	n, err := io.Copy(p.tar, io.LimitReader(file, size+1))
	if err != nil {
		return err
	}
	after, err := file.Stat()
	if err != nil {
		return model.WithoutPath(err)
	}
	if n != size || !after.ModTime().Equal(before.ModTime()) { // a write in place can keep the size, and mix two versions
		return errors.New("changed while it was packed: pack again")
	}
	return nil
}

// CheckEntry returns an error if a bundle must not contain an entry. entries and bytes are the totals including that entry.
func (l Limits) CheckEntry(h *tar.Header, entries int, bytes int64) error {
	return checkEntry(h, entries, bytes, l)
}

// checkEntry refuses an entry that a bundle must not hold.
func checkEntry(h *tar.Header, entries int, bytes int64, limits Limits) error {
	name := strings.TrimSuffix(h.Name, "/")
	switch {
	case entries > limits.Entries:
		return fmt.Errorf("a bundle holds at most %d entries", limits.Entries)
	case h.Size < 0 || bytes > limits.Unpacked:
		return fmt.Errorf("a bundle holds at most %d bytes", limits.Unpacked)
	case !utf8.ValidString(name) || strings.ContainsFunc(name, unicode.IsControl):
		return errors.New("the name is not plain UTF-8 text")
	case path.Clean(name) != name || !filepath.IsLocal(name) || name == ".":
		return errors.New("the name leads out of the bundle")
	case len(name) > 1000 || len(h.Linkname) > 1000:
		return errors.New("the name is longer than 1,000 bytes")
	case h.Typeflag == tar.TypeSymlink:
		return CheckLink(name, h.Linkname)
	case h.Typeflag != tar.TypeReg && h.Typeflag != tar.TypeDir:
		return fmt.Errorf("entries of type %q are not allowed", h.Typeflag)
	}
	return nil
}

// CheckLink makes sure that a link stays inside. ".." may only stand at the
// beginning of its target: behind the name of another link it could lead out.
func CheckLink(name, target string) error {
	if target == "" || path.IsAbs(target) || path.Clean(target) != target || !filepath.IsLocal(path.Join(path.Dir(name), target)) {
		return fmt.Errorf("the link to %q leads out of the bundle", target)
	}
	return nil
}

// FindManifest returns the name of the manifest at the top of a bundle.
func FindManifest(root *os.Root) (string, error) {
	for _, name := range Manifests {
		if info, err := root.Stat(name); err == nil && info.Mode().IsRegular() {
			return name, nil
		}
	}
	return "", fmt.Errorf("there is no %s at the top", strings.Join(Manifests, " or "))
}

// mode returns the permissions of an entry. Without Modes it keeps only whether a file can be executed, and who can read
// it, because a new copy takes its source's mode. Write permissions depend on the umask of whoever made the checkout.
func (l Limits) mode(mode int64, isDir bool) int64 {
	readable := mode&0o044 | 0o400
	switch {
	case l.Modes && isDir:
		return mode&0o777 | 0o700 // its owner fills and removes it
	case l.Modes:
		return mode&0o777 | 0o400
	case isDir || mode&0o111 != 0:
		return readable | readable>>2 | 0o200
	}
	return readable | 0o200
}

// PlainTarget returns the target of a link without the ./ and the / that a shell's completion adds.
func PlainTarget(target string) string {
	target = filepath.ToSlash(target)
	if plain := strings.TrimPrefix(strings.TrimSuffix(target, "/"), "./"); plain != "" {
		return plain
	}
	return target
}

// countingWriter counts bytes and fails beyond its limit.
type countingWriter struct {
	w        io.Writer
	n, limit int64
}

func (c *countingWriter) Write(p []byte) (int, error) {
	if c.n += int64(len(p)); c.n > c.limit {
		return 0, fmt.Errorf("a packed bundle has at most %d bytes", c.limit)
	}
	return c.w.Write(p)
}

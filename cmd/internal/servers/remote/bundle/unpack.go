package bundle

import (
	"archive/tar"
	"bufio"
	"compress/gzip"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"path"
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
)

// hostDir holds one file of values per machine.
const hostDir = "hosts"

// Encrypted ends the name of a file of values that settle decrypts. It wins over the plain file.
const Encrypted = ".age"

// Unpack writes the files of a bundle below root, which is an empty directory. It syncs none of them.
//
// providers/servers/unpack also unpacks tar archives into a root, and shares no code with
// this: it takes the archives that others make, of many formats, and bends them into
// shape. A bundle was made by PackEntries and signed, so that everything that PackEntries does not
// write is an attack and an error here.
//
// It leaves out the files of other machines in hosts/; an empty machine keeps
// all. Nothing is ever written outside of root.
func Unpack(packed io.Reader, root *os.Root, machine string, limits Limits) error {
	err := Extract(packed, root, machine, limits)
	if err == nil {
		_, err = FindManifest(root)
	}
	if err != nil {
		return fmt.Errorf("unpack bundle: %w", err)
	}
	return nil
}

// Extract is Unpack for an archive whose manifest may have any name.
func Extract(packed io.Reader, root *os.Root, machine string, limits Limits) error {
	buffered := bufio.NewReader(io.LimitReader(packed, limits.Packed+1))
	compressed, err := gzip.NewReader(buffered)
	if err != nil {
		return err
	}
	compressed.Multistream(false)
	plain := io.LimitReader(compressed, limits.Unpacked+int64(limits.Entries)*4096)
	u := &unpacker{root: root, machine: machine, limits: limits, made: map[string]bool{".": true}}
	for archive := tar.NewReader(plain); ; {
		header, err := archive.Next()
		if errors.Is(err, io.EOF) {
			break
		}
		if err != nil {
			return err
		}
		if err := u.add(header, archive); err != nil {
			return fmt.Errorf("%s: %w", header.Name, err)
		}
	}
	// The checksum of gzip is only compared at the end of the stream.
	if _, err := io.Copy(io.Discard, plain); err != nil {
		return err
	}
	if _, err := buffered.ReadByte(); !errors.Is(err, io.EOF) {
		return errors.New("bytes follow the archive")
	}
	return nil
}

type unpacker struct {
	root    *os.Root
	machine string
	limits  Limits
	made    map[string]bool // every entry; true for a directory
	entries int
	bytes   int64
}

// add writes one entry, or refuses the whole bundle. A bundle of PackEntries has none of the
// forms that are refused, so each of them is an attack or a damage.
func (u *unpacker) add(h *tar.Header, content io.Reader) error {
	u.entries++
	u.bytes += h.Size
	if err := checkEntry(h, u.entries, u.bytes, u.limits); err != nil {
		return err
	}
	name := strings.TrimSuffix(h.Name, "/")
	if _, twice := u.made[name]; twice {
		return errors.New("stands twice in the bundle")
	}
	// A parent that is a link would let an entry be written elsewhere.
	if !u.made[path.Dir(name)] {
		return errors.New("its directory is not in the bundle before it")
	}
	u.made[name] = h.Typeflag == tar.TypeDir
	if u.isForeign(name) {
		return nil
	}
	mode := os.FileMode(u.limits.mode(h.Mode, h.Typeflag == tar.TypeDir))
	var err error
	switch h.Typeflag {
	case tar.TypeDir:
		err = model.WithoutPath(u.root.Mkdir(name, mode))
	case tar.TypeSymlink:
		return model.WithoutPath(u.root.Symlink(h.Linkname, name))
	default:
		err = u.writeFile(name, mode, content)
	}
	if err == nil && u.limits.Modes { // whatever the umask is
		err = model.WithoutPath(u.root.Chmod(name, mode))
	}
	return err
}

// isForeign reports whether an entry is another machine's file of values.
func (u *unpacker) isForeign(name string) bool {
	first, rest, below := strings.Cut(name, "/")
	return u.machine != "" && below && first == hostDir && strings.TrimSuffix(rest, Encrypted) != u.machine+".yaml"
}

func (u *unpacker) writeFile(name string, mode os.FileMode, content io.Reader) error {
	file, err := u.root.OpenFile(name, os.O_CREATE|os.O_EXCL|os.O_WRONLY, mode)
	if err != nil {
		return model.WithoutPath(err)
	}
	_, err = io.Copy(file, content)
	return errors.Join(model.WithoutPath(err), file.Close())
}

// ValueFiles returns the files of values that an unpacked bundle has for a
// machine, in the order in which settle takes them: the later wins.
func ValueFiles(root *os.Root, machine string, labels map[string]string) []string {
	candidates := []string{"common.yaml"}
	for _, label := range slices.Sorted(maps.Keys(labels)) {
		candidates = append(candidates, "groups/"+label+"="+labels[label]+".yaml")
	}
	candidates = append(candidates, hostDir+"/"+machine+".yaml")
	var names []string
	for _, name := range candidates {
		names = append(names, name, name+Encrypted)
	}
	return slices.DeleteFunc(names, func(name string) bool {
		info, err := root.Stat(name)
		return err != nil || !info.Mode().IsRegular()
	})
}

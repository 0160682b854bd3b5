package origins

import (
	"bytes"
	"crypto/sha256"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/settle-cm/settle/providers/bounded"
)

// definition is the file that marks a folder as a type.
const definition = "type.yaml"

// The modes of new files, before the umask.
const (
	plainMode      fs.FileMode = 0o644
	executableMode fs.FileMode = 0o755
)

// file is a regular file or a symlink. For a symlink, data is the target.
type file struct {
	data []byte
	mode fs.FileMode
}

func (f file) isLink() bool { return f.mode&fs.ModeSymlink != 0 }

func (f file) isText() bool { return !f.isLink() && bytes.IndexByte(f.data, 0) < 0 }

func (f file) hasCRLF() bool { return f.isText() && bytes.Contains(f.data, []byte("\r\n")) }

// folder contains the files of one type, keyed by slash-separated path.
type folder map[string]file

func (f folder) listPaths() []string { return slices.Sorted(maps.Keys(f)) }

func readFolder(dir fs.FS) (folder, error) {
	files := folder{}
	return files, fs.WalkDir(dir, ".", func(name string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() {
			return err
		}
		info, err := d.Info()
		if err != nil {
			return err
		}
		read := file{mode: info.Mode()}
		switch {
		case read.isLink():
			var target string
			target, err = fs.ReadLink(dir, name)
			read.data = []byte(target)
		case read.mode.IsRegular():
			read.data, err = readFile(dir, name)
		default:
			err = fmt.Errorf("%q is neither a file nor a link: move it away", name)
		}
		files[name] = read
		return err
	})
}

func readFile(dir fs.FS, name string) ([]byte, error) {
	f, err := dir.Open(name)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	data, err := bounded.Read(f, bounded.Data)
	if bounded.IsTooLarge(err) {
		return nil, fmt.Errorf("%q %w", name, err)
	}
	return data, err
}

// sum returns the folder's checksum. It ignores what varies between checkouts: line endings in text files, and all
// permissions except the owner's execute bit. Projects store the checksum, so the algorithm must never change.
func (f folder) sum() string {
	hash := sha256.New()
	for _, name := range f.listPaths() {
		kind, data := "file", f[name].data
		if f[name].isLink() {
			kind = "link"
		} else if f[name].mode&0o100 != 0 {
			kind = "executable"
		}
		if bytes.IndexByte(data, 0) < 0 {
			data = bytes.ReplaceAll(data, []byte("\r\n"), []byte("\n"))
		}
		fmt.Fprintf(hash, "%s %x %s\x00", kind, sha256.Sum256(data), name)
	}
	return fmt.Sprintf("sha256:%x", hash.Sum(nil))
}

// listDifferences returns the paths at which two folders differ.
func (f folder) listDifferences(other folder) []string {
	paths := slices.Concat(f.listPaths(), other.listPaths())
	slices.Sort(paths)
	return slices.DeleteFunc(slices.Compact(paths), func(name string) bool {
		ours, weHave := f[name]
		theirs, theyHave := other[name]
		return weHave == theyHave && folder{name: ours}.sum() == folder{name: theirs}.sum()
	})
}

// resolve follows the symlinks in a path within the folder, as the kernel would.
func (f folder) resolve(name string) (string, error) {
	const mostLinks = 40
	at, rest := ".", strings.Split(name, "/")
	for links := 0; len(rest) > 0; {
		next := path.Join(at, rest[0])
		rest = rest[1:]
		switch found := f[next]; {
		case next == "..", found.isLink() && path.IsAbs(string(found.data)):
			return "", errors.New("leads out of the folder")
		case !found.isLink():
			at = next
		case links == mostLinks:
			return "", errors.New("is a loop")
		default:
			links++
			rest = append(strings.Split(string(found.data), "/"), rest...)
		}
	}
	return at, nil
}

// lfsPointer is the first line of a Git LFS pointer file.
const lfsPointer = "version https://git-lfs.github.com/spec/v1\n"

// check rejects a folder with unsafe paths, symlinks that escape it, or Git LFS pointers.
func (f folder) check() error {
	for _, name := range f.listPaths() {
		if !fs.ValidPath(name) || slices.Contains(strings.Split(strings.ToLower(name), "/"), ".git") {
			return fmt.Errorf("%q is no path that a type may have", name)
		}
		if _, err := f.resolve(name); err != nil {
			return fmt.Errorf("the link %q %w: put the file itself there", name, err)
		}
		if bytes.HasPrefix(f[name].data, []byte(lfsPointer)) {
			return fmt.Errorf("%q is stored in Git LFS: commit the file itself, or let the type download it", name)
		}
	}
	return nil
}

// write writes the folder's files into dir.
func (f folder) write(dir string) error {
	if err := os.MkdirAll(dir, executableMode); err != nil {
		return err
	}
	root, err := os.OpenRoot(dir)
	if err != nil {
		return err
	}
	defer root.Close()
	for _, name := range f.listPaths() {
		if err := f[name].write(root, filepath.FromSlash(name)); err != nil {
			return err
		}
	}
	return nil
}

func (f file) write(root *os.Root, name string) error {
	if err := root.MkdirAll(filepath.Dir(name), executableMode); err != nil {
		return err
	}
	if f.isLink() {
		return root.Symlink(string(f.data), name)
	}
	out, err := root.OpenFile(name, os.O_WRONLY|os.O_CREATE|os.O_EXCL, f.mode.Perm())
	if err != nil {
		return err
	}
	_, err = out.Write(f.data)
	return errors.Join(err, out.Sync(), out.Close())
}

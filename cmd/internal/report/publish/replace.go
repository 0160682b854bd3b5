package publish

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/settle-cm/settle/providers/files"
	"github.com/settle-cm/settle/providers/replace"
)

// writeReport replaces a report file by a new one in one step.
func writeReport(path string, text []byte) error {
	s, err := newOutputFile(path)
	if err != nil {
		return err
	}
	_, err = s.Write(text)
	return s.close(err)
}

// ReplaceFile replaces a file of the project as it would a report.
func ReplaceFile(path string, text []byte) error { return writeReport(path, text) }

// outputFile is a file that a report is written to.
type outputFile struct {
	*os.File
	path    string // the file is renamed to it when it is complete; "" when it is written in place
	release func() // ends the use of path
	shared  bool   // it is settle's own standard output or error
}

// newOutputFile opens a new file that will replace the file at path, or the one
// that a link at path leads to. A pipe or a device cannot be replaced, and the
// file of standard output or error must not be, since other programs write to it:
// these are opened for writing.
func newOutputFile(path string) (*outputFile, error) {
	info, err := os.Stat(path)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		if err = makeParents(path); err != nil {
			return nil, err
		}
		return newReplacement(path, FollowLinks(path), 0o666)
	case err != nil:
		return nil, err
	case !info.Mode().IsRegular():
		out, err := files.OpenThrough(path, os.O_WRONLY)
		return &outputFile{File: out}, err
	}
	if f := standardStream(info); f != nil {
		return &outputFile{File: f, shared: true}, nil
	}
	target, err := filepath.EvalSymlinks(path)
	if err != nil {
		return nil, err
	}
	s, err := newReplacement(path, target, 0o600) // private while it has the access list of its directory
	if err != nil {
		return nil, err
	}
	if err = files.KeepAccessList(s.File, s.path); err == nil {
		err = s.Chmod(info.Mode().Perm())
	}
	if err != nil {
		return nil, s.close(err)
	}
	return s, nil
}

// makeParents creates the missing directories above path. Unlike os.MkdirAll, it does not let a symlink of another user
// lead root into a directory that this user does not own.
func makeParents(path string) error {
	dir, base := filepath.Split(path) // filepath.Dir would resolve ".." without regard to symlinks
	dir = strings.TrimRight(dir, "/"+string(filepath.Separator))
	if dir == "" || base == "" {
		return nil
	}
	if _, err := os.Lstat(dir); !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	if err := makeParents(dir); err != nil {
		return err
	}
	pinned, release, err := files.Pin(dir)
	if err != nil {
		return err
	}
	defer release()
	if err := os.Mkdir(pinned, 0o777); !errors.Is(err, fs.ErrExist) { // another run may have created it meanwhile
		return err
	}
	return nil
}

// newReplacement opens a new file beside the target that a path leads to, unless a link of
// another user would make root replace a file of others.
func newReplacement(path, target string, mode fs.FileMode) (*outputFile, error) {
	pinned, release, err := files.Pin(path)
	if err != nil {
		return nil, err
	}
	if pinned != path {
		target = pinned
	}
	temp, err := replace.Create(target, mode)
	if err != nil {
		release()
		return nil, err
	}
	return &outputFile{File: temp, path: target, release: release}, nil
}

// openToAppend opens or creates a file. It follows the links that a report follows.
func openToAppend(path string) (*os.File, error) {
	file, err := files.OpenThrough(path, os.O_WRONLY|os.O_APPEND)
	if !errors.Is(err, fs.ErrNotExist) {
		return file, err
	}
	pinned, release, err := files.Pin(path)
	if err != nil {
		return nil, err
	}
	defer release()
	if pinned == path {
		pinned = FollowLinks(path)
	}
	return os.OpenFile(pinned, os.O_WRONLY|os.O_APPEND|os.O_CREATE|os.O_EXCL, 0o644) // O_EXCL follows no new link
}

// standardStream returns standard output or error if it goes to this file, else nil.
func standardStream(info fs.FileInfo) *os.File {
	for _, f := range []*os.File{os.Stdout, os.Stderr} {
		if to, err := f.Stat(); err == nil && os.SameFile(info, to) {
			return f
		}
	}
	return nil
}

// FollowLinks follows links, also to a file that does not exist yet.
func FollowLinks(path string) string {
	for range 40 { // as many as the kernel follows
		to, err := os.Readlink(path)
		if err != nil {
			break
		}
		if !filepath.IsAbs(to) {
			to = filepath.Dir(path) + string(filepath.Separator) + to
		}
		path = to
	}
	return path
}

// close completes the file, or removes it when anything failed.
func (s *outputFile) close(err error) error {
	switch {
	case s.shared:
		return err
	case s.path == "":
		return errors.Join(err, s.Close())
	}
	defer s.release()
	return replace.Finish(s.File, s.path, err)
}

// IsReplaced reports whether a report at path replaces a regular file. Pipes,
// devices and the files of standard output and error are written in place.
func IsReplaced(info fs.FileInfo) bool { return info.Mode().IsRegular() && standardStream(info) == nil }

package server

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/bmatcuk/doublestar/v4"

	"github.com/settle-cm/settle/cmd/internal/servers/remote/site"
	"github.com/settle-cm/settle/model"
)

// Lend lets a command run as another user although its working directory is in the project, which only settle's user can
// enter. It returns a command that runs in a temporary directory, readable only by that user, with copies of the files
// named in its arguments and inputs. done removes the directory.
func (g *Guest) Lend(cmd model.Command, inputs []string) (lent model.Command, done func(), err error) {
	dir, isInside := nameIn(g.site.Root, cmd.Dir)
	if cmd.User == nil || int(cmd.User.UID) == os.Geteuid() || !isInside {
		return cmd, func() {}, nil
	}
	parent := filepath.Dir(g.site.home) // unlike /tmp, known not to be mounted noexec
	if !isReachable(parent) {
		parent = ""
	}
	temp, err := os.MkdirTemp(parent, "settle-lent-")
	if err != nil {
		return cmd, nil, fmt.Errorf("copy the files of the command for its user: %w", err)
	}
	done = func() { _ = os.RemoveAll(temp) }
	top := filepath.Join(temp, g.site.Name)
	err = makeReadableDir(temp, filepath.Join(top, dir))
	for _, file := range listNamed(cmd, inputs) {
		if name, ok := nameIn(g.site.Root, file); ok && !site.IsBelow(dir, name) && err == nil {
			err = copyReadable(file, temp, filepath.Join(top, name))
		}
	}
	if err = errors.Join(err, os.Chmod(temp, 0o500), os.Chown(temp, int(cmd.User.UID), -1)); err != nil {
		done()
		return cmd, nil, fmt.Errorf("copy the files of the command for its user: %w", err)
	}
	cmd.Env = slices.Clone(cmd.Env)
	if at := slices.Index(cmd.Env, "PWD="+cmd.Dir); at >= 0 {
		cmd.Env[at] = "PWD=" + filepath.Join(top, dir)
	}
	cmd.Dir = filepath.Join(top, dir)
	return cmd, done, nil
}

// listNamed returns the files named in a command's arguments, including inside shell scripts, and in inputs.
func listNamed(cmd model.Command, inputs []string) (files []string) {
	words := slices.Concat(cmd.Argv, inputs)
	for _, word := range cmd.Argv {
		words = append(words, strings.FieldsFunc(word, func(r rune) bool { return strings.ContainsRune(" \t\n\"'`;&|<>()=", r) })...)
	}
	for n, word := range words {
		isInput := n >= len(cmd.Argv) && n < len(cmd.Argv)+len(inputs)
		if word == "" || filepath.IsAbs(word) || !isInput && strings.Trim(word, "*?") == "" { // skip a bare wildcard, as in "select * from"
			continue
		}
		matches, _ := doublestar.Glob(os.DirFS(cmd.Dir), filepath.Clean(word), doublestar.WithNoHidden()) // most words are not file patterns
		for _, name := range append(matches, word) {
			if _, err := os.Stat(filepath.Join(cmd.Dir, name)); err == nil {
				files = append(files, filepath.Join(cmd.Dir, name))
			}
		}
	}
	slices.Sort(files)
	return slices.Compact(files)
}

// makeReadableDir creates dir and its parents below top with mode 0755, regardless of the umask.
func makeReadableDir(top, dir string) error {
	err := os.MkdirAll(dir, 0o755)
	for ; err == nil && dir != top; dir = filepath.Dir(dir) {
		err = os.Chmod(dir, 0o755)
	}
	return err
}

// copyReadable copies a file, or the files below a directory.
func copyReadable(from, top, to string) error {
	return fs.WalkDir(os.DirFS(filepath.Dir(from)), filepath.Base(from), func(name string, _ fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		file := filepath.Join(filepath.Dir(from), name)
		target := filepath.Join(to, strings.TrimPrefix(file, from))
		switch info, err := os.Stat(file); {
		case err != nil:
			return nil //nolint:nilerr // a link to nothing
		case info.IsDir():
			return makeReadableDir(top, target)
		case info.Mode().IsRegular():
			mode := fs.FileMode(0o644)
			if info.Mode()&0o111 != 0 {
				mode = 0o755
			}
			return errors.Join(makeReadableDir(top, filepath.Dir(target)), copyFile(file, target), os.Chmod(target, mode))
		}
		return nil
	})
}

func copyFile(from, to string) error {
	in, err := os.Open(from)
	if err != nil {
		return err
	}
	defer in.Close()
	out, err := os.Create(to)
	if err != nil {
		return err
	}
	_, err = io.Copy(out, in)
	return errors.Join(err, out.Close())
}

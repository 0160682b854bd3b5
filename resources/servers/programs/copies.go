package programs

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"sync"

	"github.com/settle-cm/settle/resources/internal/accounts"
)

// A script runs from a temporary copy of its type's folder. The original may be embedded in the settle binary or unreadable
// for the script's user, and files that a script writes next to itself must not invalidate a saved plan.

// copies tracks this process's folder copies, one per type and user.
var copies = copyTable{made: map[copyKey]folderCopy{}}

type copyTable struct {
	mu   sync.Mutex
	made map[copyKey]folderCopy
}

type copyKey struct {
	kind  *kind
	runAs string
}

type folderCopy struct {
	dir  string
	uid  uint32   // the only user with access to dir
	argv []string // runs the script; the caller appends the verb
}

// RemoveCopies deletes the temporary copies of all type folders. Call it after all scripts have exited.
func RemoveCopies() {
	copies.mu.Lock()
	defer copies.mu.Unlock()
	for _, made := range copies.made {
		_ = os.RemoveAll(made.dir) // best effort: the system also cleans temporary files
	}
	clear(copies.made)
}

// root returns the directory of the copy that find made.
func (t *copyTable) root(k *kind, runAs string) string {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.made[copyKey{k, runAs}].dir
}

// find returns the argv that runs a type's script. It copies the type's folder on first use.
func (t *copyTable) find(k *kind, runAs string, login *accounts.Login) ([]string, error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	key := copyKey{k, runAs}
	if made, ok := t.made[key]; ok {
		if _, err := os.Lstat(made.dir); err == nil && made.uid == login.UID { // a resource may have mounted over /tmp
			return made.argv, nil
		}
		_ = os.RemoveAll(made.dir)
	}
	argv, err := findInterpreter(k.Files, k.File)
	if err != nil {
		return nil, err
	}
	dir, err := copyFolder(k, login)
	if err != nil {
		return nil, fmt.Errorf("copy its folder: %w", err)
	}
	t.made[key] = folderCopy{dir, login.UID, append(argv, filepath.Join(dir, k.File))}
	return t.made[key].argv, nil
}

// copyFolder returns a new directory with the files of a type. Only the user may enter it.
func copyFolder(k *kind, login *accounts.Login) (dir string, err error) {
	switches := int(login.UID) != os.Geteuid()
	if switches {
		dir = "/tmp" // TMPDIR may be private to root
	}
	if dir, err = os.MkdirTemp(dir, "settle-"+k.Name+"-"); err != nil {
		return "", err
	}
	if err = copyTree(k.Files, dir); err == nil && switches {
		err = os.Chown(dir, int(login.UID), int(login.GID))
	}
	if err != nil {
		return "", errors.Join(err, os.RemoveAll(dir))
	}
	return dir, nil
}

// copyTree copies the files of a type, and makes each of them executable.
func copyTree(files fs.FS, dir string) error {
	const mode = 0o755
	return fs.WalkDir(files, ".", func(name string, d fs.DirEntry, err error) error {
		target := filepath.Join(dir, name)
		var content []byte
		switch {
		case err != nil || name == ".":
			return err
		case d.IsDir():
			err = os.Mkdir(target, mode)
		default:
			if content, err = fs.ReadFile(files, name); err == nil {
				err = os.WriteFile(target, content, mode)
			}
		}
		return cmp.Or(err, os.Chmod(target, mode)) // override the umask
	})
}

// findInterpreter returns the interpreter arguments that precede the script's path. settle parses the #! line itself, so
// that scripts also run if /tmp is mounted noexec.
func findInterpreter(files fs.FS, name string) ([]string, error) {
	content, err := fs.ReadFile(files, name)
	if err != nil {
		return nil, err
	}
	first, _, _ := bytes.Cut(content, []byte("\n"))
	line, isScript := strings.CutPrefix(string(first), "#!")
	isShell := strings.HasSuffix(name, ".sh")
	switch {
	case bytes.HasPrefix(content, []byte("\ufeff")), bytes.HasPrefix(content, []byte("\xff\xfe")), bytes.HasPrefix(content, []byte("\xfe\xff")):
		return nil, errors.New("the file starts with a byte order mark: save it as UTF-8 without one")
	case (isScript || isShell) && bytes.HasSuffix(first, []byte("\r")):
		return nil, errors.New("the file has Windows line ends (CRLF): save it with LF")
	case isScript && strings.TrimSpace(line) != "":
		interpreter, argument, hasArgument := strings.Cut(strings.TrimSpace(line), " ")
		if hasArgument {
			return []string{interpreter, strings.TrimSpace(argument)}, nil
		}
		return []string{interpreter}, nil
	case isShell:
		return []string{"/bin/sh"}, nil
	case bytes.IndexByte(content, 0) < 0:
		return nil, errors.New("the script names no interpreter: start it with a line such as #!/usr/bin/env python3, or end its name with .sh")
	}
	return nil, nil
}

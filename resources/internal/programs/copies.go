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

// A program runs from a copy of its folder. The folder may be inside of settle, or closed to the
// program's user, and files that a program writes beside itself must not void a saved plan.

// copies are those of this process: one for each type and user.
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
	uid  uint32   // that may enter it
	argv []string // starts the program, without the verb
}

// RemoveCopies removes the copies of all folders. Call it when no program runs any more.
func RemoveCopies() {
	copies.mu.Lock()
	defer copies.mu.Unlock()
	for _, made := range copies.made {
		_ = os.RemoveAll(made.dir) // the system cleans its temporary directory too
	}
	clear(copies.made)
}

// root returns the directory of a copy that find has made.
func (t *copyTable) root(k *kind, runAs string) string {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.made[copyKey{k, runAs}].dir
}

// find returns the words that start a program. It makes the copy on first use.
func (t *copyTable) find(k *kind, runAs string, login *accounts.Login) ([]string, error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	key := copyKey{k, runAs}
	if made, ok := t.made[key]; ok {
		if _, err := os.Lstat(made.dir); err == nil && made.uid == login.UID { // a resource may have mounted /tmp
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
		dir = "/tmp" // TMPDIR may be root's own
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
		return cmp.Or(err, os.Chmod(target, mode)) // whatever the umask is
	})
}

// findInterpreter returns the words before the path of a program. settle reads the #! line
// itself, so that a script also runs where /tmp is mounted noexec.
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

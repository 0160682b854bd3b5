package encrypted

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/settle-cm/settle/providers/bounded"
)

// findListAbove returns the nearest .recipients file in a parent directory of dir, or "". place is a digest of where dir
// and that file are within the project. The search stops at the project root, because other users may be able to write to a
// directory above it, such as /tmp.
func findListAbove(dir string) (path, place string) {
	abs, err := filepath.Abs(dir)
	if err != nil {
		return "", ""
	}
	depth, names := findProject(abs), strings.Split(abs, string(filepath.Separator))
	for level := range depth {
		abs, dir = filepath.Dir(abs), filepath.Join(dir, "..")
		if _, err := os.Lstat(filepath.Join(abs, recipientsName)); err == nil {
			return filepath.Join(dir, recipientsName), digestLines(append(names[len(names)-depth:], strconv.Itoa(level)))
		}
	}
	return "", ""
}

// findProject returns how many levels above dir the project root is. The root is the top of the git checkout. Without a
// checkout, it is the working directory or the nearest directory with a settle.yaml, whichever is higher.
func findProject(dir string) (levels int) {
	has := func(name string) func(string) bool {
		return func(dir string) bool {
			_, err := os.Lstat(filepath.Join(dir, name))
			return err == nil
		}
	}
	dirs := []string{dir}
	for ; dir != filepath.Dir(dir); dir = filepath.Dir(dir) {
		dirs = append(dirs, filepath.Dir(dir))
	}
	if top := slices.IndexFunc(dirs, has(".git")); top >= 0 {
		return top
	}
	working, _ := os.Getwd() // on error, only settle.yaml marks the root
	return max(slices.Index(dirs, working), slices.IndexFunc(dirs, has("settle.yaml")), 0)
}

// serves reports whether r, which was read from a parent directory, applies to file. It does if file is new, was last saved
// in this directory with this list, or is encrypted for exactly the keys in r. Any other file may be meant for fewer
// people.
func (r Recipients) serves(file string) bool {
	data, err := bounded.ReadFile(file, bounded.Data)
	if err != nil {
		return errors.Is(err, fs.ErrNotExist)
	}
	was := readHeader(data)
	if was.digest != "" {
		return was.digest == r.digest() || was.place == r.place
	}
	isAnonymous := func(key string) bool { return !strings.HasPrefix(key, "ssh-") }
	return len(was.keys) > 0 && !slices.ContainsFunc(was.keys, isAnonymous) && !r.IsStale(data)
}

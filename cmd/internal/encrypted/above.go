package encrypted

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/settle-cm/settle/cmd/internal/bounded"
)

// findListAbove returns the next list of recipients above a directory, or "", and a digest of the places of both in the project.
// It looks no higher than the project, because others may write to a directory such as /tmp.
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

// findProject returns how many directories the top of the project is above a directory. That top is the one of the
// checkout, else the working directory, else the next directory with a settle.yaml.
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
	working, _ := os.Getwd() // without one, only the manifest counts
	return max(slices.Index(dirs, working), slices.IndexFunc(dirs, has("settle.yaml")), 0)
}

// serves reports whether a list above a file is that of the file: the file is new, was saved here with this list, or has
// exactly its keys. Another file may be meant for fewer people.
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

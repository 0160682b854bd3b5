package encrypted

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/settle-cm/settle/cmd/internal/bounded"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/providers/replace"
)

// File is an encrypted file while a command changes it.
type File struct {
	Path string
	To   Recipients
	Text []byte // in clear

	IsStale bool // it is encrypted for other keys than To
}

// Open decrypts a file and reads its recipients, so that the user types nothing that cannot be
// saved. With mayBeNew a missing file is an empty one.
func (k *Keys) Open(path string, mayBeNew bool) (*File, error) {
	f := &File{Path: path}
	data, err := bounded.ReadFile(path, bounded.Data)
	switch {
	case mayBeNew && errors.Is(err, fs.ErrNotExist):
	case err != nil:
		return nil, model.WithoutPath(err)
	default:
		if f.Text, err = k.Decrypt(data); err != nil {
			return nil, err
		}
	}
	if f.To, err = ReadRecipients(path); err != nil {
		return nil, err
	}
	f.IsStale = f.To.IsStale(data)
	_, err = Encrypt(nil, f.To) // some kinds of keys cannot be mixed
	return f, err
}

// Save encrypts the text and replaces the file. It keeps its mode, and the links that lead to it.
// It reports whether one of the keys opens the new file.
func (k *Keys) Save(f *File) (fits bool, err error) {
	data, err := Encrypt(f.Text, f.To)
	if err != nil {
		return false, err
	}
	path, mode := f.Path, fs.FileMode(0o644)
	if target, err := filepath.EvalSymlinks(path); err == nil {
		path = target
	}
	if info, err := os.Stat(path); err == nil {
		mode = info.Mode().Perm()
	}
	if err := replace.File(path, data, mode); err != nil {
		return false, replace.ExplainError(err)
	}
	return k.fit(data), nil
}

// List returns the encrypted files below a directory, apart from those that have no list of recipients.
func List(dir string) (files, others []string, err error) {
	err = fs.WalkDir(os.DirFS(dir), ".", func(name string, d fs.DirEntry, err error) error {
		switch path := filepath.Join(dir, name); {
		case err != nil:
			return err
		case d.IsDir() && d.Name() == ".git":
			return fs.SkipDir
		case d.Type().IsRegular() && strings.HasSuffix(name, Extension):
			if _, err := ReadRecipients(path); errors.Is(err, ErrNoRecipients) {
				others = append(others, path)
			} else {
				files = append(files, path)
			}
		}
		return nil
	})
	if err == nil && len(files) == 0 {
		err = model.NewAdvice("no *"+Extension+" file with recipients is below it", "create one with settle secret edit")
	}
	return files, others, err
}

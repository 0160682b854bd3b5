package encrypted

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/providers/bounded"
	"github.com/settle-cm/settle/providers/replace"
)

// File is an encrypted file that has been opened for editing.
type File struct {
	Path string
	To   Recipients
	Text []byte // plaintext

	IsStale bool // the file on disk is encrypted for keys that differ from To
}

// Open decrypts a file and validates its recipients up front, so that the user does not make edits that cannot be saved. If
// mayBeNew is set, a missing file is treated as empty.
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
	_, err = Encrypt(nil, f.To) // trial run: age cannot mix some key types
	return f, err
}

// Save encrypts f.Text and replaces the file, preserving its mode and following symlinks. It reports whether one of the
// keys in k can decrypt the new file.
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

// List returns the *.age files under dir: in files if they have a recipients list, and in others if not.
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

package importer

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"github.com/settle-cm/settle/model"
)

// ManifestPath returns the path of the manifest.
func (p *Project) ManifestPath() string { return filepath.Join(p.site.Dir, p.Manifest) }

// Write writes the new types and the manifest, and removes them again on error. An existing manifest is an error, unless a
// single role is imported.
func (p *Project) Write() (err error) {
	_, err = os.Lstat(p.ManifestPath())
	if p.hasManifest = err == nil; p.hasManifest && !p.isRole() {
		return fmt.Errorf("%s exists, and the import replaces no file: give --manifest another name", p.ManifestPath())
	}
	var made []string
	defer func() {
		for _, path := range slices.Backward(made) {
			if err != nil {
				_ = os.Remove(path) // best effort; the original error is returned
			}
		}
	}()
	create := func(path, text string) error {
		for _, dir := range []string{filepath.Dir(filepath.Dir(path)), filepath.Dir(path)} {
			if err := os.Mkdir(dir, 0o777); err == nil {
				made = append(made, dir)
			} else if !errors.Is(err, fs.ErrExist) {
				return fmt.Errorf("create %s: %w", dir, model.WithoutPath(err))
			}
		}
		f, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o666)
		if err == nil {
			made = append(made, path)
			_, err = f.WriteString(text)
			err = errors.Join(err, f.Close())
		}
		if err != nil {
			return fmt.Errorf("write %s: %w", path, model.WithoutPath(err))
		}
		return nil
	}
	for _, d := range slices.DeleteFunc(slices.Clone(p.drafts), func(d *draft) bool { return d.isKept }) {
		if err := create(p.pathOf(d), p.render(d, false)); err != nil {
			return err
		}
	}
	if p.hasManifest {
		return nil
	}
	return create(p.ManifestPath(), p.renderManifest())
}

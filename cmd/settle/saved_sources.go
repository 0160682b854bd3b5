package main

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/providers/files"
)

// sumSources returns the keyed sums of the files and trees that the resources copy, as they are
// before anything runs. A source that cannot be read has no sum: the run may create it.
func (l *loadedManifest) sumSources(sum model.KeyedSum) model.PlannedFiles {
	sums := model.PlannedFiles{}
	for i := range l.manifest.Resources {
		r := &l.manifest.Resources[i]
		if r.Off != "" {
			continue
		}
		for _, path := range r.Spec.About().Sources {
			name := filepath.Clean(path)
			if short, err := filepath.Rel(l.src.Dir, path); err == nil && filepath.IsLocal(short) {
				name = short // the plan may be applied in another checkout
			}
			if name = l.redactor.Redact(name); sums[name] != "" {
				continue
			}
			if h := sha256.New(); hashSource(h, path) == nil {
				sums[name] = sum(hex.EncodeToString(h.Sum(nil)))
			}
		}
	}
	return sums
}

// hashSource writes a file to a hash, or the tree at a path that ends with a slash.
func hashSource(h io.Writer, root string) error {
	if !strings.HasSuffix(root, "/") {
		return hashFile(h, root)
	}
	return filepath.WalkDir(root, func(path string, d fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		target, _ := os.Readlink(path) // "" for other entries
		_, _ = fmt.Fprintf(h, "%q %v %q\n", strings.TrimPrefix(path, root), d.Type(), target)
		if !d.Type().IsRegular() {
			return nil
		}
		return hashFile(h, path)
	})
}

func hashFile(h io.Writer, path string) error {
	info, err := os.Stat(path)
	if err != nil || !info.Mode().IsRegular() { // opening a pipe would block
		return fs.ErrInvalid
	}
	file, err := files.OpenSource(path)
	if err != nil {
		return err
	}
	defer file.Close()
	_, _ = fmt.Fprintln(h, info.Size())
	_, err = io.Copy(h, file)
	return err
}

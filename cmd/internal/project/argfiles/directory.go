package argfiles

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
)

// ListManifests returns the manifests in the directory at path. If path is not a directory, it returns path itself.
func ListManifests(path string) ([]string, error) {
	if info, err := os.Stat(path); err != nil || !info.IsDir() {
		return []string{path}, nil //nolint:nilerr // load reports the error
	}
	entries, err := os.ReadDir(path)
	if err != nil {
		return nil, model.WithoutPath(err)
	}
	var files []string
	for _, entry := range entries {
		name := entry.Name()
		file := filepath.Join(path, name)
		if strings.HasPrefix(name, ".") || !slices.Contains(Extensions, filepath.Ext(name)) {
			continue
		}
		if info, err := os.Stat(file); err == nil && info.IsDir() { // Stat follows symlinks, so links to directories are skipped too
			continue
		}
		files = append(files, file)
	}
	if len(files) == 0 {
		return nil, errors.New("no file in it is called *.yaml or *.yml: name the manifests")
	}
	return files, nil
}

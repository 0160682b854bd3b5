package site

import (
	"os"
	"path/filepath"

	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/providers/bounded"
)

func (s *Site) listPruningFiles() (paths []string) {
	for _, folder := range s.pruningTypes() {
		paths = append(paths, listSharedFiles(folder)...)
	}
	return paths
}

// listSharedFiles returns the files under the `files` key of the type.yaml in folder. It ignores errors, which the loader
// reports.
func listSharedFiles(folder string) (paths []string) {
	var definition struct{ Files yaml.Node }
	text, _ := bounded.ReadFile(filepath.Join(folder, "type.yaml"), bounded.Text)
	_ = yaml.Unmarshal(text, &definition)
	for _, n := range append(definition.Files.Content, &definition.Files) {
		name := filepath.Join(folder, n.Value)
		if info, err := os.Stat(name); err == nil && info.Mode().IsRegular() {
			paths = append(paths, name)
		}
	}
	return paths
}

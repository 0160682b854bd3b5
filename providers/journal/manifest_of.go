package journal

import (
	"encoding/json"
	"os"
	"path/filepath"
)

// FindManifestOf returns the name or the path of the manifest whose history in a state directory has a run, or "".
func FindManifestOf(dir, run string) string {
	entries, _ := os.ReadDir(dir) // the caller has read a backup there
	for _, entry := range entries {
		var report struct{ Name, Manifest string }
		text, _ := readFile(filepath.Join(locateIn(dir, entry.Name(), runsDir), run+".json")) // the other manifests lack it
		switch {
		case json.Unmarshal(text, &report) != nil:
		case report.Name != "":
			return report.Name
		default:
			return report.Manifest
		}
	}
	return ""
}

package journal

import (
	"encoding/json"
	"os"
	"path/filepath"
)

// FindManifestOf returns the name or path of the manifest that a run belongs to, or "". dir is the state directory.
func FindManifestOf(dir, run string) string {
	entries, _ := os.ReadDir(dir) // the caller already read a backup from dir
	for _, entry := range entries {
		var report struct{ Name, Manifest string }
		text, _ := readFile(filepath.Join(locateIn(dir, entry.Name(), runsDir), run+".json")) // exists for only one manifest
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

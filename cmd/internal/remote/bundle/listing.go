package bundle

import (
	"io/fs"
	"path/filepath"
)

// Listing is what settle tells settle-fleet about a directory, because only settle can load its manifest.
type Listing struct {
	Entries  []Listed `json:"entries"`
	Warnings []string `json:"warnings"`
	Error    string   `json:"error"`
}

// Listed is an Entry with all its fields in JSON.
type Listed struct {
	Name string      `json:"name"`
	Type fs.FileMode `json:"type"`
	From string      `json:"from"`
	Link string      `json:"link"`
}

// Path returns where the content of an entry of a directory's bundle is read.
func (e Entry) Path(dir string) string {
	if e.From != "" {
		return e.From
	}
	return filepath.Join(dir, e.Name)
}

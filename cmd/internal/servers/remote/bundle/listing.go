package bundle

import (
	"io/fs"
	"path/filepath"
)

// Listing is the list of files that a manifest needs. settle prints it for settle-fleet, which cannot load manifests
// itself.
type Listing struct {
	Entries  []Listed `json:"entries"`
	Warnings []string `json:"warnings"`
	Error    string   `json:"error"`
}

// Listed is like Entry, but its JSON includes all fields.
type Listed struct {
	Name string      `json:"name"`
	Type fs.FileMode `json:"type"`
	From string      `json:"from"`
	Link string      `json:"link"`
}

// Path returns the path from which to read e's content. dir is the directory being bundled.
func (e Entry) Path(dir string) string {
	if e.From != "" {
		return e.From
	}
	return filepath.Join(dir, e.Name)
}

package journal

import (
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
)

// Outdated is the marker of a state that was copied before an apply. The GitHub action caches such a copy, and a later job
// restores the copy only if the state after that apply was never saved.
//
// The action writes a different text into each marker. An apply that cannot finish the recovery replaces the text with JSON.
type Outdated struct {
	// Handled has the ids of the subscribers whose refresh is already in the journal. It is nil before the recovery begins.
	Handled map[string]bool `json:"handled"`

	text []byte
}

// readOutdated returns the marker, or nil if there is none.
func (s Store) readOutdated() *Outdated {
	text, err := readFile(s.Locate(outdatedFile))
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	marker := &Outdated{text: text}
	_ = json.Unmarshal(text, marker) // any other content, or an unreadable file, means that nothing is handled
	return marker
}

// formatSuffix returns what the marker adds to a journal position, so that a saved plan is valid only with the same marker.
func (o *Outdated) formatSuffix() string {
	if o == nil {
		return ""
	}
	return fmt.Sprintf("+%.8x", sha256.Sum256(o.text))
}

// SaveOutdated replaces the marker, or removes it if marker is nil.
func (j *Journal) SaveOutdated(marker *Outdated) error {
	if marker != nil {
		text, err := json.Marshal(marker)
		if err != nil {
			return err
		}
		return j.store.saveEntry(outdatedFile, text)
	}
	path := j.store.Locate(outdatedFile)
	if err := os.Remove(path); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return j.store.explain("save state", path, err)
	}
	return nil
}

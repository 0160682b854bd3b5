package journal

import (
	"encoding/json"

	"github.com/settle-cm/settle/model"
)

// SaveKeptGates saves the orphaned objects that pruning kept because removing them could block a login.
func (j *Journal) SaveKeptGates(kept []model.LeftBehind) error {
	var text []byte
	if len(kept) > 0 {
		text, _ = json.Marshal(kept) // cannot fail for this type
	}
	return j.store.saveEntry(keptGatesFile, text)
}

// ReadKeptGates returns the objects saved by SaveKeptGates. If the file is corrupt it returns nil, so the next apply
// reports them again.
func (s Store) ReadKeptGates() (kept []model.LeftBehind) {
	if json.Unmarshal(s.readEntry(keptGatesFile), &kept) != nil {
		return nil
	}
	return kept
}

package journal

import (
	"encoding/json"

	"github.com/settle-cm/settle/model"
)

// SaveKeptGates saves the objects that pruning keeps because their removal can close a login.
func (j *Journal) SaveKeptGates(kept []model.LeftBehind) error {
	var text []byte
	if len(kept) > 0 {
		text, _ = json.Marshal(kept) // it has only strings and booleans
	}
	return j.store.saveEntry(keptGatesFile, text)
}

// ReadKeptGates returns the objects of SaveKeptGates. A damaged file has none, so the next apply reports them again.
func (s Store) ReadKeptGates() (kept []model.LeftBehind) {
	if json.Unmarshal(s.readEntry(keptGatesFile), &kept) != nil {
		return nil
	}
	return kept
}

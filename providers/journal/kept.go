package journal

import (
	"encoding/json"

	"github.com/settle-cm/settle/model"
)

const keptGatesFile = "kept-gates"

// SaveKeptGates saves the objects that pruning keeps because their removal can close a login.
func (j *Journal) SaveKeptGates(kept []model.LeftBehind) error {
	var text []byte
	if len(kept) > 0 {
		text, _ = json.Marshal(kept) // it has only strings and booleans
	}
	return j.saveChanged(keptGatesFile, text)
}

// ReadKeptGates returns the objects of SaveKeptGates. A damaged file has none, so the next apply reports them again.
func (s Store) ReadKeptGates() (kept []model.LeftBehind) {
	text, err := readFile(s.file(keptGatesFile))
	if err != nil || json.Unmarshal(text, &kept) != nil {
		return nil
	}
	return kept
}

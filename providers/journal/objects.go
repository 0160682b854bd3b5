package journal

import (
	"bytes"
	"os"
	"path/filepath"
)

// SaveObjects saves the list of the objects that the manifest declares, so that other manifests
// leave them alone. An empty list removes the file.
func (j *Journal) SaveObjects(text []byte) error { return j.saveChanged("objects", text) }

// SaveStanding saves what the next pruning has to know about this run.
func (j *Journal) SaveStanding(text []byte) error { return j.saveChanged("standing", text) }

// ReadStanding returns the text of SaveStanding, or nil.
func (s Store) ReadStanding() []byte {
	text, _ := readFile(s.file("standing")) // without it, every failure counts as new
	return text
}

func (j *Journal) saveChanged(name string, text []byte) error {
	path := j.store.file(name)
	former, _ := readFile(path) // one that cannot be read is replaced
	var err error
	switch {
	case bytes.Equal(text, former):
	case len(text) == 0:
		err = os.Remove(path)
	default:
		err = replaceFile(path, text)
	}
	if err != nil {
		return j.store.explain("save state", path, err)
	}
	return nil
}

// ReadOtherObjects returns the texts of SaveObjects of all other identities.
func (s Store) ReadOtherObjects() (texts [][]byte) {
	entries, _ := os.ReadDir(s.Dir) // without a state directory there are no others
	for _, entry := range entries {
		if !entry.IsDir() || entry.Name() == escape(s.Identity) {
			continue
		}
		if text, err := readFile(filepath.Join(s.Dir, entry.Name(), "objects")); err == nil {
			texts = append(texts, text)
		}
	}
	return texts
}

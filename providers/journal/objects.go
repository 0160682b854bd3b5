package journal

import "os"

// SaveObjects saves the list of the objects that the manifest declares, so that other manifests
// leave them alone. An empty list removes the file.
func (j *Journal) SaveObjects(text []byte) error { return j.store.saveEntry(objectsFile, text) }

// SaveStanding saves what the next pruning has to know about this run.
func (j *Journal) SaveStanding(text []byte) error { return j.store.saveEntry(standingFile, text) }

// ReadStanding returns the text of SaveStanding, or nil. Without it, every failure counts as new.
func (s Store) ReadStanding() []byte { return s.readEntry(standingFile) }

// ReadOtherObjects returns the texts of SaveObjects of all other identities.
func (s Store) ReadOtherObjects() (texts [][]byte) {
	entries, _ := os.ReadDir(s.Dir) // without a state directory there are no others
	for _, entry := range entries {
		if !entry.IsDir() || entry.Name() == escape(s.Identity) {
			continue
		}
		if text, err := readFile(locateIn(s.Dir, entry.Name(), objectsFile)); err == nil {
			texts = append(texts, text)
		}
	}
	return texts
}

package journal

import "os"

// SaveObjects saves the list of the objects that the manifest declares, so that other manifests
// leave them alone. An empty list removes the file.
func (j *Journal) SaveObjects(text []byte) error { return j.store.saveEntry(objectsFile, text) }

// SaveStanding saves the results of this run that the next run needs for pruning.
func (j *Journal) SaveStanding(text []byte) error { return j.store.saveEntry(standingFile, text) }

// ReadStanding returns the data saved by SaveStanding. If it returns nil, every failure counts as new.
func (s Store) ReadStanding() []byte { return s.readEntry(standingFile) }

// ReadOtherObjects returns the data that all other manifests saved with SaveObjects.
func (s Store) ReadOtherObjects() (texts [][]byte) {
	entries, _ := os.ReadDir(s.Dir) // the state directory may not exist yet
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

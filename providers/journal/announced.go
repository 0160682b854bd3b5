package journal

import "encoding/json"

// ReadAnnounced returns the keys that SaveAnnounced stored.
func (s Store) ReadAnnounced() (keys []string) {
	_ = json.Unmarshal(s.readEntry(announcedFile), &keys) // with a missing or damaged file, the warnings are printed once more
	return keys
}

// SaveAnnounced stores a key for each warning that --quiet prints only once, and that an apply has reported.
func (j *Journal) SaveAnnounced(keys []string) error {
	text, _ := json.Marshal(keys) // cannot fail for strings
	return j.store.saveEntry(announcedFile, text)
}

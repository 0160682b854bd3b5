package journal

// SaveVisit saves under which name, and from which commit, the manifest was applied over ssh.
func (j *Journal) SaveVisit(text []byte) error { return j.store.saveEntry(visitFile, text) }

// ReadVisit returns the text of SaveVisit, or nil. Without it, the next apply counts as the first.
func (s Store) ReadVisit() []byte { return s.readEntry(visitFile) }

package journal

// SaveVisit saves the inventory host name and the commit with which the manifest was applied over ssh.
func (j *Journal) SaveVisit(text []byte) error { return j.store.saveEntry(visitFile, text) }

// ReadVisit returns the data saved by SaveVisit. If it returns nil, the next apply counts as the first.
func (s Store) ReadVisit() []byte { return s.readEntry(visitFile) }

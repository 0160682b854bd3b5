package journal

// SaveHelperCounts saves the counters of replies from provision helpers. The caller must hold the state lock.
func (s Store) SaveHelperCounts(text []byte) error { return s.saveEntry(helperCountsFile, text) }

// ReadHelperCounts returns the data saved by SaveHelperCounts. If it returns nil, the counters restart at zero.
func (s Store) ReadHelperCounts() []byte { return s.readEntry(helperCountsFile) }

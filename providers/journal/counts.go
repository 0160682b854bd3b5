package journal

// SaveHelperCounts saves how often the helpers of provision resources have answered what. The state must be locked.
func (s Store) SaveHelperCounts(text []byte) error { return s.saveEntry(helperCountsFile, text) }

// ReadHelperCounts returns the text of SaveHelperCounts, or nil. Without it, the counters begin at zero again.
func (s Store) ReadHelperCounts() []byte { return s.readEntry(helperCountsFile) }

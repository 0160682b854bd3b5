package journal

// SaveVisit saves under which name, and from which commit, the manifest was applied over ssh.
func (j *Journal) SaveVisit(text []byte) error { return j.saveChanged("visit", text) }

// ReadVisit returns the text of SaveVisit, or nil.
func (s Store) ReadVisit() []byte {
	text, _ := readFile(s.file("visit")) // without it, the next apply counts as the first
	return text
}

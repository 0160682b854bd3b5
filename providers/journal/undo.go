package journal

// SaveHold saves what an undo has taken back, for the applies that must not repeat it. An empty text removes the file.
func (j *Journal) SaveHold(text []byte) error { return j.saveChanged("hold", text) }

// ReadHold returns the text of SaveHold, or nil.
func (s Store) ReadHold() []byte {
	text, _ := readFile(s.file("hold")) // without it, the change is tried and judged again
	return text
}

// SaveChecks saves the last answers of the checks. An empty text removes the file.
func (j *Journal) SaveChecks(text []byte) error { return j.saveChanged("checks", text) }

// ReadChecks returns the text of SaveChecks, or nil.
func (s Store) ReadChecks() []byte {
	text, _ := readFile(s.file("checks")) // without it, each check counts as new
	return text
}

// SaveCheckForms saves the form in which each check has last passed. An empty text removes the file.
func (j *Journal) SaveCheckForms(text []byte) error { return j.saveChanged("check-forms", text) }

// ReadCheckForms returns the text of SaveCheckForms, or nil.
func (s Store) ReadCheckForms() []byte {
	text, _ := readFile(s.file("check-forms")) // without it, an edited check counts as new
	return text
}

// SaveAccess saves the last test of the key access. An empty text removes the file.
func (j *Journal) SaveAccess(text []byte) error { return j.saveChanged("access", text) }

// ReadAccess returns the text of SaveAccess, or nil.
func (s Store) ReadAccess() []byte {
	text, _ := readFile(s.file("access")) // without it, the list counts as new
	return text
}

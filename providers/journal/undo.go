package journal

// SaveHold saves what an undo has taken back, for the applies that must not repeat it. An empty text removes the file.
func (j *Journal) SaveHold(text []byte) error { return j.store.saveEntry(holdFile, text) }

// ReadHold returns the text of SaveHold, or nil. Without it, the change is tried and judged again.
func (s Store) ReadHold() []byte { return s.readEntry(holdFile) }

// SaveChecks saves the last answers of the checks. An empty text removes the file.
func (j *Journal) SaveChecks(text []byte) error { return j.store.saveEntry(checksFile, text) }

// ReadChecks returns the text of SaveChecks, or nil. Without it, each check counts as new.
func (s Store) ReadChecks() []byte { return s.readEntry(checksFile) }

// SaveCheckForms saves the form in which each check has last passed. An empty text removes the file.
func (j *Journal) SaveCheckForms(text []byte) error { return j.store.saveEntry(checkFormsFile, text) }

// ReadCheckForms returns the text of SaveCheckForms, or nil. Without it, an edited check counts as new.
func (s Store) ReadCheckForms() []byte { return s.readEntry(checkFormsFile) }

// SaveAccess saves the last test of the key access. An empty text removes the file.
func (j *Journal) SaveAccess(text []byte) error { return j.store.saveEntry(accessFile, text) }

// ReadAccess returns the text of SaveAccess, or nil. Without it, the list counts as new.
func (s Store) ReadAccess() []byte { return s.readEntry(accessFile) }

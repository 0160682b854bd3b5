package journal

import (
	"bytes"
	"os"
	"path/filepath"
	"strings"
)

// Entry is a file or a directory of the state.
type Entry int

// The entries of the state. Other packages write the exported ones. Their numbers mean nothing.
const (
	// Undo has the records for undo of an identity.
	Undo Entry = iota
	// Provisions has the keys of provision resources that no reply has confirmed.
	Provisions
	// Leavers lists the accounts that were pruned or closed.
	Leavers
	// KeptHomes lists the homes of pruned users.
	KeptHomes

	keyFile
	pauseOfAll
	backupsDir
	renamedDir

	journalFile
	holderFile
	pauseOfOne
	runsDir
	refusedDir
	inputsFile
	objectsFile
	standingFile
	keptGatesFile
	visitFile
	holdFile
	checksFile
	checkFormsFile
	accessFile
	questionsFile
	answersFile
	helperCountsFile
)

// layout names everything that settle keeps in the state directory. Each path comes from here, so the
// tests of trust and IsOwn miss nothing.
var layout = [...]row{
	keyFile:    {name: ".key"}, // the key of sums, so that a text cannot be guessed from its sum
	pauseOfAll: {name: ".paused"},
	backupsDir: {name: ".backup", isDir: true},  // RUN/… has the files that a run has replaced
	renamedDir: {name: ".renamed", isDir: true}, // IDENTITY has the new name of a manifest that had this one
	Provisions: {name: ".provision", isDir: true},
	Leavers:    {name: ".leavers"},
	KeptHomes:  {name: ".kept-homes"},

	journalFile:      {name: "journal"},
	holderFile:       {name: "lock"},
	pauseOfOne:       {name: "paused"},
	runsDir:          {name: "runs", isDir: true},    // RUN.json is the report of a run
	refusedDir:       {name: "refused", isDir: true}, // the runs that ended before their first resource; written without the lock
	Undo:             {name: "undo", isDir: true},
	inputsFile:       {name: "inputs"},
	objectsFile:      {name: "objects"},
	standingFile:     {name: "standing"},
	keptGatesFile:    {name: "kept-gates"},
	visitFile:        {name: "visit"},
	holdFile:         {name: "hold"},
	checksFile:       {name: "checks"},
	checkFormsFile:   {name: "check-forms"},
	accessFile:       {name: "access"},
	questionsFile:    {name: "questions"},
	answersFile:      {name: "answers"},
	helperCountsFile: {name: "helpers.json"},
}

type row struct {
	name  string
	isDir bool
}

// isShared reports whether all identities share the entry. It then lies beside their directories, none of which begins with a dot.
func (r row) isShared() bool { return strings.HasPrefix(r.name, ".") }

// Locate returns the path of an entry. A shared entry needs no identity.
func (s Store) Locate(e Entry) string {
	if layout[e].isShared() {
		return filepath.Join(s.Dir, layout[e].name)
	}
	return filepath.Join(s.Path(), layout[e].name)
}

// locateIn returns the path of an entry in the directory of any identity, whose name is already escaped.
func locateIn(dir, escaped string, e Entry) string {
	return filepath.Join(dir, escaped, layout[e].name)
}

// IsOwn reports whether settle keeps something of its own at a path, which is relative to
// the state directory. Everything else in that directory is left to the user.
func IsOwn(path string) bool {
	first, rest, _ := strings.Cut(filepath.ToSlash(path), "/")
	second, _, _ := strings.Cut(rest, "/")
	for _, r := range layout {
		name := second
		if r.isShared() {
			name = first
		}
		if strings.TrimSuffix(name, newSuffix) == r.name {
			return true
		}
	}
	return first == "."
}

// readEntry returns the content of a file, or nil. Each caller can do without a file that cannot be read.
func (s Store) readEntry(e Entry) []byte {
	text, _ := readFile(s.Locate(e))
	return text
}

// saveEntry replaces a file unless it has the text already. An empty text removes the file.
func (s Store) saveEntry(e Entry, text []byte) error {
	path := s.Locate(e)
	var err error
	switch {
	case bytes.Equal(text, s.readEntry(e)):
	case len(text) == 0:
		err = os.Remove(path)
	default:
		err = replaceFile(path, text)
	}
	if err != nil {
		return s.explain("save state", path, err)
	}
	return nil
}

package inputs

import (
	"io/fs"
	"path"
	"strings"
)

// hiddenEntry is a hidden file or directory that a pattern DIR/** leaves out.
type hiddenEntry struct {
	path    string
	pattern string // a pattern that would include it
}

// noteHidden records the hidden entries of dir, which is at or below base. Nobody expects .git to be an input.
func (w *walker) noteHidden(base, dir string, entries []fs.DirEntry) {
	for _, entry := range entries {
		if !strings.HasPrefix(entry.Name(), ".") || entry.Name() == ".git" {
			continue
		}
		switch name := path.Join(dir, entry.Name()); {
		case w.skips(name, entry.IsDir()):
		case entry.IsDir():
			w.hidden = append(w.hidden, hiddenEntry{name, name + "/**"})
		default:
			w.hidden = append(w.hidden, hiddenEntry{name, path.Join(base, "**/.*")})
		}
	}
}

// findLeftOut returns the first recorded entry of which no other pattern has added a file. files is sorted.
func (w *walker) findLeftOut(files []file) hiddenEntry {
	for _, entry := range w.hidden {
		if !hasPath(files, entry.path) && !hasBelow(files, entry.path) {
			return entry
		}
	}
	return hiddenEntry{}
}

package archive

import (
	"io/fs"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/settle-cm/settle/model/disk"
)

// An archive without `creates` records the top-level names that it unpacked, and is unpacked again if one goes missing.
// Only names that still exist at the end of the run are recorded, because a later command may move a binary or delete the
// sources.

// hiddenMark prefixes the fingerprint that is stored instead of a possibly secret name. An escaped name never contains it.
const hiddenMark = "#"

// listNames returns the names in a directory, sorted.
func listNames(dir fs.FS) (names []string, err error) {
	entries, err := fs.ReadDir(dir, ".")
	for _, e := range entries {
		names = append(names, e.Name())
	}
	return names, err
}

// keepPresent returns the names that exist in dir, encoded for the state: URL-escaped, or fingerprinted if they may be
// secret.
func (a *archive) keepPresent(dir string, names []string) (words []string) {
	for _, name := range names {
		switch _, err := os.Lstat(filepath.Join(dir, name)); {
		case err != nil:
		case a.isPrivate() || a.Redact.Redact(name) != name:
			words = append(words, hiddenMark+fingerprint(name))
		default:
			words = append(words, url.PathEscape(name))
		}
	}
	return words
}

// findGone returns the path of a recorded top-level file that is now missing, or "". If only its fingerprint was recorded,
// it returns the extraction directory and the property "content".
func (a *archive) findGone(v *view) (path, property string) {
	if len(a.creates) > 0 || len(v.last.entries) == 0 {
		return "", ""
	}
	if v.tree.Kind == disk.Missing {
		return a.extract, ""
	}
	names, err := listNames(os.DirFS(v.into))
	if err != nil {
		return "", "" // an unreadable directory is not evidence of a missing file
	}
	present := map[string]bool{}
	hidden := slices.ContainsFunc(v.last.entries, isHidden)
	for _, name := range names {
		present[url.PathEscape(name)] = true
		if hidden {
			present[hiddenMark+fingerprint(name)] = true
		}
	}
	for _, word := range v.last.entries {
		switch name, err := url.PathUnescape(word); {
		case present[word]:
		case err != nil || isHidden(word):
			return a.extract, "content"
		default:
			return filepath.Join(a.extract, name), ""
		}
	}
	return "", ""
}

func isHidden(word string) bool { return strings.HasPrefix(word, hiddenMark) }

// rememberEntries returns a function to call at the end of the run. It returns l, encoded with the unpacked top-level names
// that still exist.
func (t *attempt) rememberEntries(l lastState) func() string {
	return func() string {
		l.entries = t.keepPresent(t.view.into, t.names)
		return l.String()
	}
}

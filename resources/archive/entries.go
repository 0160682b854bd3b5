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

// An archive without creates remembers the entries at the top of its tree, and is unpacked again
// when one is gone. Only those count that the whole run has left: a later command may move a
// program to its place, or remove the sources that it has built.

// hiddenMark begins the fingerprint that stands for a name which may be a secret. No escaped name has it.
const hiddenMark = "#"

// listNames returns the names in a directory, sorted.
func listNames(dir fs.FS) (names []string, err error) {
	entries, err := fs.ReadDir(dir, ".")
	for _, e := range entries {
		names = append(names, e.Name())
	}
	return names, err
}

// keepPresent returns the words for those names that are in a directory.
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

// findGone returns the path of a remembered entry that is missing, "" when none is. For one
// whose name is hidden it returns the directory, and the property content.
func (a *archive) findGone(v *view) (path, property string) {
	if len(a.creates) > 0 || len(v.last.entries) == 0 {
		return "", ""
	}
	if v.tree.Kind == disk.Missing {
		return a.extract, ""
	}
	names, err := listNames(os.DirFS(v.into))
	if err != nil {
		return "", "" // without the right to list it, nothing is known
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

// rememberEntries returns a function for the end of the run, which adds the entries that are left
// to a last state.
func (t *attempt) rememberEntries(l lastState) func() string {
	return func() string {
		l.entries = t.keepPresent(t.view.into, t.names)
		return l.String()
	}
}

package bundle

import (
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
)

// Outside is the directory of a bundle for the files that its manifest finds outside of its own
// directory. It stands for the nearest directory above all of them, and has a link to the top of
// the bundle in the place of the manifest's directory. A manifest that is loaded through that link
// finds ../roles as it does in its checkout.
const Outside = ".settle-outside"

// entrance is the link to that link.
const entrance = Outside + "/.entrance"

// Enclose renames the entries whose names begin with ../ into Outside, and adds the directories and
// links that lead there. dir is the manifest's directory, and levels the most ../ of a name. The
// link gets the name alias if that is free, because programs such as docker compose go by the name
// of their working directory.
func Enclose(entries []Entry, dir string, levels int, alias string) []Entry {
	if levels == 0 {
		return entries
	}
	top := filepath.Join(dir, strings.Repeat("../", levels))
	inside := func(name string) string {
		below, _ := filepath.Rel(top, filepath.Join(dir, name)) // both are absolute
		return path.Join(Outside, filepath.ToSlash(below))
	}
	entries = slices.Clone(entries)
	for i, e := range entries {
		if strings.HasPrefix(e.Name, "../") {
			entries[i].Name = inside(e.Name)
		}
	}
	for up := 1; up <= levels; up++ {
		name := strings.Repeat("../", up)
		entries = append(entries, Entry{Name: inside(name), Type: fs.ModeDir, From: filepath.Join(dir, name)})
	}
	own := inside(".")
	back := path.Clean(strings.Repeat("../", strings.Count(own, "/")))
	entries = append(entries, Entry{Name: own, Type: fs.ModeSymlink, Link: back})
	if other := path.Join(path.Dir(own), alias); alias != "" && !slices.ContainsFunc(entries, func(e Entry) bool { return e.Name == other }) {
		own, entries = other, append(entries, Entry{Name: other, Type: fs.ModeSymlink, Link: back})
	}
	return append(entries, Entry{Name: entrance, Type: fs.ModeSymlink, Link: strings.TrimPrefix(own, Outside+"/")})
}

// Entrance returns the directory from which the manifest of an unpacked bundle has to be loaded.
func Entrance(dir string) string {
	target, err := os.Readlink(filepath.Join(dir, entrance))
	if err != nil {
		return dir
	}
	return filepath.Join(dir, Outside, target)
}

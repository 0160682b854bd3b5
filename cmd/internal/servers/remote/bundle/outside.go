package bundle

import (
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
)

// Outside is the bundle subdirectory for files from outside the manifest's directory. It mirrors the nearest common
// ancestor of those files, with a symlink to the bundle's root in place of the manifest's directory. A manifest loaded
// through that symlink finds a path such as ../roles just as in the checkout.
const Outside = ".settle-outside"

// entrance is a symlink with a fixed name. It points to the symlink through which the manifest must be loaded.
const entrance = Outside + "/.entrance"

// Enclose moves entries whose names begin with ../ under Outside, and adds the directories and symlinks needed to reach
// them. dir is the manifest's directory, and levels is the largest number of ../ in any name. If the name alias is free,
// the manifest is loaded through a symlink of that name, because programs such as docker compose use the name of their
// working directory.
func Enclose(entries []Entry, dir string, levels int, alias string) []Entry {
	if levels == 0 {
		return entries
	}
	top := filepath.Join(dir, strings.Repeat("../", levels))
	inside := func(name string) string {
		below, _ := filepath.Rel(top, filepath.Join(dir, name)) // cannot fail: both paths are absolute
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

// Entrance returns the directory from which to load the manifest of the bundle unpacked in dir.
func Entrance(dir string) string {
	target, err := os.Readlink(filepath.Join(dir, entrance))
	if err != nil {
		return dir
	}
	return filepath.Join(dir, Outside, target)
}

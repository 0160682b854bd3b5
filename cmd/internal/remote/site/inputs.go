package site

import (
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/bmatcuk/doublestar/v4"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/fileset"
)

// addInput records the local files that one item of `inputs` stands for, except excluded and generated files.
func (i *inspector) addInput(read model.ReadPath) {
	base, isLocal := Local(read.Path)
	if !isLocal {
		return
	}
	if read.Pattern != "" {
		options := []doublestar.GlobOption{doublestar.WithNoHidden(), doublestar.WithNoFollow(), doublestar.WithFilesOnly()}
		matches, _ := doublestar.Glob(os.DirFS(base), read.Input.Rest, options...) // the host reports a bad pattern
		for _, name := range matches {
			if name = filepath.Join(base, name); read.Input.IsSource(elsewhere + name) {
				i.Named = append(i.Named, name)
			}
		}
		return
	}
	if info, err := os.Stat(base); err == nil && info.IsDir() {
		i.addInputDirectory(base, read.Input)
	} else if read.Input.IsSource(read.Path) {
		i.Named = append(i.Named, base)
	}
}

// addInputDirectory records the files in a directory under `inputs` one by one, because Named would send all of it.
func (i *inspector) addInputDirectory(dir string, in *fileset.Input) {
	_, fate := i.Find(dir)
	visit := func(name string, entry fs.DirEntry, err error) error {
		below, _ := within(dir, name)
		switch {
		case err != nil, below == ".": // the host reports what is missing
		case skipsInDirectory(entry, fate) || entry.IsDir() && in.ExcludeInDir.Cover(elsewhere+name, true):
			if entry.IsDir() {
				return fs.SkipDir
			}
		case in.IsSource(elsewhere+name) && i.isOrdinaryFile(name):
			i.Named = append(i.Named, name)
		}
		return nil
	}
	_ = filepath.WalkDir(dir+"/", visit) // visit returns no error; the slash follows a symlink
}

// skipsInDirectory reports whether an entry is left to the rules for unreferenced files. That holds for hidden files, such
// as an ignored .env, in a directory that is sent anyway. dirFate is the Fate of the directory under `inputs`.
func skipsInDirectory(entry fs.DirEntry, dirFate Fate) bool {
	return entry.Name() == ".git" || dirFate == Sent && strings.HasPrefix(entry.Name(), ".")
}

// isOrdinaryFile reports whether a path leads to a regular file that is no private key, password or part of an inventory.
// These are sent only if the manifest references them directly, so that `inputs: .` does not give them to every host.
func (i *inspector) isOrdinaryFile(file string) bool {
	info, err := os.Stat(file)
	if err != nil || !info.Mode().IsRegular() {
		return false
	}
	name, fate := i.Find(file)
	if fate != Untracked && fate != Outside && fate != Linked {
		return fate == Sent
	}
	fate, _ = (&scanner{Site: i.Site}).judgeSecret(name) // an unreadable file counts as a key
	return fate == Sent
}

package site

import (
	"io/fs"
	"os"
	"path/filepath"

	"github.com/bmatcuk/doublestar/v4"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/budget"
	"github.com/settle-cm/settle/model/fileset"
)

// addInput records the local files that one item of `inputs` stands for, except excluded and generated files.
func (i *inspector) addInput(read model.ReadPath) {
	base, isLocal := Local(read.Path)
	if !isLocal {
		return
	}
	if read.Pattern != "" {
		if budget.CheckBraces(read.Input.Rest) != nil { // the loader reports it
			return
		}
		options := []doublestar.GlobOption{doublestar.WithNoHidden(), doublestar.WithNoFollow(), doublestar.WithFilesOnly()}
		matches, _ := doublestar.Glob(os.DirFS(base), read.Input.Rest, options...) // the host reports a bad pattern
		for _, name := range matches {
			if name = filepath.Join(base, name); read.Input.IsSource(elsewhere + name) {
				i.Named = append(i.Named, name)
			}
		}
		if read.Input.Rest == "**" {
			i.addHidden(base, read.Input)
		}
		return
	}
	if info, err := os.Stat(base); err == nil && info.IsDir() {
		i.addInputDirectory(base, read.Input)
		i.addHidden(base, read.Input)
	} else if read.Input.IsSource(read.Path) {
		i.Named = append(i.Named, base)
	}
}

// addHidden records the Hidden files below a directory under `inputs`, because they are inputs of the command too.
// The manifest's own directory adds none, so that `inputs: .` does not send .env.
func (i *inspector) addHidden(dir string, in *fileset.Input) {
	top, _ := i.Find(dir)
	if top == "." {
		return
	}
	for _, name := range i.Held(Hidden) {
		if !IsBelow(name, top) {
			continue
		}
		file := i.path(name)
		if info, err := os.Lstat(file); err == nil && info.IsDir() {
			i.addInputDirectory(file, in)
		} else if in.IsSource(elsewhere+file) && i.isSentWith(Hidden, file) {
			i.Named = append(i.Named, file)
		}
	}
}

// addInputDirectory records the files in a directory under `inputs` one by one, because Named would send all of it.
func (i *inspector) addInputDirectory(dir string, in *fileset.Input) {
	i.InputDirs = append(i.InputDirs, dir)
	_, dirFate := i.Find(dir)
	visit := func(name string, entry fs.DirEntry, _ error) error { // the host reports what is missing
		switch {
		case entry == nil:
		case entry.IsDir():
			if entry.Name() == ".git" || in.ExcludeInDir.Cover(elsewhere+filepath.Clean(name), true) {
				return fs.SkipDir
			}
		case entry.Name() != ".git" && in.IsSource(elsewhere+name) && i.isSentWith(dirFate, name):
			i.Named = append(i.Named, name)
		}
		return nil
	}
	_ = filepath.WalkDir(dir+"/", visit) // visit returns no error; the slash follows a symlink
}

// isSentWith reports whether a directory under `inputs` sends a file in it. A directory that is sent anyway adds no
// withheld file, so that `inputs: .` does not give every git-ignored file to the hosts. A withheld directory, such as
// prebuilt artifacts, sends its regular files except private keys and passwords. A Hidden directory also keeps its
// git-ignored files back.
func (i *inspector) isSentWith(dirFate Fate, file string) bool {
	name, fate := i.Find(file)
	if dirFate == Sent || fate.IsNeverSent() {
		return fate == Sent
	}
	if dirFate == Hidden && i.common.isGitIgnored(name) {
		return false
	}
	if info, err := os.Stat(file); err != nil || !info.Mode().IsRegular() {
		return false
	}
	fate, _ = (&scanner{Site: i.Site}).judgeSecret(name) // an unreadable file counts as a key
	return fate == Sent && !isSeed(file)
}

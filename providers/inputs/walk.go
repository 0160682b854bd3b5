package inputs

import (
	"errors"
	"io/fs"
	"os"
	"path"
	"slices"
	"strings"
	"syscall"

	"github.com/bmatcuk/doublestar/v4"

	"github.com/settle-cm/settle/model/fileset"
)

// walker finds the files that the patterns of one query match.
type walker struct {
	Query
	dirs   map[string][]fs.DirEntry // the directories that have been read, by absolute path
	hidden []hiddenEntry            // the entries that a pattern DIR/** has left out
	only   []fileset.Pattern        // if not nil, the walk is limited to these directory trees
}

// dropUnrelated removes the command's own outputs from q if no pattern can match them. Commands with the same inputs and
// different outputs then have equal queries.
func (q *Query) dropUnrelated() {
	var patterns []fileset.Pattern
	for _, text := range q.Patterns {
		if IsPattern(text) {
			patterns = append(patterns, fileset.Pattern{Base: fileset.Parse(q.Dir, text).Base})
		}
	}
	isUnrelated := func(name string) bool { return !slices.ContainsFunc(patterns, fileset.Pattern{Base: name}.MayOverlap) }
	q.Except = slices.DeleteFunc(slices.Clone(q.Except), func(name string) bool { return isUnrelated(path.Clean(name)) })
	if !slices.ContainsFunc(q.Outputs.Include, func(p fileset.Pattern) bool { return !isUnrelated(p.Base) }) {
		q.Outputs = fileset.Set{}
	}
}

// skips reports whether patterns leave out the file or, with isDir, everything in the directory.
func (q *Query) skips(name string, isDir bool) bool {
	if len(q.Except)+len(q.Exclude)+len(q.Outputs.Include) == 0 {
		return false
	}
	name = absolute(q.Dir, name)
	if !isDir && slices.Contains(q.Except, name) {
		return true
	}
	name = path.Clean(name)
	return q.Exclude.Cover(name, isDir) || q.Outputs.Contains(name, isDir)
}

// walk adds the files below base that glob matches. It does not enter symlinks to directories. Without withHidden, a
// hidden name matches only if the glob has its dot.
func (w *walker) walk(files []file, base, glob string, withHidden bool) ([]file, error) {
	add := func(name string, _ fs.DirEntry) error {
		if base != "." {
			name = strings.TrimSuffix(base, "/") + "/" + name
		}
		if !w.skips(name, false) && !w.isOutside(name, false) {
			files = append(files, file{path: name})
		}
		return nil
	}
	options := []doublestar.GlobOption{doublestar.WithNoFollow(), doublestar.WithFilesOnly(), doublestar.WithFailOnIOErrors()}
	if !withHidden {
		options = append(options, doublestar.WithNoHidden())
	}
	tree := directory{FS: os.DirFS(absolute(w.Dir, base)), walker: w, base: base, notesHidden: (glob == "**" || glob == "**/*") && !withHidden}
	err := doublestar.GlobWalk(tree, glob, add, options...)
	return files, err
}

// walkInput adds the files that one pattern of `inputs` matches. It may add a file twice.
func (w *walker) walkInput(files []file, pattern string) ([]file, error) {
	base, glob := doublestar.SplitPattern(pattern)
	files, err := w.walk(files, base, glob, false)
	if err != nil || w.WithHidden == nil {
		return files, err
	}
	generated := walker{Query: w.Query, dirs: w.dirs, only: w.WithHidden}
	return generated.walk(files, base, glob, true)
}

// isOutside reports whether w.only leaves out the file or, with isDir, everything in the directory.
func (w *walker) isOutside(name string, isDir bool) bool {
	if w.only == nil {
		return false
	}
	name = path.Clean(absolute(w.Dir, name))
	if isDir {
		return !slices.ContainsFunc(w.only, fileset.Pattern{Base: name, Rest: "**"}.MayOverlap)
	}
	return !(&fileset.Set{Include: w.only}).Contains(name, false)
}

// walkOutput adds the files that one item of `generates` stands for.
func (w *walker) walkOutput(files []file, text string) (_ []file, err error) {
	p := fileset.Parse(".", text)
	before := len(files)
	if p.Rest != "" {
		files, err = w.walk(files, p.Base, p.Rest, true)
		if tree, _ := p.Tree(); tree != p && err == nil {
			files, err = w.walk(files, tree.Base, tree.Rest, true)
		}
	}
	if len(files) == before && err == nil { // a plain path, or a name such as [id].js
		var kind state
		_, kind, err = look(absolute(w.Dir, text))
		if kind == isDirectory {
			return w.walk(files, text, "**", true)
		}
		if kind == isFile {
			files = append(files, file{path: text})
		}
	}
	if errors.Is(err, fs.ErrNotExist) || errors.Is(err, syscall.ENOTDIR) {
		return files, nil
	}
	return files, err
}

// directory is the tree below the base of a pattern. It reads each directory once, and excluded directories not at all.
type directory struct {
	fs.FS
	walker      *walker
	base        string
	notesHidden bool
}

// ReadDir returns the entries of a directory.
func (d directory) ReadDir(name string) ([]fs.DirEntry, error) {
	w, dir := d.walker, path.Join(d.base, name)
	if w.skips(dir, true) || w.isOutside(dir, true) {
		return nil, nil
	}
	key := absolute(w.Dir, dir)
	entries, isKnown := w.dirs[key]
	if !isKnown {
		var err error
		if entries, err = fs.ReadDir(d.FS, name); err != nil {
			return nil, err
		}
		w.dirs[key] = entries
	}
	if d.notesHidden {
		w.noteHidden(d.base, dir, entries)
	}
	return entries, nil
}

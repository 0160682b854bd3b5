// Package varsfrom selects the variable files that a type's `vars_from` refers to on this host, which may depend on facts.
// Package eval calls it. Start at Folder.Choose.
package varsfrom

import (
	"errors"
	"io/fs"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/manifests/internal/ansible/rolevars"
	"github.com/settle-cm/settle/manifests/internal/ansible/templates"
	"github.com/settle-cm/settle/manifests/outside"
	"github.com/settle-cm/settle/manifests/parse"
	"github.com/settle-cm/settle/manifests/shape"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/value"
)

// Folder is the directory that defines a type, such as a role.
type Folder struct {
	shape.Reader        // reports errors under `vars_from`
	Dir          string // absolute

	ReadFile func(path string) ([]byte, error)
	List     func(dir string) ([]string, error)                   // may be nil
	Evaluate func(path *yaml.Node, isAnsible bool) (string, bool) // substitutes facts into a path; false on failure
}

// File is the file selected for one `vars_from` entry.
type File struct {
	Path      model.Value // empty if no file was selected
	IsAnsible bool
	Rank      rolevars.Rank

	Alternatives []outside.Parsed // the files that any host might select
	IsUnknown    bool             // the facts in the path are unknown
	Missing      model.Problems   // the error if none of the candidate files exists
}

// Choose returns the files that `vars_from` selects, in reading order. It returns false after reporting an error.
func (f Folder) Choose(n *yaml.Node) (files []File, ok bool) {
	named, ok := outside.ListNamedFiles(f.Reader, n)
	for _, e := range named {
		file := File{Path: e.Path, IsAnsible: e.IsAnsible, Rank: rolevars.RankOf(e.Path.Text)}
		if e.IsChoice() || hasFact(e.Path.Text, e.IsAnsible) {
			file = f.chooseFirst(e)
		}
		files = append(files, file)
	}
	for _, e := range named {
		if main := rolevars.VarsOf(e.Path.Text); e.IsAnsible && main != "" {
			files = f.addImplied(files, main, e.Path.Pos)
		}
	}
	slices.SortStableFunc(files, func(a, b File) int { return a.order() - b.order() })
	return files, ok
}

// order returns the file's sort key. Ansible files come first, because they declare variables.
func (f File) order() int {
	if !f.IsAnsible {
		return int(rolevars.Included) + 1
	}
	return int(f.Rank)
}

var inserted = model.Pattern(`\$\{.*?\}|\{\{.*?\}\}`)

func hasFact(path string, isAnsible bool) bool {
	return value.HasExpression(path) || isAnsible && strings.Contains(path, "{{")
}

func (f Folder) abs(path string) string {
	abs, _ := templates.Locate(f.File, f.Dir, path)
	return abs
}

func (f Folder) exists(path string) bool {
	_, err := f.ReadFile(f.abs(path))
	return !errors.Is(err, fs.ErrNotExist)
}

// list returns the paths of the files below a directory.
func (f Folder) list(dir string) (paths []string) {
	if f.List != nil {
		names, _ := f.List(f.abs(dir)) // the directory need not exist
		for _, name := range names {
			paths = append(paths, filepath.Join(dir, name))
		}
	}
	return paths
}

// addImplied adds a role's vars/main, unless an entry already lists it. As in Ansible, it may be a file or a directory of
// files.
func (f Folder) addImplied(files []File, main string, pos model.Pos) []File {
	paths := []string{main + ".yml", main + ".yaml", main + ".json"}
	if first := slices.IndexFunc(paths, f.exists); first >= 0 {
		paths = paths[first : first+1]
	} else {
		paths = slices.DeleteFunc(f.list(main), func(path string) bool {
			return filepath.Base(path)[0] == '.' || !slices.Contains([]string{"", ".yml", ".yaml", ".json"}, filepath.Ext(path))
		})
	}
	for _, path := range paths {
		if !slices.ContainsFunc(files, func(named File) bool { return f.abs(named.Path.Text) == f.abs(path) }) {
			files = append(files, File{Path: model.Value{Pos: pos, Text: path}, IsAnsible: true, Rank: rolevars.Vars})
		}
	}
	return files
}

// chooseFirst selects the first existing file among an entry's candidates.
func (f Folder) chooseFirst(e outside.NamedFile) File {
	file := File{IsAnsible: e.IsAnsible, Rank: rolevars.RankOf(e.Path.Text)}
	var tried []string
	for _, path := range append([]model.Value{e.Path}, e.Fallbacks...) {
		if e.IsAnsible && hasFact(path.Text, true) { // in Ansible, only include_vars can select a file by a fact
			file.Rank = rolevars.Included
		}
		for _, other := range f.listMatches(path.Text) {
			file.Alternatives = append(file.Alternatives, f.Peek(other))
		}
		if file.Path.Text != "" || file.IsUnknown {
			continue
		}
		text, ok := path.Text, true
		if hasFact(text, e.IsAnsible) {
			text, ok = f.Evaluate(&yaml.Node{Kind: yaml.ScalarNode, Style: yaml.DoubleQuotedStyle, Value: text, Line: path.Line, Column: path.Column}, e.IsAnsible)
		}
		if file.IsUnknown, tried = !ok, append(tried, parse.Quote(text)); ok && f.exists(text) {
			file.Path = model.Value{Pos: path.Pos, Text: text}
		}
	}
	if file.Path.Text != "" || file.IsUnknown || e.IsOptional {
		return file
	}
	p := f.Problem(e.Path.Pos, "none of these files exists: "+strings.Join(tried, ", "), "add one for this machine, or write optional: true")
	if file.Missing = (model.Problems{p}); len(file.Alternatives) == 0 { // no host can have a matching file
		f.Sink.Refuse(p)
	}
	return file
}

// listMatches returns the existing files that path can match for any values of its facts.
func (f Folder) listMatches(path string) []string {
	fixed := inserted().Split(filepath.Clean(path), -1)
	if len(fixed) == 1 {
		return slices.DeleteFunc(fixed, func(path string) bool { return !f.exists(path) })
	}
	dir := filepath.Dir(fixed[0])
	for i := range fixed {
		fixed[i] = regexp.QuoteMeta(strings.ToValidUTF8(fixed[i], ""))
	}
	pattern := regexp.MustCompile("^" + strings.Join(fixed, "[^/]*") + "$")
	return slices.DeleteFunc(f.list(dir), func(path string) bool { return !pattern.MatchString(path) })
}

// Peek parses a file that this host may not use, and ignores its errors. After an error, the result is empty.
func (f Folder) Peek(path string) outside.Parsed {
	abs, show := templates.Locate(f.File, f.Dir, path)
	data, _ := f.ReadFile(abs)
	ignored := entry.NewSink(show)
	ignored.Budget = f.Sink.Budget
	parsed, ok := outside.Parse(outside.File{Path: show, Bytes: data, Ansible: true}, ignored)
	if !ok {
		parsed.Root = nil
	}
	return parsed
}

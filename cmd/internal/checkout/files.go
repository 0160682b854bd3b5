package checkout

import (
	"cmp"
	"context"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/settle-cm/settle/cmd/internal/git"
)

// file is a file or submodule of a checkout.
type file struct {
	name         string // relative to the top of the checkout
	isSubmodule  bool
	isSymlink    bool
	isExecutable bool   // in the work tree
	tracked      string // git's object id for its content in the work tree; "" if it is deleted
}

// describe returns the id of a tracked file's content, and its execute bit.
func (f *file) describe() string { return f.tracked + " " + strconv.FormatBool(f.isExecutable) }

// fileSet has files by name.
type fileSet map[string]*file

func (s fileSet) add(name string) *file {
	if s[name] == nil {
		s[name] = &file{name: name}
	}
	return s[name]
}

// listFiles returns the tracked files of the checkout at top that match one of the patterns, sorted by name.
// It reads only modified files, because git has the ids of the others.
func listFiles(ctx context.Context, repository git.Repository, top string, patterns []inputPattern) ([]*file, error) {
	all := fileSet{}
	var err error
	list := func(args ...string) []string {
		out, failure := repository.Run(ctx, args...)
		err = cmp.Or(err, failure)
		return strings.FieldsFunc(string(out), func(r rune) bool { return r == 0 })
	}
	for _, line := range list("ls-tree", "-r", "-z", "HEAD") { // MODE TYPE ID<tab>NAME
		about, name, _ := strings.Cut(line, "\t")
		all.add(name).isSubmodule = strings.Contains(about, " commit ")
	}
	for _, line := range list("ls-files", "-z", "--stage") { // MODE ID STAGE<tab>NAME
		about, name, _ := strings.Cut(line, "\t")
		mode, about, _ := strings.Cut(about, " ")
		f := all.add(name)
		f.tracked, _, _ = strings.Cut(about, " ")
		f.isExecutable, f.isSymlink = mode == "100755", mode == "120000"
	}
	var edited []*file
	for _, name := range list("ls-files", "-z", "--modified") {
		edited = append(edited, all.add(name))
	}
	if err != nil {
		return nil, err
	}
	files := slices.SortedFunc(maps.Values(all), func(a, b *file) int { return strings.Compare(a.name, b.name) })
	isMatched := map[*file]bool{}
	for _, p := range patterns {
		for _, f := range p.listCandidates(files) {
			isMatched[f] = isMatched[f] || p.matches(f) || f.tracked != "" && p.matchesHidden(f)
		}
	}
	isUnmatched := func(f *file) bool { return !isMatched[f] }
	return slices.DeleteFunc(files, isUnmatched), hashEdited(ctx, repository, top, slices.DeleteFunc(edited, isUnmatched))
}

// listCandidates returns, in order, the files that p may match: its base, a submodule above the base, and the files that begin
// with p's text before the first wildcard. Comparing each pattern with the whole checkout would take quadratic time.
func (p inputPattern) listCandidates(sorted []*file) (files []*file) {
	for name := p.base; name != "."; name = filepath.Dir(name) {
		if f := findFile(sorted, name); f != nil {
			files = slices.Insert(files, 0, f)
		}
	}
	prefix := strings.TrimPrefix(p.base+"/", "./") + p.rest[:max(0, strings.IndexAny(p.rest, `*?[{\`))]
	for at, _ := slices.BinarySearchFunc(sorted, prefix, compareName); at < len(sorted) && strings.HasPrefix(sorted[at].name, prefix); at++ {
		files = append(files, sorted[at])
	}
	return files
}

func compareName(f *file, name string) int { return strings.Compare(f.name, name) }

// findFile returns the file with this name, or nil.
func findFile(sorted []*file, name string) *file {
	if at, exists := slices.BinarySearchFunc(sorted, name, compareName); exists {
		return sorted[at]
	}
	return nil
}

// gitQuoting escapes a file name for use between double quotes in git's input.
var gitQuoting = strings.NewReplacer(`\`, `\\`, `"`, `\"`, "\n", `\n`, "\r", `\r`)

// hashEdited sets the ids of modified and deleted files from the work tree. git computes them, because it may
// convert a file first, as for line endings or LFS.
func hashEdited(ctx context.Context, repository git.Repository, top string, edited []*file) error {
	var names strings.Builder
	var ids []*string
	for _, f := range edited {
		switch info, err := os.Stat(filepath.Join(top, f.name)); {
		case err != nil:
			f.tracked = ""
		case info.Mode().IsRegular():
			names.WriteString(`"` + gitQuoting.Replace(f.name) + "\"\n")
			ids, f.isExecutable = append(ids, &f.tracked), info.Mode()&0o100 != 0
		}
	}
	if len(ids) == 0 {
		return nil
	}
	out, err := repository.RunWithInput(ctx, names.String(), "hash-object", "--stdin-paths")
	lines := strings.Fields(string(out))
	for i := range min(len(ids), len(lines)) {
		*ids[i] = lines[i]
	}
	return err
}

package inputs

import (
	"fmt"
	"io/fs"
	"maps"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/settle-cm/settle/model/fileset"
)

func TestBuildsWithTheSameSourcesShareOneScan(t *testing.T) {
	dir, m := t.TempDir(), &Memory{}
	write(t, dir, "a.go", "one", "bin/two", "out/a/x.o", "out/b/.c/y.o")
	defer m.Share()()
	outputs := []string{"one", "bin/two", "missing", "out/a", "out/b"}
	for i, own := range outputs {
		q := Query{ID: own, Dir: dir, Patterns: []string{"**/*.go", "docs/**"}, Key: key, Except: []string{dir + "/" + own}}
		q.Outputs.Include = []fileset.Pattern{fileset.Parse(dir, own)}
		q.WithHidden = []fileset.Pattern{fileset.Parse(dir, outputs[(i+1)%len(outputs)]+"/**")}
		if _, err := m.Find(t.Context(), q); err != nil {
			t.Fatal(err)
		}
	}
	if n := len(m.cache.shared.scans); n != 1 {
		t.Errorf("%d scans", n)
	}
}

func TestOutputsThatAPatternReachesStayInTheQuery(t *testing.T) {
	dir, m := t.TempDir(), &Memory{}
	write(t, dir, "a.go", "b.go", "x/gen/c.go", "x/gen/.d/e.go", "x/.f.go", "{id}/g", "{id}/h", "y/.z/i.c")
	defer m.Share()()
	for _, row := range []struct{ pattern, own, other, want string }{
		{"**/*.go", "none", "none", "a.go b.go x/gen/c.go"},
		{"**/*.go", "b.go", "none", "a.go x/gen/c.go"},
		{"**/*.go", "x", "none", "a.go b.go"},
		{"**/*.go", "x/*/c.*", "none", "a.go b.go"},
		{"**/*.go", "none", "x/gen", "a.go b.go x/gen/.d/e.go x/gen/c.go"},
		{"**/*.go", "none", "*/gen", "a.go b.go x/gen/.d/e.go x/gen/c.go"},
		{"**/*.c", "x", "y", "y/.z/i.c"},
		{"**/*.c", "y", "x", ""},
		{"[ab].go", "b.go", "none", "a.go"},
		{"{*.go,y/z}", "b.go", "none", "a.go"},
		{"x/gen", "x/gen/c.go", "none", "x/gen/.d/e.go"},
		{"{id}", "{id}/g", "none", "{id}/h"},
	} {
		q := Query{Dir: dir, Patterns: []string{row.pattern}, WithHidden: []fileset.Pattern{fileset.Parse(dir, row.other+"/**")}}
		q.Outputs.Include = []fileset.Pattern{fileset.Parse(dir, row.own)}
		found, err := m.Find(t.Context(), q)
		if err != nil {
			t.Fatal(err)
		}
		if got := strings.Join(found.ListPaths(), " "); got != row.want {
			t.Errorf("%+v: found %s", row, got)
		}
	}
}

func TestOnlyOutputDirectoriesOfSeveralBuildsAreSearched(t *testing.T) {
	dir := t.TempDir()
	write(t, dir, "a.go", ".git/HEAD", ".venv/lib/b.py", "out/sub/c.o", "other/d.o", "web/node_modules/e.js")
	for name, row := range map[string]struct{ creates, own, other, want string }{
		"two builds":               {"none", "out", "other", "other out out/sub"},
		"a single build":           {"none", "out", "", ""},
		"a directory in creates":   {".venv", "none", "other", "other"},
		"the whole project":        {"none", ".", "other", "other"},
		"a pattern in the project": {"none", "*.o", "other", "other"},
		"a pattern in a directory": {"none", "web/*.css", "other", "other"},
	} {
		q := Query{Dir: dir, Patterns: []string{"**/*.go"}, Except: []string{dir + "/" + row.creates}}
		q.Outputs.Include = []fileset.Pattern{fileset.Parse(dir, row.own)}
		if row.other != "" {
			q.WithHidden = []fileset.Pattern{fileset.Parse(dir, row.other+"/**")}
		}
		v := new(cache).openView()
		v.dropUnmatched(&q)
		if got := strings.ReplaceAll(strings.Join(slices.Sorted(maps.Keys(v.dirs)), " "), dir+"/", ""); got != row.want {
			t.Errorf("%s: read %q, want %q", name, got, row.want)
		}
	}
}

// describeWalk returns all that a walk for q finds.
func describeWalk(q Query, dirs map[string][]fs.DirEntry) string {
	w := walker{Query: q, dirs: dirs}
	files, unmatched, err := w.listFiles(0)
	links := slices.DeleteFunc(w.links, func(l link) bool { return l.path == "broken" }) // findLeftOutLink passes over it
	return fmt.Sprint(names(files), unmatched, err, w.hidden, links)
}

// The digest of the inputs must not depend on dropUnmatched, or an upgrade would run commands again.
func TestDroppedOutputsDoNotChangeAWalk(t *testing.T) {
	dir := t.TempDir()
	write(t, dir, "a.go", "lib/b.go", "plain/c.o", "plain/.d/e.o", "gen/f.go", "deep/x/.y/g.go", "linked/h.o", "{id}/i", "closed/in/j.o")
	for name, target := range map[string]string{"linked/lib": "../lib", "alias": "plain", "alias.go": "plain", "broken": "nothing"} {
		if err := os.Symlink(target, dir+"/"+name); err != nil {
			t.Fatal(err)
		}
	}
	if err := os.Chmod(dir+"/closed/in", 0); err != nil { // no effect for root
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = os.Chmod(dir+"/closed/in", 0o700) }) // otherwise TempDir reports the error
	patterns := []string{
		"**/*.go", "**/*.o", "**", "*", "*/*.go", "**/.*/*", "plain", "plain/**", "plain/.d", "deep/**/*.go", "linked/lib/*.go", "linked/*/*.go",
		"alias/*.o", "{gen/*.go,lib/b.go}", "{plain,gen}/c.o", "{id}", "lib/{../gen,x}/*.go", `gen/\f.go`,
	}
	outputs := []string{"plain", "plain/.d", "gen", "deep", "deep/*/.y", "linked", "alias", "alias.go", "broken", "{id}/i", "closed", "missing", "."}
	v := new(cache).openView()
	for _, pattern := range patterns {
		for _, own := range outputs {
			for _, other := range outputs {
				generates := Query{Dir: dir, Patterns: []string{pattern}, WithHidden: []fileset.Pattern{fileset.Parse(dir, other+"/**")}}
				creates := generates
				generates.Outputs.Include, creates.Except = []fileset.Pattern{fileset.Parse(dir, own)}, []string{dir + "/" + own}
				for _, q := range []Query{generates, creates} {
					want := describeWalk(q, v.dirs)
					v.dropUnmatched(&q)
					if got := describeWalk(q, v.dirs); got != want {
						t.Errorf("%s with the outputs %s and %s: got %s, want %s", pattern, own, other, got, want)
					}
				}
			}
		}
	}
}

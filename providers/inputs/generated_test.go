package inputs

import (
	"strings"
	"testing"

	"github.com/settle-cm/settle/model/fileset"
)

func TestBuildsWithTheSameSourcesShareOneScan(t *testing.T) {
	dir, m := t.TempDir(), &Memory{}
	write(t, dir, "a.go", "one", "bin/two")
	defer m.Share()()
	outputs := []string{"one", "bin/two", "missing"}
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
	write(t, dir, "a.go", "b.go", "x/gen/c.go", "x/gen/.d/e.go", "x/.f.go", "{id}/g", "{id}/h")
	defer m.Share()()
	for _, row := range []struct{ pattern, own, other, want string }{
		{"**/*.go", "none", "none", "a.go b.go x/gen/c.go"},
		{"**/*.go", "b.go", "none", "a.go x/gen/c.go"},
		{"**/*.go", "x", "none", "a.go b.go"},
		{"**/*.go", "x/*/c.*", "none", "a.go b.go"},
		{"**/*.go", "none", "x/gen", "a.go b.go x/gen/.d/e.go x/gen/c.go"},
		{"**/*.go", "none", "*/gen", "a.go b.go x/gen/.d/e.go x/gen/c.go"},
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

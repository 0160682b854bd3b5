package inputs

import (
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/fileset"
)

func TestWhenALoopListsAPatternAgain(t *testing.T) {
	loop, other, none := model.Pos{File: "m", Line: 1}, model.Pos{File: "m", Line: 2}, model.Pos{}
	for _, c := range []struct {
		name, output   string    // output is "" for a command without `generates`
		writer, reader model.Pos // of their loops
		isListedAgain  bool
	}{
		{"after an unrelated file", "a.o", loop, loop, false},
		{"after an unrelated file of another loop", "a.o", other, loop, false},
		{"after an item without outputs", "", loop, loop, false},
		{"after a matching file", "gen/new.h", loop, loop, true},
		{"after a directory", "gen", loop, loop, true},
		{"after a pattern", "gen/*.c", loop, loop, true},
		{"after another loop without outputs", "", other, loop, true},
		{"after a single command", "a.o", none, loop, true},
		{"in another loop", "a.o", loop, other, true},
		{"outside a loop", "a.o", loop, none, true},
	} {
		t.Run(c.name, func(t *testing.T) {
			dir, m := t.TempDir(), &Memory{}
			defer m.Share()()
			find := func(reader model.Pos) []string {
				q := Query{Dir: dir, Patterns: []string{"**/*.h"}}
				if reader != none {
					q.Loop = reader.String()
				}
				found, err := m.Find(t.Context(), q)
				if err != nil {
					t.Fatal(err)
				}
				return found.ListPaths()
			}
			find(loop)
			r := &model.Resource{Pos: c.writer, Origin: model.Origin{IsLoopItem: c.writer != none}}
			if c.output != "" {
				r.Exec = &model.Exec{Generates: &fileset.Set{Include: []fileset.Pattern{fileset.Parse(dir, c.output)}}}
			}
			resume := m.PauseFor(r)
			if err := os.Mkdir(filepath.Join(dir, "gen"), 0o700); err != nil {
				t.Fatal(err)
			}
			if err := os.WriteFile(filepath.Join(dir, "gen/new.h"), nil, 0o600); err != nil {
				t.Fatal(err)
			}
			resume()
			if got := find(c.reader); slices.Contains(got, "gen/new.h") != c.isListedAgain {
				t.Errorf("found %q, want a new listing: %t", got, c.isListedAgain)
			}
		})
	}
}

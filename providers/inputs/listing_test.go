package inputs

import (
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/settle-cm/settle/model/fileset"
)

func TestWhenALoopListsAPatternAgain(t *testing.T) {
	for _, c := range []struct {
		name, output, loop string // output is "" for a resource that declares none
		isListedAgain      bool
	}{
		{"after an unrelated file", "a.o", "loop", false},
		{"after a matching file", "gen/new.h", "loop", true},
		{"after a directory", "gen", "loop", true},
		{"after a pattern", "gen/*.c", "loop", true},
		{"after a resource without outputs", "", "loop", true},
		{"in another loop", "a.o", "other", true},
		{"outside a loop", "a.o", "", true},
	} {
		t.Run(c.name, func(t *testing.T) {
			dir, m := t.TempDir(), &Memory{}
			defer m.Share()()
			find := func(loop string) []string {
				found, err := m.Find(t.Context(), Query{Dir: dir, Patterns: []string{"**/*.h"}, Loop: loop})
				if err != nil {
					t.Fatal(err)
				}
				return found.ListPaths()
			}
			find("loop")
			var outputs *fileset.Set
			if c.output != "" {
				outputs = &fileset.Set{Include: []fileset.Pattern{fileset.Parse(dir, c.output)}}
			}
			resume := m.PauseFor(outputs)
			if err := os.Mkdir(filepath.Join(dir, "gen"), 0o700); err != nil {
				t.Fatal(err)
			}
			if err := os.WriteFile(filepath.Join(dir, "gen/new.h"), nil, 0o600); err != nil {
				t.Fatal(err)
			}
			resume()
			if got := find(c.loop); slices.Contains(got, "gen/new.h") != c.isListedAgain {
				t.Errorf("found %q, want a new listing: %t", got, c.isListedAgain)
			}
		})
	}
}

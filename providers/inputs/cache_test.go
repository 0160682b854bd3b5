//go:build linux || darwin

package inputs

import (
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"sync"
	"testing"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/fileset"
	"github.com/settle-cm/settle/providers/proc"
)

func TestResultsAreSharedUntilSomethingMayHaveChanged(t *testing.T) {
	dir, m, edits := t.TempDir(), &Memory{}, 0
	sum := func(pattern string) string {
		found, err := m.Find(t.Context(), Query{Dir: dir, Patterns: []string{pattern}, Key: key})
		if err != nil {
			t.Error(err)
		}
		return found.Sum
	}
	expect := func(situation string, isNoticed bool, between func()) {
		t.Helper()
		before := sum("*")
		edits++
		if err := os.WriteFile(filepath.Join(dir, "a"), []byte(strconv.Itoa(edits)), 0o600); err != nil {
			t.Fatal(err)
		}
		between()
		var parallel sync.WaitGroup
		for _, pattern := range []string{"*", "**", "a"} {
			parallel.Go(func() {
				if (sum(pattern) != before) != isNoticed {
					t.Errorf("%s, %s: noticed the edit = %t, want %t", situation, pattern, !isNoticed, isNoticed)
				}
			})
		}
		parallel.Wait()
	}
	expect("before Share", true, func() {})
	stop := m.Share()
	expect("shared", false, func() {})
	expect("after a pause", true, func() { m.Pause()() })
	expect("after a program", true, func() {
		if _, err := proc.Run(t.Context(), model.Command{Argv: []string{"/bin/sh", "-c", ":"}, Dir: dir}); err != nil {
			t.Fatal(err)
		}
	})
	resume := m.Pause()
	expect("during a pause", true, func() {})
	resume()
	expect("after stop", true, stop)
}

func TestExcludedDirectoriesAreNotRead(t *testing.T) {
	dir := t.TempDir()
	write(t, dir, "src/a", "src/a.md", "src/node_modules/b/c", "tmp/d", "dist/e")
	w := walker{
		dirs: map[string][]fs.DirEntry{},
		Dir:  dir, Patterns: []string{"**"}, Outputs: fileset.Set{Include: []fileset.Pattern{fileset.Parse(dir, "dist")}},
	}
	for _, text := range []string{"**/*.md", "**/node_modules/**", "tmp"} {
		w.Exclude = append(w.Exclude, fileset.Parse(dir, text))
	}
	files, _, err := w.listFiles(0)
	if err != nil || !slices.Equal(names(files), []string{"src/a"}) || len(w.dirs) != 2 {
		t.Errorf("found %q in %v: %v", names(files), w.dirs, err)
	}
}

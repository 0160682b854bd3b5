package main

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/settle-cm/settle/testdata/tier"
)

var layouts = flag.Int("layouts", 40, "how many random manifests with shared files to apply")

// declared is an entry of a random manifest, as if nothing were shared.
type declared struct {
	ref     string
	body    []string
	file    string // that it writes, or ""
	fails   bool
	parts   []*declared // of an instance
	awaited []*declared
}

// layout is a random manifest whose instances share two files.
type layout struct {
	*rand.Rand
	count int
	types map[string]string
}

// declareList returns entries with random edges that form no cycle.
func (l *layout) declareList(depth int) (list []*declared) {
	for range 3 - depth + l.IntN(3-depth) - min(depth, 1) {
		list = append(list, l.declare(depth))
	}
	for _, name := range []string{"x", "y"} {
		if depth > 0 && (l.IntN(2) == 0 || len(list) == 0) {
			list = append(list, &declared{ref: "file#" + name, file: name, body: []string{"path: DIR/" + name, "content: new"}})
		}
	}
	l.Shuffle(len(list), func(i, j int) { list[i], list[j] = list[j], list[i] })
	refs := map[*declared]map[string][]string{}
	for i, later := range list {
		refs[later] = map[string][]string{}
		for _, first := range list[:i] {
			switch kind := l.IntN(12); {
			case kind < 4:
				refs[later]["require"] = append(refs[later]["require"], first.ref)
			case kind < 6:
				property := []string{"before", "notify"}[kind-4]
				refs[first][property] = append(refs[first][property], later.ref)
			default:
				continue
			}
			later.awaited = append(later.awaited, first)
		}
	}
	for _, d := range list {
		for _, property := range []string{"require", "before", "notify"} {
			if len(refs[d][property]) > 0 {
				d.body = append(d.body, property+": ["+strings.Join(refs[d][property], ", ")+"]")
			}
		}
	}
	l.Shuffle(len(list), func(i, j int) { list[i], list[j] = list[j], list[i] })
	return list
}

func (l *layout) declare(depth int) *declared {
	l.count++
	name := fmt.Sprint("n", l.count)
	switch l.IntN(6 - depth*2) {
	case 0:
		return &declared{ref: "exec#" + name, fails: true, body: []string{`command: "false"`}}
	case 1:
		return &declared{ref: "exec#" + name, file: name, body: []string{"command: touch DIR/" + name}}
	}
	d := &declared{ref: name + "#main", parts: l.declareList(depth + 1)}
	l.types[name] = listEntries(d.parts)
	return d
}

func listEntries(list []*declared) string {
	text := "resources:\n"
	for _, d := range list {
		typ, name, _ := strings.Cut(d.ref, "#")
		text += fmt.Sprintf("  - %s: [%s: {%s}]\n", typ, name, strings.Join(d.body, ", "))
	}
	return text
}

func (d *declared) isBroken() bool {
	return d.fails || slices.ContainsFunc(d.awaited, (*declared).isBroken) || slices.ContainsFunc(d.parts, (*declared).isBroken)
}

// listWanted returns the files of the declarations that wait for no failure.
func listWanted(list []*declared) (files []string) {
	for _, d := range list {
		if !slices.ContainsFunc(d.awaited, (*declared).isBroken) {
			files = append(append(files, d.file), listWanted(d.parts)...)
		}
	}
	return files
}

// isBlocked reports whether a declaration of file waits for a failure. waits means that the instance of the list does.
func isBlocked(list []*declared, file string, waits bool) bool {
	return slices.ContainsFunc(list, func(d *declared) bool {
		waits := waits || slices.ContainsFunc(d.awaited, (*declared).isBroken)
		return waits && d.file == file || isBlocked(d.parts, file, waits)
	})
}

// apply returns the files that an apply writes.
func (l *layout) apply(t *testing.T, manifest string) (written []string) {
	t.Helper()
	dir, out := t.TempDir(), t.TempDir()
	files := map[string]string{"settle.yaml": "fail_fast: false\n" + manifest} // so that only a dependency skips a command
	for name, text := range l.types {
		files["types/"+name+"/type.yaml"] = text
	}
	for name, text := range files {
		path := filepath.Join(dir, name)
		if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, []byte(strings.ReplaceAll(text, "DIR", out)), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	report(t, "apply", "--no-state", filepath.Join(dir, "settle.yaml"))
	entries, _ := os.ReadDir(out)
	for _, e := range entries {
		written = append(written, e.Name())
	}
	return written
}

// The failed requirement of one instance does not stop the others that share a file with it. Each written file has
// to have a declaration that waits for no failure.
func TestNothingRunsPastTheFailuresOfAllItsDeclarations(t *testing.T) {
	tier.SkipIfShort(t)
	spared := 0
	for seed := range *layouts {
		l := &layout{Rand: rand.New(rand.NewPCG(uint64(seed), 0)), types: map[string]string{}}
		list := l.declareList(0)
		for _, name := range l.apply(t, listEntries(list)) {
			switch {
			case !slices.Contains(listWanted(list), name):
				t.Errorf("seed %d writes %s:\n%s%v", seed, name, listEntries(list), l.types)
			case isBlocked(list, name, false):
				spared++
			}
		}
	}
	t.Logf("%d files were spared", spared)
	if spared == 0 {
		t.Error("no layout has spared a file")
	}
}

package inputs

import (
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
)

var key = make([]byte, 32)

func write(t *testing.T, dir string, names ...string) {
	t.Helper()
	for _, name := range names {
		path := filepath.Join(dir, name)
		if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, []byte(name), 0o644); err != nil {
			t.Fatal(err)
		}
	}
}

func names(files []file) (paths []string) {
	for _, f := range files {
		paths = append(paths, f.path)
	}
	return paths
}

func TestPatternsMatchAsInAShell(t *testing.T) {
	dir := t.TempDir()
	write(t, dir, "a.c", "src/b.c", "src/deep/er/c.c", "src/.hidden.c", "src/.git/d.c", "other/e.c", "[id].ts", "out.c", "app/[slug]/page")
	if err := os.Symlink(filepath.Join(dir, "other"), filepath.Join(dir, "src/link")); err != nil {
		t.Fatal(err)
	}
	if err := os.Symlink("../a.c", filepath.Join(dir, "src/to_file.c")); err != nil {
		t.Fatal(err)
	}
	for pattern, want := range map[string]string{
		"a.c":                "a.c",
		"./src/../a.c":       "a.c",
		"*.c":                "a.c",
		"src/**/*.c":         "src/b.c src/deep/er/c.c src/to_file.c",
		"src/**":             "src/b.c src/deep/er/c.c src/to_file.c",
		"**/?.c":             "a.c other/e.c src/b.c src/deep/er/c.c",
		"src/.*.c":           "src/.hidden.c",
		"src/.git/*":         "src/.git/d.c",
		"{src,other}/[be].c": "other/e.c src/b.c",
		"[id].ts":            "[id].ts",
		"src/../other/*":     "other/e.c",
		"src":                "src/.hidden.c src/b.c src/deep/er/c.c src/to_file.c",
		"src/link":           "src/link/e.c",
		"src/.git":           "src/.git/d.c",
		"app/[slug]":         "app/[slug]/page",
		"no/such/**":         "",
		"*.rs":               "",
	} {
		q := Query{Dir: dir, Patterns: []string{pattern}, Except: []string{filepath.Join(dir, "out.c")}, Key: key}
		files, unmatched, err := (&walker{Query: q, dirs: map[string][]os.DirEntry{}}).listFiles(0)
		if err == nil {
			_, err = readFiles(t.Context(), q, files, nil, time.Now())
		}
		if err == nil {
			files, err = dropGone(files)
		}
		if got := strings.Join(names(files), " "); got != want || err != nil {
			t.Errorf("%s: %q, %v, want %q", pattern, got, err, want)
		}
		if (len(unmatched) > 0) != (want == "") {
			t.Errorf("%s: unmatched: %q", pattern, unmatched)
		}
	}
}

func TestPathsThatAreNoFilesAreErrors(t *testing.T) {
	dir := t.TempDir()
	write(t, dir, "a", "sub/b")
	for path, want := range map[string]string{
		"a":         "",
		"b":         "input b is missing",
		"a/b":       "input a/b is missing",
		"sub":       "",
		"/dev/null": "input /dev/null is not a regular file",
	} {
		got := ""
		if _, err := new(Memory).Find(t.Context(), Query{Dir: dir, Patterns: []string{path}}); err != nil {
			got = err.Error()
		}
		if got != want {
			t.Errorf("%s: %q, want %q", path, got, want)
		}
	}
}

// An edit may leave size and times as they were, when it follows another one at once.
func TestYoungFilesAreReadAgain(t *testing.T) {
	dir := t.TempDir()
	write(t, dir, "young")
	q := Query{ID: "exec#a", Dir: dir, Patterns: []string{"*"}, Key: key}
	m := &Memory{}
	for range 2 {
		found, err := m.Find(t.Context(), q)
		if err != nil || !found.Reread {
			t.Fatalf("%+v, %v", found, err)
		}
		found.Remember()
	}
	now := time.Unix(1000, 0)
	for _, row := range []struct {
		modified, changed time.Duration // before now
		settled           bool
	}{
		{time.Hour, time.Hour, true},
		{time.Hour, 3 * time.Second, true},
		{time.Hour, time.Second, false}, // touch -d sets the first alone
		{time.Second, time.Hour, false},
		{-time.Hour, -time.Hour, false},
	} {
		s := stamp{size: 1, modified: now.Add(-row.modified).UnixNano(), changed: now.Add(-row.changed).UnixNano()}
		if got := s.settled(now) != (stamp{}); got != row.settled {
			t.Errorf("%v, %v: settled %t", row.modified, row.changed, got)
		}
	}
}

// A file is read again when anything about it differs, and only then.
func TestStampsDecideWhatIsRead(t *testing.T) {
	dir := t.TempDir()
	write(t, dir, "a")
	path := filepath.Join(dir, "a")
	there, _, _, err := inspect(path)
	if err != nil {
		t.Fatal(err)
	}
	if there == (stamp{}) && runtime.GOOS != "darwin" {
		t.Skip("this system has no inodes")
	}
	sum := [sumLen]byte{1}
	for name, edit := range map[string]func(*stamp){
		"":         func(*stamp) {},
		"size":     func(s *stamp) { s.size++ },
		"modified": func(s *stamp) { s.modified++ },
		"changed":  func(s *stamp) { s.changed++ },
		"inode":    func(s *stamp) { s.inode++ },
		"device":   func(s *stamp) { s.device++ },
		"unknown":  func(s *stamp) { *s = stamp{} },
	} {
		known := file{path: "a", stamp: there, sum: sum}
		edit(&known.stamp)
		files := []file{{path: "a"}}
		reread, err := readFiles(t.Context(), Query{Dir: dir, Key: key}, files, []file{known}, time.Now())
		if err != nil || reread != (name != "") || (files[0].sum == sum) != (name == "") {
			t.Errorf("%q: read %t, %v", name, reread, err)
		}
	}
}

func TestChangesAreNamed(t *testing.T) {
	list := func(text string) (files []file) {
		for _, word := range strings.Fields(text) {
			files = append(files, file{path: word[:1], sum: [sumLen]byte{word[1]}})
		}
		return files
	}
	for _, row := range []struct {
		last, now string
		want      []string
		more      int
	}{
		{"a1 b1", "a1 b1", nil, 0},
		{"a1 b1", "a1 b2", []string{"b changed"}, 0},
		{"a1 c1", "b1 c1 d1", []string{"a is gone", "b is new", "d is new"}, 0},
		{"", "a1 b1 c1 d1 e1", []string{"a is new", "b is new", "c is new"}, 2},
		{"a1 b1", "", []string{"a is gone", "b is gone"}, 0},
	} {
		changes, more := compare(list(row.last), list(row.now), "is gone")
		if d := cmp.Diff(row.want, changes); d != "" || more != row.more {
			t.Errorf("%s -> %s: %d more, %s", row.last, row.now, more, d)
		}
	}
}

func TestMemoryIsReadBack(t *testing.T) {
	files := []file{
		{path: "a", state: isFile, stamp: stamp{1, 2, 3, 4, 5}, sum: [sumLen]byte{6}},
		{path: "../b c\n", state: isFile, stamp: stamp{1 << 40, -7, 1 << 62, 1 << 63, 0}},
	}
	m := &Memory{}
	m.recall("")
	for _, id := range []string{"exec#a", "exec#gone"} {
		m.remember(id, encodeList(list{"sum", files}))
	}
	text := m.Encode(map[string]bool{"exec#a": true})
	again := &Memory{Load: func() []byte { return text }}
	allow := cmp.AllowUnexported(list{}, file{}, stamp{}, attributes{})
	read, _ := decodeList(again.recall("exec#a"))
	if d := cmp.Diff(list{"sum", files}, read, allow); d != "" {
		t.Error(d)
	}
	if l := again.recall("exec#gone"); l != "" {
		t.Errorf("%+v", l)
	}
	if again.Encode(nil) != nil {
		t.Error("an unchanged memory is saved again")
	}
	for i := range text {
		damaged := append([]byte{}, text...)
		damaged[i] ^= 0x10
		if lists := decodeLists(damaged); len(lists) > 0 {
			t.Fatalf("byte %d is damaged: %v", i, lists)
		}
	}
}

func FuzzDecode(f *testing.F) {
	f.Add(encodeList(list{"sum", []file{{path: "a", stamp: stamp{1, 2, 3, 4, 5}}}}))
	f.Fuzz(func(t *testing.T, text string) {
		l, err := decodeList(text)
		if err != nil {
			return
		}
		again, err := decodeList(encodeList(l))
		if err != nil || len(again.files) != len(l.files) {
			t.Fatal(again, err)
		}
	})
}

package gitindex

import (
	"crypto/sha1"
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"
)

// The tests of cmd/internal/checkout cover which files an index identifies.

var longPath = "a/" + strings.Repeat("x", 200)

// writeIndex returns an index that git has written. It has three plain files, a symlink and a file with skip-worktree.
func writeIndex(t *testing.T, version string) []byte {
	t.Helper()
	if _, err := exec.LookPath("git"); err != nil {
		t.Skip("git is not installed")
	}
	git := exec.Command("sh", "-euc", `git init -q --object-format=sha1; mkdir a; touch a/b "$1" skipped z; ln -s z link; git add .
		git write-tree; git update-index --skip-worktree skipped; git update-index --index-version "$0"`, version, longPath)
	git.Dir, git.Env = t.TempDir(), []string{"PATH=" + os.Getenv("PATH"), "GIT_CONFIG_NOSYSTEM=1"}
	if out, err := git.CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	data, err := os.ReadFile(git.Dir + "/.git/index")
	if err != nil {
		t.Fatal(err)
	}
	return data
}

func listPaths(entries []Entry) (paths []string) {
	for _, e := range entries {
		paths = append(paths, e.path)
	}
	return paths
}

func TestADamagedIndexIsDecodedWholeOrNotAtAll(t *testing.T) {
	want := []string{"a/b", longPath, "z"}
	for _, version := range []string{"3", "4"} {
		data := writeIndex(t, version)
		if got := listPaths(decode(data, sha1.Size)); !slices.Equal(got, want) {
			t.Errorf("version %s has %q", version, got)
		}
		for at := range data {
			if got := listPaths(decode(data[:at:at], sha1.Size)); got != nil && !slices.Equal(got, want) {
				t.Errorf("version %s, cut at %d, has %q", version, at, got)
			}
			for _, b := range []byte{0, 0x7f, 0xff} { // must not panic
				damaged := slices.Clone(data)
				damaged[at] = b
				if got := decode(damaged, sha1.Size); len(got) > 5 {
					t.Errorf("version %s with %#x at %d has %q", version, b, at, listPaths(got))
				}
			}
		}
	}
}

func TestKeepDropsThePathsThatAreNotListed(t *testing.T) {
	x := Index{entries: []Entry{{path: "a"}, {path: "a.c"}, {path: "a/b"}, {path: "c"}}}
	for paths, want := range map[string][]string{"": nil, "a\x00a/b\x00a/b\x00b\x00d\x00": {"a", "a/b"}} {
		if got := listPaths(x.Keep(paths).entries); !slices.Equal(got, want) {
			t.Errorf("%q keeps %q", paths, got)
		}
	}
}

//go:build linux

package crash

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/settle-cm/settle/testdata/tier"
)

// treeManifest copies a version of a tree.
const treeManifest = `name: shop
prune: true
vars: {version: old}
resources:
  - file:
      - tree: {path: root/tree, source: "${var.version}", recurse: true}
  - exec:
      - reload: {command: sh -c 'cat root/tree/*/* >root/loaded', refreshonly: true, subscribe: file#tree, undo: again}
`

// treeSources creates both versions. The new version replaces 20 files and adds 130, which makes two batches.
const treeSources = `mkdir -p root old/a new/a new/b
for i in $(seq 20); do echo old $i >old/a/$i; echo new $i >new/a/$i; done
for i in $(seq 130); do echo new $i >new/b/$i; done
`

// hasBatches is a script that succeeds if the file system gets batches.
const hasBatches = `stat -f -c %T . | grep -q 'ext2\|xfs\|btrfs\|tmpfs'`

// newTreeShop returns a directory in which the old version of treeManifest has been applied.
func newTreeShop(t *testing.T) *shop {
	t.Helper()
	s := &shop{T: t, dir: t.TempDir()}
	if err := os.WriteFile(filepath.Join(s.dir, "settle.yaml"), []byte(treeManifest), 0o600); err != nil {
		t.Fatal(err)
	}
	s.expect(0, treeSources+"settle apply")
	s.before = s.describe()
	return s
}

// hitFile applies the new version, with a fault at the first such call on one of the paths below root/tree.
// It writes the output of the run to the file "printed".
func (s *shop) hitFile(call, fault string, paths ...string) {
	s.Helper()
	script := fmt.Sprintf("strace -f -b execve -qq -o trace -e trace=%s -e inject=%[1]s:%s", call, fault)
	for _, path := range paths {
		script += ` -P "$(pwd -P)/root/tree/` + path + `"`
	}
	s.run(script + " settle apply --var version=new >printed 2>&1")
	if _, code := s.run("grep -q 'INJECTED\\|killed by SIGKILL' trace"); code != 0 {
		if _, code := s.run(hasBatches); code != 0 {
			s.Skip("the file system of the temporary directory gets no batches")
		}
		s.Fatalf("the fault was not injected:\n%s", &s.output)
	}
}

// checkNoPartialFile checks that each file with its final name has the whole content of one version.
func (s *shop) checkNoPartialFile() {
	s.Helper()
	for line := range strings.Lines(s.expect(0, "grep -r -c -x --exclude='.*' '\\(old\\|new\\) [0-9]*' root/tree")) {
		if !strings.HasSuffix(line, ":1\n") {
			s.Errorf("partial content: %s", line)
		}
	}
}

// The next three functions continue after a fault. first is the run that applied the old version.

func undoTree(s *shop, first string) {
	s.undoIfNew(first)
	s.checkAsBefore()
}

func finishAndUndoTree(s *shop, first string) {
	s.expect(0, "settle apply --var version=new; diff -r new root/tree; cat new/*/* | cmp - root/loaded")
	s.expect(0, `test -z "$(find . -path '*/backup*/root/tree/*' -type f)"`) // no file counts as foreign
	s.undoIfNew(first)
	undoTree(s, first) // after a failure, each of the two runs has a record
}

func finishAndPruneTree(s *shop, _ string) {
	s.expect(0, "settle apply --var version=new; sed -i '/- file:/,$d; s/^resources:/resources: []/' settle.yaml")
	s.expect(0, "settle apply --prune; test ! -e root/tree")
}

// Wherever a batch of files ends, no file is partial, and neither ownership, a refresh nor the undo record is lost.
func TestTreeSurvives(t *testing.T) {
	tier.RequireLong(t, "it kills runs at each stage of a batch")
	if !hasStrace() {
		t.Skip("needs strace")
	}
	t.Parallel()
	const kill, rename = "signal=KILL", "renameat,renameat2"
	for name, c := range map[string]struct {
		call, fault, path string // strace counts calls for each thread, so a path selects the call
		next              func(s *shop, first string)
	}{
		"killed before a file has content": {"write", kill, "a/.15.settle-new", finishAndUndoTree},
		"killed before the sync":           {"syncfs", kill, "a/.1.settle-new", undoTree},
		"killed among the renames":         {rename, kill, "b", finishAndUndoTree},
		"killed right after a rename":      {"close", kill, "b/100", undoTree},
		"killed before names are synced":   {"fsync", kill, "b", finishAndUndoTree},
		"killed in the second batch":       {"write", kill, "b/.99.settle-new", finishAndPruneTree},
		"the disk is full":                 {"write", "error=ENOSPC", "b/.100.settle-new", finishAndUndoTree},
		"the sync fails":                   {"syncfs", "error=EIO", "a/.1.settle-new", undoTree},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := newTreeShop(t)
			first := s.findFirstRun()
			s.hitFile(c.call, c.fault, c.path)
			s.checkNoPartialFile()
			c.next(s, first)
		})
	}
}

func TestTreeReportsAFailedBatchAfterAFailedFile(t *testing.T) {
	tier.RequireLong(t, "it injects faults into a run")
	if !hasStrace() {
		t.Skip("needs strace")
	}
	t.Parallel()
	s := newTreeShop(t)
	if _, code := s.run(hasBatches); code != 0 {
		t.Skip("the file system of the temporary directory gets no batches")
	}
	s.hitFile("write,renameat,renameat2", "error=EIO", "a", "b/.100.settle-new")
	s.expect(0, "cat printed; grep -q 'tree/a/1' printed && grep -q 'tree/b/100' printed")
}

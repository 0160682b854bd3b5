//go:build unix

package file_test

import (
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/engine"
	"github.com/settle-cm/settle/providers/journal"
	"github.com/settle-cm/settle/resources/file"
)

// history is a playground that keeps the journal between its runs.
type history struct {
	*playground
	ledger ledger
}

func newHistory(t *testing.T, entries string) *history {
	t.Helper()
	return &history{playground: newPlayground(t, entries).withKey()}
}

// apply moves the marks of secrets as a run does, applies a manifest, and returns the diffs.
func (h *history) apply(yaml string) (diffs string) {
	h.t.Helper()
	m, memory := h.load("resources:\n"+yaml), model.Replay(h.ledger.facts)
	noneFound := func() []*model.Creation { return nil }
	moved := file.MoveSecretMarks(m, &memory, noneFound, journal.Key(h.world.StateDir))
	h.ledger.facts = append(h.ledger.facts, moved...)
	opts := engine.Options{Act: engine.Apply, Journal: &h.ledger, RemembersState: true, Now: time.Now}
	results, err := engine.Run(h.t.Context(), &model.Plan{Manifest: m, Memory: memory, Run: "r1"}, opts)
	if err != nil {
		h.t.Fatal(err)
	}
	for i := range results {
		if results[i].Status == model.Failed {
			h.t.Fatal(results[i].Reason)
		}
		diffs += results[i].Diff
	}
	return diffs
}

// takeBackups returns the sorted contents of the files in the backup, and deletes the backup.
func (h *history) takeBackups() string {
	h.t.Helper()
	var contents []string
	dir := h.path("state/.backup")
	_ = filepath.WalkDir(dir, func(path string, _ fs.DirEntry, _ error) error { // there may be no backup
		if content, err := os.ReadFile(path); err == nil && strings.Contains(strings.TrimPrefix(path, dir), h.dir) {
			contents = append(contents, string(content))
		}
		return nil
	})
	if err := os.RemoveAll(dir); err != nil {
		h.t.Fatal(err)
	}
	slices.Sort(contents)
	return strings.Join(contents, " ")
}

func TestOnlyContentThatSettleHasNotWrittenIsBackedUp(t *testing.T) {
	const (
		tree   = "d: source: src, recurse: true"
		remove = "d: ensure: absent, force: true"
	)
	for _, row := range []struct{ name, entries, first, between, second, want string }{
		{"an edit", "", "f: content: one", "f=edit", "f: content: two", "edit"},
		{"not the previous content", "f", "f: content: one", "", "f: content: two", ""},
		{"an edit under validate", "", "f: content: one", "f=edit", `f: content: two, validate: "test -f %"`, "edit"},
		{"not an edited secret", "", "f: content: hunter2", "f=edit", "f: content: two", ""},
		{"not the previous release of a tree", "src/a=one d/a", tree, "src/a=two", tree, ""},
		{"not an edited secret in a tree", "src/a=hunter2 d/a", tree, "src/a=two d/a=edit", tree, ""},
		{"not a secret that was in the tree", "src/a=hunter2 d/a=hunter2 src/b", tree, "src/a=two", tree, ""},
		{"not a sensitive tree", "src/a=one", tree + ", sensitive: true", "src/a=two d/a=edit", tree, ""},
		{"what replace: false has kept", "src/a=one src/b d/a=mine", tree + ", replace: false", "", tree, "mine"},
		{"the foreign files of a directory", "src/a=one", tree, "d/b=mine", remove, "mine"},
		{"not a directory with only copies", "src/a=one", tree, "", remove, ""},
	} {
		t.Run(row.name, func(t *testing.T) {
			t.Parallel()
			h := newHistory(t, row.entries)
			h.apply(declareFiles(row.first))
			h.takeBackups()
			h.add(row.between)
			h.apply(declareFiles(row.second))
			h.expect(h.takeBackups(), row.want)
		})
	}
}

// The edit that renames the resource also removes the secret, so only the state shows that the file has a secret.
func TestDiffHidesAPreviousSecretAfterARename(t *testing.T) {
	const (
		secret  = "old: {path: d/a, content: token, sensitive: true}"
		tree    = "tree: {path: d, source: src, recurse: true"
		renamed = "new: {path: d/a, content: plain}"
	)
	for _, row := range []struct {
		name, first, second string
		isShown             bool
	}{
		{"another name", secret, renamed, false},
		{"the same name", secret, "old: {path: d/a, content: plain}", false},
		{"exchanged names", secret + ", new: {path: d/b}", renamed + ", old: {path: d/b}", false},
		{"out of a sensitive tree", tree + ", sensitive: true}", renamed, false},
		{"a file without a secret is shown", "old: {path: d/a, content: token}", renamed, true},
		{"so is a file beside a secret", "old: {path: d/b, content: key, sensitive: true}", renamed, true},
	} {
		t.Run(row.name, func(t *testing.T) {
			t.Parallel()
			h := newHistory(t, "src/a=token d/a=token")
			h.apply("- file: [" + row.first + "]")
			if diff := h.apply("- file: [" + row.second + "]"); strings.Contains(diff, "token") != row.isShown {
				t.Errorf("want the previous content shown: %v, got\n%s", row.isShown, diff)
			}
		})
	}
}

func TestMarkOfASecretOutlastsItsResource(t *testing.T) {
	const secret = "f: content: a, sensitive: true"
	leftBehind := []*model.Creation{{ID: "file#f"}}
	for _, row := range []struct {
		name, first, second string
		creations           []*model.Creation
		isKept              bool
	}{
		{"while its file is left behind", secret, "other:", leftBehind, true},
		{"while a file is disabled", secret, `other: when: "false"`, nil, true},
		{"not otherwise", secret, "other:", nil, false},
		{"not a state without a secret", "f: content: a", "other:", leftBehind, false},
	} {
		h := newHistory(t, "")
		h.apply(declareFiles(row.first))
		memory := model.Replay(h.ledger.facts)
		memory.Creations = row.creations
		dropped := file.KeepSecretMarks(h.load(declareFiles(row.second)), &memory, []model.Record{{ID: "file#f"}})
		if isKept := len(dropped) == 0; isKept != row.isKept {
			t.Errorf("%s: kept: %v, want %v", row.name, isKept, row.isKept)
		}
	}
}

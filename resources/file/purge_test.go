//go:build unix

package file_test

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/providers/journal"
)

// checkPurge checks the first resource of a manifest, calls between, and checks the resource's purge, as a run does. The
// decision has the warnings and notes of both checks.
func (p *playground) checkPurge(yaml string, ask model.Ask, between func()) (model.Spec, model.Decision, error) {
	p.t.Helper()
	r := p.load(yaml).Resources[0]
	first, err := r.Spec.Check(p.t.Context(), ask)
	if err != nil {
		return nil, first, err
	}
	if between != nil {
		between()
	}
	d, err := r.Purge().Check(p.t.Context(), ask)
	d.Messages = append(first.Messages, d.Messages...)
	return r.Purge(), d, err
}

const purgedDirectory = "d: ensure: directory, purge: true"

func TestWhichEntriesAPurgeRemoves(t *testing.T) {
	const purgedCopy = "d: source: src, recurse: true, purge: true"
	for _, row := range []struct {
		name, entries, declaration string
		owners                     map[string]string
		want                       string
	}{
		{"undeclared files and links", "d/a d/l->../out out/", purgedDirectory, nil, "not declared: a, l"},
		{"nothing in an empty directory", "d/", purgedDirectory, nil, ""},
		{"nothing in a missing directory", "", purgedDirectory, nil, ""},
		{"nothing behind a symlink", "real/a d->real", purgedDirectory, nil, ""},
		{"not a declared file", "d/a d/b", purgedDirectory, map[string]string{"d/a": "file#a"}, "not declared: b"},
		{"not a file that spare names", "d/a d/b.local", purgedDirectory + `, spare: "*.local"`, nil, "not declared: a"},
		{"not the temporary file of another run", "d/.a.settle-new", purgedDirectory, nil, ""},
		{"a name with a control character is quoted", "d/a\x1b", purgedDirectory, nil, `not declared: "a\x1b"`},
		{
			"not a file of another manifest", "d/a", purgedDirectory,
			map[string]string{"d/a": "shop"},
			"note: purge leaves DIR/d/a: declared in the last apply of shop",
		},
		{
			"nothing where an archive unpacks", "d/a", purgedDirectory,
			map[string]string{"d/*": "archive#app"},
			"warning: purge removes nothing: archive#app puts files into DIR/d that it does not name",
		},
		{
			"not a subdirectory", "d/sub/a", purgedDirectory, nil,
			"warning: purge leaves the directory DIR/d/sub alone: declare it, or set force: true to remove it",
		},
		{"a subdirectory with force", "d/sub/a d/sub/b", purgedDirectory + ", force: true", nil, "not declared: sub/ with 2 entries"},
		{
			"the rest of a subdirectory after a killed purge", "d/.sub.settle-new/a d/..old.settle-new.settle-new/a",
			purgedDirectory + ", force: true", nil,
			"not declared: ..old.settle-new.settle-new/ with 1 entry, .sub.settle-new/ with 1 entry",
		},
		{
			"not a temporary file, nor the temporary directory of a path that stays",
			"d/.a.settle-new d/.app.settle-new/a d/.b.local.settle-new/a", purgedDirectory + `, force: true, spare: "*.local"`,
			map[string]string{"d/app": "archive#app"},
			"",
		},
		{"in a copy, what the source lacks", "src/a src/sub/b d/a d/x d/sub/b d/sub/y", purgedCopy, nil, "not declared: sub/y, x"},
		{
			"not the copies of a source that is empty", "src/ d/a", purgedCopy,
			map[string]string{"d/a": "file#d"},
			"note: purge leaves the copies, because DIR/src is empty; --prune confirms their removal",
		},
	} {
		t.Run(row.name, func(t *testing.T) {
			p := newPlayground(t, row.entries)
			_, d, err := p.checkPurge(declareFiles(row.declaration), model.Ask{
				Owner: p.ownedBy(row.owners),
			}, nil)
			p.expect(p.describe(d, err), row.want)
		})
	}
}

func TestPurgeLeavesTheStateDirectory(t *testing.T) {
	p := newPlayground(t, "d/var/state/ d/a")
	p.world.StateDir = p.path("d/var/state")
	_, d, err := p.checkPurge(declareFiles(purgedDirectory+", force: true"), model.Ask{
		Owner: p.ownedBy(nil),
	}, nil)
	p.expect(p.describe(d, err), "not declared: a")
}

// Validation does not resolve symlinks, so Check must refuse these paths. The test never calls Run.
func TestPurgeRefusesADangerousDirectoryBehindASymlink(t *testing.T) {
	p := newPlayground(t, "root->/ up->..")
	for path, want := range map[string]string{
		"root/usr":                   "it is /usr, which is directly below /",
		"up/" + filepath.Base(p.dir): "the manifest is in it",
	} {
		_, err := p.check(declareFiles(path+": ensure: directory, purge: true"), model.Ask{
			Owner: p.ownedBy(nil),
		})
		p.expect(p.describe(model.Decision{}, err), "error: refusing to purge DIR/"+path+": "+want)
	}
}

func TestPurgeFailsIfTheOwnersOfEntriesAreUnknown(t *testing.T) {
	p := newPlayground(t, "d/a")
	p.expect(p.describe(p.check(declareFiles(purgedDirectory), model.Ask{})), "error: purge: this run does not know the entries of other resources")
}

func TestPurgeKeepsFilesWrittenAfterTheDirectoryWasChecked(t *testing.T) {
	p := newPlayground(t, "d/rewritten d/stale")
	_, d, err := p.checkPurge(declareFiles(purgedDirectory), model.Ask{
		Owner: p.ownedBy(nil),
	}, func() {
		p.add("d/new")
		if err := os.Chtimes(p.path("d/rewritten"), time.Time{}, time.Now().Add(time.Hour)); err != nil {
			t.Fatal(err)
		}
	})
	p.expect(p.describe(d, err), "not declared: stale")
}

func TestPurgeMovesEntriesToTheBackupAndListsThemForTheUndo(t *testing.T) {
	p := newPlayground(t, "d/a=private@0600 d/kept d/l->../out d/vanishes out")
	ask := model.Ask{
		NeedsReversal: true,
		Owner:         p.ownedBy(map[string]string{"d/kept": "file#kept"}),
	}
	purge, d, err := p.checkPurge(declareFiles(purgedDirectory), ask, nil)
	if err = errors.Join(err, os.Remove(p.path("d/vanishes"))); err != nil {
		t.Fatal(err)
	}
	p.expect(d.Diff, "--- DIR/d/\n+++ DIR/d/\n-a\n-l\n-vanishes\n") // no content, which may be a secret
	p.expect(describeReversal(d.Reversal), "DIR/d/a removed, DIR/d/l removed, DIR/d/vanishes removed")

	if effect, err := purge.Run(t.Context(), model.Stage{}); err != nil || !effect.Began || effect.Unchanged {
		t.Errorf("effect %+v, error %v", effect, err)
	}
	p.expect(p.list("d"), "kept 0644 old")
	p.expect(standing(t, p.path("out")), "0644 old")
	p.expect(p.list(filepath.Join(journal.BackupDir("state", "r1"), p.dir, "d")), "a 0600 private, l → ../out")
}

func TestPurgeThatCannotProceedRemovesNothing(t *testing.T) {
	for _, row := range []struct {
		name                      string
		lacksState, isInterrupted bool
	}{
		{name: "without a place for the backup", lacksState: true},
		{name: "after an interrupt", isInterrupted: true},
	} {
		t.Run(row.name, func(t *testing.T) {
			p := newPlayground(t, "d/a")
			ctx, cancel := context.WithCancel(t.Context())
			defer cancel()
			if row.lacksState {
				p.world.StateDir = ""
			}
			purge, d, err := p.checkPurge(declareFiles(purgedDirectory), model.Ask{
				Owner: p.ownedBy(nil),
			}, nil)
			if err != nil || (len(d.Obstacles) > 0) != row.lacksState {
				t.Fatalf("obstacles %v, error %v", d.Obstacles, err)
			}
			if row.isInterrupted {
				cancel()
			}
			if _, err := purge.Run(ctx, model.Stage{}); err == nil {
				t.Error("the purge succeeded")
			}
			p.expect(p.list("d"), "a 0644 old")
		})
	}
}

func TestPurgeOfAnUnreadableDirectoryIsUncertainInAPlanAndFails(t *testing.T) {
	if os.Geteuid() == 0 {
		t.Skip("root reads every directory")
	}
	p := newPlayground(t, "d/@0300")
	spec := p.load(declareFiles(purgedDirectory)).Resources[0].Spec
	if d, err := spec.Check(t.Context(), model.Ask{
		Owner: p.ownedBy(nil),
	}); err != nil || len(d.Unread) == 0 {
		t.Errorf("decision %+v, error %v", d, err)
	}
	if _, err := spec.Run(t.Context(), model.Stage{}); !errors.Is(err, model.ErrNotPermitted) {
		t.Errorf("error %v, want model.ErrNotPermitted", err)
	}
}

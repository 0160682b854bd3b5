//go:build unix

package file_test

import (
	"os"
	"strings"
	"testing"

	"github.com/settle-cm/settle/model"
)

// applyTree applies copiedTree with a last state and no ownership records. It returns the next last state, and whether
// the run has made a backup.
func (p *playground) applyTree(last string) (next string, hasBackup bool) {
	p.t.Helper()
	spec := p.load("resources:\n" + declareFiles(copiedTree)).Resources[0].Spec
	if _, err := spec.Check(p.t.Context(), model.Ask{
		Last: model.LastRun{State: last}, RemembersState: true,
	}); err != nil {
		p.t.Fatal(err)
	}
	effect, err := spec.Run(p.t.Context(), model.Stage{LastState: last, RemembersState: true})
	if err != nil {
		p.t.Fatal(err)
	}
	hasBackup = strings.Contains(effect.Output, "kept as ")
	if err := os.RemoveAll(p.path("state/.backup")); err != nil {
		p.t.Fatal(err)
	}
	return effect.LastState, hasBackup
}

func TestTreeWithALastStateFromBeforeTheList(t *testing.T) {
	p := newPlayground(t, "src/a=1 d/a").withKey()
	last, _ := p.applyTree("")
	last, _, _ = strings.Cut(last, " written=")
	p.add("src/a=2 d/a=edit")
	last, hasBackup := p.applyTree(last)
	if !hasBackup {
		t.Error("the edit has no backup")
	}
	p.add("src/a=3")
	if _, hasBackup = p.applyTree(last); hasBackup {
		t.Error("the list lacks a file that the tree has written")
	}
}

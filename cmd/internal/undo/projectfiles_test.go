package undo_test

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/settle-cm/settle/cmd/internal/undo"
	"github.com/settle-cm/settle/model"
)

// withFile is a resource whose property with type: file names ../dist/web.
type withFile struct {
	declared
	path string
}

func (w withFile) About() model.About {
	return model.About{Files: model.SpecFiles{
		Sources: []string{w.path}, ProjectFiles: map[string]string{w.path: "../dist/web"},
	}}
}

// declareCheckout returns a manifest in a new directory. Its first resource has a file, which is missing if content is "".
func declareCheckout(t *testing.T, changes []change, content string) *model.Manifest {
	t.Helper()
	top := t.TempDir()
	path := filepath.Join(top, "web")
	if content != "" {
		if err := os.WriteFile(path, []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	m := declare("first", changes)
	m.Dir = filepath.Join(top, "infra")
	m.Resources[0].Spec = withFile{path: path}
	return m
}

func TestWhenAFileOfTheProjectEndsAHold(t *testing.T) {
	dependent := change{id: "path#copy", from: "old", to: "new", requires: conf.id}
	for _, c := range []struct {
		name     string
		content  string
		first    change
		statuses statuses
		want     bool
	}{
		{name: "another checkout has the same content", content: "bad", first: conf},
		{name: "the content is new, and the plan reads the same", content: "good", first: conf, want: true},
		{name: "the file is missing, and nothing is due", first: conf, statuses: statuses{conf.id: model.Stable, dependent.id: model.Stable}},
		{name: "the file is missing, and a value is edited", first: corrected, want: true},
		{name: "the file is missing, and another held resource needs no change", first: conf, statuses: statuses{motd.id: model.Stable}},
	} {
		t.Run(c.name, func(t *testing.T) {
			m, undone := newMachine(t), []change{conf, dependent, motd}
			m.apply(undone...)
			held := declareCheckout(t, undone, "bad")
			m.undoWithin(held, bySite)
			hold := m.readHold()
			hold.Release = newCheckout(held).Fingerprint(hold.ListChanged()...)
			ends := func(changes []change, content string, planned statuses) bool {
				return review(hold, declareCheckout(t, changes, content), undo.ReviewInput{IsComplete: true}, changes, planned) != ""
			}
			expect(t, "the held content ends the hold", ends(undone, "bad", nil), false)
			expect(t, "the hold ends", ends([]change{c.first, dependent, motd}, c.content, c.statuses), c.want)
			if !c.want {
				expect(t, "the return of the held content ends the hold", ends(undone, "bad", nil), false)
			}
		})
	}
}

//go:build unix

package file_test

import (
	"strings"
	"testing"

	"github.com/settle-cm/settle/model"
)

// describeReversal returns what an undo takes a snapshot of, and what it cannot roll back.
func describeReversal(r *model.Reversal) string {
	if r == nil {
		return "irreversible"
	}
	var parts []string
	for _, s := range r.Targets {
		text := s.Name + " " + s.Part + " " + s.Detail
		if s.HasSecret {
			text += " secret"
		}
		parts = append(parts, strings.Join(strings.Fields(text), " "))
	}
	if r.Lasting != "" {
		parts = append(parts, "lasting: "+r.Lasting)
	}
	return strings.Join(parts, ", ")
}

func TestWhatAnUndoSavesBeforeAFileChanges(t *testing.T) {
	for _, row := range []struct{ name, entries, declaration, want string }{
		{"the whole file for new content", "f", "f: content: new", "DIR/f"},
		{"only the attributes for a new mode", "f", `f: mode: "0600"`, "DIR/f attributes"},
		{"a file that is written in place is restored in place", "f", "f: content: new, write: in_place", "DIR/f in_place"},
		{"a file without declared content is marked as data", "", "f:", "DIR/f data"},
		{"a file with replace: false is marked as data", "", "f: content: new, replace: false", "DIR/f data"},
		{"a removed file", "f", "f: ensure: absent", "DIR/f removed"},
		{"each entry of a removed directory", "d/a", "d: ensure: absent, force: true", "DIR/d removed, DIR/d/a removed"},
		{"only the differing entries of a copy", "src/a src/b=new d/a d/b", "d: source: src, recurse: true", "DIR/d/b"},
		{"a secret in the content is marked", "f", "f: content: is hunter2", "DIR/f secret"},
		{"a secret in the source is marked", "f src=hunter2", "f: source: src", "DIR/f secret"},
		{"the modes below a directory", "d/a d/b@0600", "d: ensure: directory, mode: o-r, recurse_mode: true", "DIR/d, DIR/d/a attributes"},
		{"not the owners below a directory", "d/a", `d: ensure: directory, owner: "4711", recurse_owner: true`, "DIR/d, lasting: it changes owners recursively"},
	} {
		t.Run(row.name, func(t *testing.T) {
			p := newPlayground(t, row.entries)
			d, err := p.check(declareFiles(row.declaration), model.Ask{NeedsReversal: true})
			if err != nil {
				t.Fatal(err)
			}
			p.expect(describeReversal(d.Reversal), row.want)
		})
	}
}

// After a rollback, settle does not reapply a change with the same Reversal.Goal. Any edit of the declaration must change
// Goal, or the corrected resource would stay blocked.
func TestReversalGoalIdentifiesTheDeclaredState(t *testing.T) {
	p := newPlayground(t, "f one=1 two=2 d/a")
	download := `f: source: "` + newFileServer(t).URL + `/a", checksum: `
	seen := map[string]string{}
	for _, declaration := range []string{
		"f: content: a", "f: content: b", "f: source: one", "f: source: two", "f: ensure: absent",
		`f: content: a, mode: "0600"`, `f: content: a, mode: "0640"`, "f: content: a, mode: u+x", "f: content: a, mode: g+w",
		`f: content: a, owner: "4711"`, "f: content: a, setype: bin_t", "f: ensure: link, target: a", "f: ensure: link, target: b",
		download + strings.Repeat("ab", 32), download + strings.Repeat("cd", 32),
		"d: ensure: directory, mode: o=", "d: ensure: directory, mode: o=, recurse_mode: true",
	} {
		goal := func() string {
			d, err := p.check(declareFiles(declaration), model.Ask{NeedsReversal: true})
			if err != nil || d.Reversal == nil {
				t.Fatalf("%s: %+v, %v", declaration, d, err)
			}
			return d.Reversal.Goal
		}
		first := goal()
		if other, ok := seen[first]; ok {
			t.Errorf("%q has the goal of %q", declaration, other)
		}
		seen[first] = declaration
		if goal() != first {
			t.Errorf("the goal of %q differs between two runs", declaration)
		}
	}
}

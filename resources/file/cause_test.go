//go:build unix

package file_test

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/engine"
)

// A JSON report has the causes as data, beside the reason.
func TestCausesOfADifference(t *testing.T) {
	const (
		differs  = model.CauseDiffers
		outside  = model.CauseChangedOutside
		manifest = model.CauseManifestChanged
		source   = model.CauseSourceChanged
	)
	for _, row := range []struct {
		name, first, between, second, property string
		want                                   []model.CauseKind
	}{
		{"an edit", "content: a", "write", "content: a", "content", []model.CauseKind{differs, outside}},
		{"new content", "content: a", "", "content: b", "content", []model.CauseKind{differs, manifest}},
		{"a new source", "source: tool", "source", "source: tool", "content", []model.CauseKind{differs, source}},
		{"a symbolic mode", "mode: a+r", "chmod", "mode: a+r", "mode", []model.CauseKind{differs, outside}},
		{"a deletion", "content: a", "remove", "content: a", "", []model.CauseKind{model.CauseMissing, outside}},
		{"an unwanted file", "content: a", "", "ensure: absent", "", []model.CauseKind{model.CauseUnwanted, manifest}},
		{"another kind", "content: a", "replace", "content: a", "kind", []model.CauseKind{differs, outside}},
		{"another owner", "content: a", "", `owner: "4711"`, "owner", []model.CauseKind{differs, manifest}},
		{"another group", "content: a", "", `group: "4711"`, "group", []model.CauseKind{differs, manifest}},
	} {
		r := newRemembered(t)
		if err := os.WriteFile(r.path("tool"), []byte("tool"), 0o600); err != nil {
			t.Fatal(err)
		}
		r.walk(row.first, engine.Apply)
		if err := changes[row.between](r.dir); err != nil {
			t.Fatal(err)
		}
		causes := r.walk(row.second, engine.Preview).Causes
		causes = slices.DeleteFunc(causes, func(c model.Cause) bool { return c.Kind == model.CauseInitial })
		hasKind := func(c model.Cause, kind model.CauseKind) bool { return c.Kind == kind }
		if !slices.EqualFunc(causes, row.want, hasKind) || causes[0].Property != row.property {
			t.Errorf("%s: got %+v, want %v of %q", row.name, causes, row.want, row.property)
		}
	}
}

func TestOnlyCCMRemovesAnEmptyDirectoryWithoutForce(t *testing.T) {
	const (
		absent  = "{resources: [file: [DIR/%s: {ensure: absent}]]}"
		refused = "error: DIR/%s is a directory: only force: true removes it with all that is in it"
	)
	p := newPlayground(t, "empty/ full/a")
	for _, row := range []struct{ prefix, dir, want string }{
		{"ccm: ", "empty", "removes DIR/empty (an empty directory); a directory is there"},
		{"ccm: ", "full", fmt.Sprintf(refused, "full")},
		{"", "empty", fmt.Sprintf(refused, "empty")},
	} {
		p.expect(p.describe(p.check(row.prefix+fmt.Sprintf(absent, row.dir), model.Ask{})), row.want)
	}
}

func TestCreatedParentsAreRecordedForPruningAndRollback(t *testing.T) {
	p := newPlayground(t, "a/").withKey()
	ask := model.Ask{RemembersState: true, NeedsReversal: true}
	d, err := p.check(declareFiles("a/b/f: content: a, parents: true"), ask)
	if err != nil {
		t.Fatal(err)
	}
	p.expect(describeTraces(d.Traces), "DIR/a/b created parent with proof, DIR/a/b/f created with proof")
	var targets []string
	for _, target := range d.Reversal.Targets {
		targets = append(targets, target.Name)
	}
	p.expect(strings.Join(targets, " "), "DIR/a/b DIR/a/b/f")
}

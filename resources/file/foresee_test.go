//go:build unix

package file_test

import (
	"strings"
	"testing"

	"github.com/settle-cm/settle/model"
)

func TestPlanComparesWithThePlannedStateOfAnEarlierResource(t *testing.T) {
	attributes := map[string]string{"owner": "app", "mode": "0750"}
	content := func() (string, error) { return "first\n", nil }
	home, written := model.Outcome{Directory: true, Values: attributes}, model.Outcome{Content: content, Values: attributes}
	for _, row := range []struct {
		name, entries string
		planned       model.Outcome // of f
		declaration   string
		want          string
	}{
		{"a directory as declared", "", home, `f: ensure: directory, owner: app, mode: "0750"`, "unchanged"},
		{"a directory with another mode", "", home, `f: ensure: directory, mode: "0700"`, "mode 0750 → 0700"},
		{"a symbolic mode starts from the planned mode", "", model.Outcome{Directory: true, Values: map[string]string{"mode": "0600"}}, "f: mode: a+rX", "mode 0600 → 0755"},
		{"an unknown mode may change", "", model.Outcome{Directory: true}, "f: mode: o+r", "mode unknown → o+r, perhaps"},
		{"a uid may be the planned user", "", home, `f: ensure: directory, owner: "4711"`, "owner app → 4711, perhaps"},
		{"a file as declared", "", written, `f: content: "first\n"`, "unchanged"},
		{"a file with other content", "", written, `f: content: "second\n"`, "content differs, -first +second"},
		{"a sensitive file shows no diff", "", written, `f: content: "second\n", sensitive: true`, "content differs, ***"},
		{"replace: false accepts the content", "", written, "f: content: second, replace: false", "unchanged"},
		{"attributes alone accept the content", "", written, "f: owner: app", "unchanged"},
		{"an edit keeps the mode of a file", "f", model.Outcome{Content: content}, `f: mode: "0644"`, "unchanged"},
		{"a directory that exists now is uncertain", "f/", home, "f: ensure: directory", "unchanged, after first"},
		{"a file of unknown content is uncertain", "", model.Outcome{Values: attributes}, "f: content: a", "missing, +a, after first"},
		{"a source has its planned content", "", written, "copy: source: f", "missing, +first"},
		{"a source of unknown content is uncertain", "f", model.Outcome{}, "copy: source: f", "missing, +old, after first"},
	} {
		t.Run(row.name, func(t *testing.T) {
			p := newPlayground(t, row.entries)
			var planned model.Outcomes
			row.planned.Object = model.PathObject(p.path("f"))
			planned.Add("first", true, []model.Outcome{row.planned})
			ahead := planned.PlannedState()
			d, err := p.check(declareFiles(row.declaration), model.Ask{
				Preview: true, Planned: model.PlannedChanges{State: ahead},
			})
			if err != nil {
				t.Fatal(err)
			}
			got := "unchanged"
			if d.Act {
				got = model.DescribeCauses(d.Causes)
			}
			if lines := listChangedLines(d.Diff); lines != "" {
				got += ", " + lines
			}
			if d.MayChange {
				got += ", perhaps"
			}
			if ahead.Doubt() != "" {
				got += ", after " + ahead.Doubt()
			}
			p.expect(got, row.want)
		})
	}
}

// listChangedLines returns a diff as one line, without its headers.
func listChangedLines(diff string) string {
	var lines []string
	for line := range strings.Lines(diff) {
		if !strings.HasPrefix(line, "--- ") && !strings.HasPrefix(line, "+++ ") && !strings.ContainsAny(line[:1], `@\`) {
			lines = append(lines, strings.TrimSpace(line))
		}
	}
	return strings.Join(lines, " ")
}

func TestPlannedStateThatLaterResourcesGet(t *testing.T) {
	server := newFileServer(t)
	for _, row := range []struct{ name, entries, declaration, want string }{
		{"its content", "src=copied", "f: source: src", "copied"},
		{"no file", "f", "f: ensure: absent", "absent"},
		{"a directory", "", "f: ensure: directory", "directory"},
		{"a directory whose entries change", "f/a", "f: ensure: directory, mode: u+x, recurse_mode: true", "directory"},
		{"a symlink may lead anywhere", "", "f: ensure: link, target: a", "unknown"},
		{"a download is not known", "", `f: source: "` + server.URL + `/f", replace: false`, "unknown"},
		{"a private file", "", `f: content: key, mode: "0600"`, "key private"},
		{"a copy with a private file", "src/a=new f/a@0600", "f: source: src, recurse: true", "unknown private"},
	} {
		t.Run(row.name, func(t *testing.T) {
			p := newPlayground(t, row.entries)
			d, err := p.check(declareFiles(row.declaration), model.Ask{Preview: true})
			if err != nil || len(d.Leaves) != 1 {
				t.Fatalf("leaves %+v, error %v", d.Leaves, err)
			}
			left, got := d.Leaves[0], ""
			switch {
			case left.Unknown:
				got = "unknown"
			case left.Absent:
				got = "absent"
			case left.Directory:
				got = "directory"
			case left.Content != nil:
				got, _ = left.Content()
			}
			if left.Private {
				got += " private"
			}
			p.expect(got, row.want)
		})
	}
}

// A resource is independent if a plan can predict everything that it reads and changes.
func TestWhichFileResourcesAreIndependent(t *testing.T) {
	p := newPlayground(t, "")
	for _, row := range []struct {
		name          string
		declarations  []string
		isIndependent bool
		sources       string // the paths that must not change after a plan is saved
	}{
		{"a file", []string{"f: content: a"}, true, ""},
		{"a copied file", []string{"f: source: src"}, true, "DIR/src"},
		{"a symlink to a declared file", []string{"l: ensure: link, target: f", "f: content: a"}, true, ""},
		{"not a symlink that may lead to a directory", []string{"l: ensure: link, target: f"}, false, ""},
		{"not a copied tree", []string{copiedTree}, false, "DIR/src/"},
		{"not a removal", []string{"f: ensure: absent"}, false, ""},
		{"not a source behind a declared symlink", []string{"f: source: l/a", "l: ensure: link, target: src"}, false, "DIR/l/a"},
	} {
		about := p.load(declareFiles(row.declarations...)).Resources[0].Spec.About()
		sources := strings.ReplaceAll(strings.Join(about.Files.Sources, " "), p.dir, "DIR")
		if about.Independent != row.isIndependent || sources != row.sources {
			t.Errorf("%s: independent: %v, sources %q", row.name, about.Independent, sources)
		}
	}
}

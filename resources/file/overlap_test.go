//go:build unix

package file_test

import (
	"os"
	"strings"
	"testing"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/engine"
)

const copiedTree = "d: source: src, recurse: true"

// Only the copy runs here, so the result shows what it leaves to the other resource.
func TestCopyLeavesDeclaredEntriesToTheirResources(t *testing.T) {
	for _, row := range []struct{ name, entries, other, want string }{
		{"a file with its own content", "src/a src/b", "d/a: content: own", "b 0644 old"},
		{"a directory that is declared absent", "src/sub/a src/b", "d/sub: ensure: absent", "b 0644 old"},
		{"a declared directory is filled", "src/sub/a", `d/sub: ensure: directory, mode: "0700"`, "sub 0755/, sub/a 0644 old"},
		{"an inner copy wins", "src/sub/a src/sub/b inner/a", "d/sub: source: inner, recurse: true", "sub 0755/, sub/b 0644 old"},
		{"a file that is declared through a symlink", "src/a src/b d/ l->d", "l/a: content: own", "b 0644 old"},
		{"a private file is never public", "src/a", `d/a: mode: "0600"`, "a 0600 old"},
		{"a private directory is never public", "src/sub/", `d/sub: mode: "0500"`, "sub 0700/"},
		{"a directory with a symbolic mode can be filled", "src/sub/", "d/sub: mode: a=", "sub 0700/"},
		{"a sensitive file is never public", "src/a", "d/a: sensitive: true", "a 0600 old"},
		{"a sensitive file with a symbolic mode is never public", "src/a", "d/a: sensitive: true, mode: u+x", "a 0700 old"},
		{"replace: false keeps the content", "src/a=new d/a", "d/a: replace: false", "a 0644 old"},
	} {
		t.Run(row.name, func(t *testing.T) {
			t.Parallel()
			p := newPlayground(t, row.entries)
			if _, err := p.load(declareFiles(copiedTree, row.other)).Resources[0].Spec.Run(t.Context(), model.Stage{}); err != nil {
				t.Fatal(err)
			}
			p.expect(p.list("d"), row.want)
		})
	}
}

func TestCopyDoesNotCompareAnAttributeThatAnotherResourceDeclares(t *testing.T) {
	p := newPlayground(t, "src/a/ d/a/")
	for _, row := range []struct{ attribute, other string }{
		{`owner: "4711"`, `owner: "4712"`},
		{`group: "4711"`, `group: "4712"`},
		{"mode: g+w", `mode: "0700"`},
		{"mode: g+w", "ensure: directory"},
	} {
		if alone, err := p.check(declareFiles(copiedTree+", "+row.attribute), model.Ask{}); err != nil || !strings.Contains(alone.Reason, "; a: ") {
			t.Errorf("%s alone: reason %q, error %v; want a change of d and d/a", row.attribute, alone.Reason, err)
		}
		d, err := p.check(declareFiles(copiedTree+", "+row.attribute, "d/a: "+row.other), model.Ask{})
		if err != nil || !d.Act || strings.Contains(d.Reason, "; a: ") {
			t.Errorf("beside %s: reason %q, error %v; want a change of d alone", row.other, d.Reason, err)
		}
	}
}

func TestTwoResourcesThatReachOneFileThroughSymlinks(t *testing.T) {
	conflict := func(other, line string) string {
		return "failed: change DIR/l/f: it is DIR/" + other + ", which file#" + other + " at m.yaml:" + line + " writes: declare it in one place"
	}
	for _, row := range []struct{ name, first, want string }{
		{"the path without a symlink wins", "real/f: content: old", conflict("real/f", "2")},
		{"of two symlinks the first by name wins", "k/f: content: old", conflict("k/f", "2")},
		{"a resource that only wants the file to exist is no conflict", "real/f:", "changed: content differs"},
	} {
		t.Run(row.name, func(t *testing.T) {
			p := newPlayground(t, "real/f k->real l->real")
			yaml := declareFiles(row.first, "l/f: content: new")
			message, isConflict := strings.CutPrefix(row.want, "failed: ")
			if plan := p.walk(yaml, engine.Preview); isConflict && !strings.Contains(plan, "("+message+")") {
				t.Errorf("the plan does not warn:\n%s", plan)
			}
			p.expect(p.walk(yaml, engine.Apply), "stable: as declared\n"+row.want)
		})
	}
}

func TestPathsThatACopyRefusesToWrite(t *testing.T) {
	for _, row := range []struct{ name, entries, yaml, want string }{
		{
			"a file that a line edits", "src/a", declareFiles(copiedTree) + "- line: [l: {path: d/a, line: x}]",
			"write DIR/d/a: line#l at m.yaml:3 edits it: declare either the whole content or parts of it",
		},
		{
			"a directory that an archive replaces", "src/sub/a", declareFiles(copiedTree) + "- archive: [a: {url: 'file:///a.tar', extract_parent: d/sub, purge: true}]",
			"copy DIR/d/sub/a: archive#a removes everything else in DIR/d/sub (purge): take it out of source, or drop purge",
		},
		{"a pipe in the source", "src/p|", declareFiles(copiedTree), "source DIR/src/p is a special file, which is not copied"},
		{"a pipe as the source", "p|", declareFiles("f: source: p"), "source DIR/p is no regular file"},
		{
			"the state directory behind a symlink", "l->state", declareFiles(`l: mode: "0777"`),
			"change DIR/state: it is the state directory of settle; choose another place",
		},
	} {
		t.Run(row.name, func(t *testing.T) {
			p := newPlayground(t, row.entries)
			p.expect(p.describe(p.check(row.yaml, model.Ask{})), "error: "+row.want)
		})
	}
}

func TestForceNamesWhatItRemoves(t *testing.T) {
	for _, row := range []struct{ name, entries, declaration, want string }{
		{"an empty directory", "d/", "d: ensure: absent", "removes DIR/d (an empty directory)"},
		{"a file that a copied directory replaces", "src/a/ d/a", copiedTree, "removes a (a file)"},
		{
			"the first five of many", "src/a src/b src/c src/e src/f src/g d/a->x d/b->x d/c->x d/e->x d/f->x d/g->x", copiedTree,
			"removes a (a link), b (a link), c (a link), e (a link), f (a link) and 1 more",
		},
	} {
		t.Run(row.name, func(t *testing.T) {
			p := newPlayground(t, row.entries)
			losses, _, _ := strings.Cut(p.describe(p.check(declareFiles(row.declaration+", force: true"), model.Ask{})), ";")
			p.expect(losses, row.want)
		})
	}
}

func TestRootRefusesToFollowTheSymlinkOfAnotherUser(t *testing.T) {
	if os.Geteuid() != 0 {
		t.Skip("needs root to change the owner of the symlink")
	}
	for _, row := range []struct {
		name, declaration string
		isRefused         bool
	}{
		{"a file behind it", "home/l/f: content: new", true},
		{"a file for that user", `home/l/f: content: new, owner: "4711"`, false},
		{"a purge behind it", `home/l/sub: ensure: directory, owner: "4711", purge: true`, true},
	} {
		t.Run(row.name, func(t *testing.T) {
			p := newPlayground(t, "home/real/sub/ home/l->real")
			for _, name := range []string{"home", "home/real", "home/real/sub", "home/l"} {
				if err := os.Lchown(p.path(name), 4711, 4711); err != nil {
					t.Fatal(err)
				}
			}
			if _, err := p.check(declareFiles(row.declaration), model.Ask{
				Owner: p.ownedBy(nil),
			}); (err != nil) != row.isRefused {
				t.Errorf("error %v, want a refusal: %v", err, row.isRefused)
			}
		})
	}
}

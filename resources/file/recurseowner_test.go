//go:build unix

package file_test

import (
	"os"
	"strings"
	"syscall"
	"testing"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/engine"
)

const ownedTree = `d: ensure: directory, owner: "4711", recurse_owner: true`

// describeBelow returns the entries below a directory that a check would change, and its notes.
func (p *playground) describeBelow(d model.Decision, err error) string {
	d.Reason = strings.Join(strings.Fields(strings.ReplaceAll(d.Diff, "~ "+p.dir+"/", "")), " ")
	d.Act = d.Reason != ""
	return p.describe(d, err)
}

func TestEntriesThatARecursiveAttributeChanges(t *testing.T) {
	const executable = `d: ensure: directory, mode: "0755", recurse_mode: true`
	type owners = map[string]string
	for _, row := range []struct {
		name, entries string
		declarations  []string
		owners        owners
		want          string
	}{
		{"everything below, without following symlinks", "d/a d/sub/b d/l->../out out/c", []string{ownedTree}, nil, "d/a d/l d/sub d/sub/b"},
		{"not a declared file", "d/a d/b", []string{ownedTree, "d/a: content: old"}, nil, "d/b"},
		{"not the entries of a copy", "src/a d/sub/a d/sub/b", []string{ownedTree, "d/sub: source: src, recurse: true"}, nil, "d/sub/b"},
		{"not an inner tree with its own owner", "d/sub/a d/b", []string{ownedTree, `d/sub: ensure: directory, owner: "4712", recurse_owner: true`}, nil, "d/b"},
		{"not a file of another type", "d/a d/b", []string{ownedTree}, owners{"d/a": "user#deploy"}, "d/b"},
		{"a file that a line edits", "d/a", []string{ownedTree}, owners{"d/a": "line#port"}, "d/a"},
		{"a file that an archive has unpacked", "d/a", []string{ownedTree}, owners{"d/*": "archive#app"}, "d/a"},
		{
			"not a declared checkout", "d/app/.git/HEAD d/b",
			[]string{ownedTree},
			owners{"d/app": "git#app"},
			"d/b | note: recurse_owner leaves a declared checkout to its resource; set user there: DIR/d/app",
		},
		{"a directory in which nothing is checked out yet", "d/app/", []string{ownedTree}, owners{"d/app": "git#app"}, "d/app"},
		{"a checkout that is not declared", "d/app/.git/", []string{ownedTree}, owners{}, "d/app d/app/.git"},
		{"nothing while the user is unknown", "d/a", []string{"d: ensure: directory, owner: no-such-user, recurse_owner: true"}, nil, ""},
		{"nothing while the group is unknown", "d/a", []string{"d: ensure: directory, group: no-such-group, recurse_owner: true"}, nil, ""},
		{
			"nothing behind a symlink", "real/a d->real",
			[]string{ownedTree},
			nil,
			"note: recurse_owner does not follow the link DIR/d; declare the directory that it leads to",
		},
		{"the mode of a file outside of a checkout", "d/app/a", []string{executable}, owners{}, "d/app/a 0644 → 0755"},
		{
			"not an execute bit that git tracks, nor .git", "d/app/a d/app/.git/HEAD",
			[]string{executable},
			owners{"d/app": "git#app"},
			"note: recurse_mode leaves files of a declared checkout, because git tracks their execute bit; write X instead of x: DIR/d/app/a",
		},
	} {
		t.Run(row.name, func(t *testing.T) {
			p := newPlayground(t, row.entries)
			p.expect(p.describeBelow(p.check(declareFiles(row.declarations...), model.Ask{
				Owner: p.ownedBy(row.owners),
			})), row.want)
		})
	}
}

func TestRecursiveOwnerForAUserThatThePlanCreates(t *testing.T) {
	var planned model.Outcomes
	planned.Add("user#new", true, []model.Outcome{{Object: model.UserObject("new-user")}})
	p := newPlayground(t, "d/a")
	yaml := declareFiles("d: ensure: directory, owner: new-user, recurse_owner: true")
	p.expect(p.describeBelow(p.check(yaml, model.Ask{
		Planned: model.PlannedChanges{State: planned.PlannedState()},
	})), "d/a")
}

// Validation does not resolve symlinks, so Check must refuse this path. The test never calls Run.
func TestRecursiveOwnerRefusesASystemDirectoryBehindASymlink(t *testing.T) {
	p := newPlayground(t, "usr->/usr")
	got := p.describeBelow(p.check(declareFiles(`usr/share: ensure: directory, owner: "0", recurse_owner: true`), model.Ask{}))
	p.expect(got, "error: refusing to give away all of DIR/usr/share: it is /usr/share, which holds files of the system")
}

func TestRecursiveOwnerIsApplied(t *testing.T) {
	if os.Geteuid() != 0 {
		t.Skip("needs root to change owners")
	}
	p := newPlayground(t, "d/sub/a d/l->../target target outside")
	if err := os.Link(p.path("outside"), p.path("d/hardlink")); err != nil {
		t.Fatal(err)
	}
	if got := p.walk(declareFiles(ownedTree), engine.Apply); !strings.HasPrefix(got, "changed") {
		t.Error(got)
	}
	// The target of the symlink and the hard-linked file are outside of d, so they keep their owner.
	for name, want := range map[string]uint32{"d": 4711, "d/sub": 4711, "d/sub/a": 4711, "d/l": 4711, "target": 0, "outside": 0} {
		var stat syscall.Stat_t
		if err := syscall.Lstat(p.path(name), &stat); err != nil || stat.Uid != want {
			t.Errorf("%s belongs to %d (%v), want %d", name, stat.Uid, err, want)
		}
	}
}

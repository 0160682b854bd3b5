package prune_test

import (
	"testing"

	"github.com/settle-cm/settle/cmd/internal/run/prune"
	"github.com/settle-cm/settle/model"
)

// Each case asks for the owner of the entry /srv/old, as a purge of /srv does. An entry without one is removed.
func TestWhatAPurgeSpares(t *testing.T) {
	same := file("old", "/srv/old")
	copied := part(madeFile("tree", "/srv/old"), model.PartCopy)
	emptySource := declared{tree("file#tree", "/srv", "/srv/old")}
	for _, c := range []struct {
		name     string
		declared declared
		recorded recorded
		run      changes
		want     string
	}{
		{name: "an entry that someone has put there"},
		{name: "a declared file", declared: declared{same}, want: "file#old"},
		{name: "a file that a command needs", declared: declared{resource("exec#a", needs(at("/srv/old")))}, want: "exec#a"},
		{name: "a directory above a declared file", declared: declared{file("a", "/srv/old/a")}, want: "file#a"},
		{name: "a file that is declared through a link", declared: declared{file("a", "/www/old")}, run: changes{linked("/www", "/srv")}, want: "file#a"},
		{name: "a file of another manifest", run: changes{beside(same)}, want: "the manifest other"},
		{name: "a file that has left", recorded: recorded{old}},
		{name: "a restored file is purged again", recorded: recorded{restored(old)}},
		{name: "a file that may have left by accident", recorded: recorded{old}, run: changes{warning("", "vars")}, want: "file#old"},
		{name: "the doubt holds without prune, which a purge does not need", recorded: recorded{old}, run: changes{warning("", "vars"), withoutPrune}, want: "file#old"},
		{name: "the doubt holds behind another reason to stay", recorded: recorded{restored(old)}, run: changes{partial}, want: "file#old"},
		{name: "the directory above a file in doubt", recorded: recorded{madeFile("a", "/srv/old/a")}, run: changes{partial}, want: "file#a"},
		{name: "a file in doubt that was declared through a link", recorded: recorded{madeFile("a", "/www/old")}, run: changes{partial, linked("/www", "/srv")}, want: "file#a"},
		{name: "an object in doubt that is only named like a path", recorded: recorded{made("rule#a", port("/srv/old"))}, run: changes{partial}},
		{name: "a directory that had keep", recorded: recorded{keptRecord("data", "/srv/old")}, run: changes{existing("/srv/old")}, want: "file#data"},
		{name: "a copy whose source is empty", declared: emptySource, recorded: recorded{copied}, want: "file#tree"},
		{name: "--prune confirms the empty source", declared: emptySource, recorded: recorded{copied}, run: changes{confirmed}},
		{name: "a copy that has left its source", declared: declared{tree("file#tree", "/srv")}, recorded: recorded{copied}},
		{name: "a resource that is off", declared: declared{off(same, "false")}},
		{name: "a resource that is off, with keep", declared: declared{off(kept(same), "false")}, want: "file#old"},
		{name: "a resource that is off by the environment", declared: declared{offByEnv(same)}, want: "file#old"},
		{name: "the same through a variable", declared: declared{using(off(same, "var.a"), "env.A")}, want: "file#old"},
		{name: "a resource that is off by a declared fact", declared: declared{using(off(same, "host.a"), "host.a")}, want: "file#old"},
		{name: "an archive unpacks into the directory", declared: declared{tree("archive#a", "/srv")}, want: "archive#a"},
		{name: "an archive unpacks into the target of the directory", declared: declared{tree("archive#a", "/opt")}, run: changes{linked("/srv", "/opt/a")}, want: "archive#a"},
		{
			name:     "the directory is the home of a user, who declares no entries",
			declared: declared{user("ann", claim(model.ClaimProvides, at("/srv"), model.Whole))},
		},
		{name: "a tree of the asking type, which knows its own entries", declared: declared{tree("file#tree", "/srv")}},
		{name: "a tree of another manifest", run: changes{beside(tree("file#tree", "/srv"))}, want: "the manifest other"},
	} {
		if got := prune.Review(options(c.declared, c.recorded, c.run...)).NameOwner(at("/srv/old"), "file"); got != c.want {
			t.Errorf("%s: the owner is %q, want %q", c.name, got, c.want)
		}
	}
}

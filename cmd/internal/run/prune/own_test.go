package prune_test

import (
	"testing"

	"github.com/settle-cm/settle/cmd/internal/run/prune"
	"github.com/settle-cm/settle/model"
)

func owning(r model.Resource) model.Resource {
	r.Prune.Own = true
	return r
}

func owned(c model.Creation) model.Creation {
	c.Own = true
	return c
}

func TestOwnIsTakenAway(t *testing.T) {
	same, taken := file("old", "/srv/old"), owned(found(old))
	for _, c := range []struct {
		name     string
		declared model.Resource
		recorded model.Creation
		want     string
	}{
		{"a resource that keeps own keeps its object", owning(same), taken, ""},
		{"a found file is given back", same, taken, "drop /srv/old"},
		{"also by a renamed resource", file("new", "/srv/old"), taken, "drop /srv/old"},
		{"also by a resource that is switched off in the same edit", off(same, "false"), taken, "drop /srv/old"},
		{"a created file stays settle's", same, owned(old), "file#old /srv/old [digest]"},
		{"a sensitive file loses its digest", with(same, func(r *model.Resource) { r.Sensitive = true }), owned(old), "file#old /srv/old"},
		{"a later start of a unit is a repair again", service("a"), owned(found(made("service#a", model.UnitObject("a")))), "service#a unit a found"},
	} {
		journal := tape{records: prune.Review(options(declared{c.declared}, recorded{c.recorded})).Changed}
		if got := journal.take(); got != c.want {
			t.Errorf("%s: got %q, want %q", c.name, got, c.want)
		}
	}
}

// In each case an apply sees a file, a second apply may follow, and the last run lacks the file.
func TestFoundObjectLeaves(t *testing.T) {
	same, other := file("old", "/srv/old"), file("other", "/srv/other")
	for _, c := range []struct {
		name     string
		recorded recorded
		second   declared
		run      changes // of the second apply
		last     declared
		isNamed  bool
	}{
		{name: "it is named", isNamed: true},
		{name: "only once", second: declared{other}},
		{name: "a run with --only does not use the note up", second: declared{other}, run: changes{partial}, isNamed: true},
		{name: "nor does a run without prune", second: declared{other}, run: changes{withoutPrune}, isNamed: true},
		{name: "it was owned, and then forgotten", second: declared{owning(same)}},
		{name: "its resource was skipped in between", second: declared{same}, isNamed: true},
		{name: "its resource is off", last: declared{off(same, "false")}, isNamed: true},
		{name: "its resource is renamed", last: declared{file("new", "/srv/old")}},
		{name: "keep has said that it stays", second: declared{kept(same)}},
		{name: "pruning removes what settle has created", recorded: recorded{old}},
		{name: "an archive has a note of its own", recorded: recorded{found(old)}},
	} {
		seen := result(model.Stable, traces{trace(model.TraceSeen, old.Object, "")})
		seen.ID = same.ID()
		history := prune.Review(options(declared{same}, c.recorded)).EncodeHistory([]model.Result{*seen}, nil)
		if c.second != nil {
			history = prune.Review(options(c.second, c.recorded, append(c.run, after(string(history)))...)).EncodeHistory(nil, nil)
		}
		departed := prune.Review(options(c.last, c.recorded, after(string(history)))).ListUndeclaredPreexisting()
		if (len(departed) == 1) != c.isNamed {
			t.Errorf("%s: %d objects are named", c.name, len(departed))
		}
	}
}

package identity

import (
	"reflect"
	"slices"
	"testing"
	"time"

	"github.com/settle-cm/settle/cmd/internal/checkout"
	"github.com/settle-cm/settle/model"
)

var (
	partial       edit = func(r *Run) { r.IsPartial = true }
	withoutGit    edit = func(r *Run) { r.Commit = nil }
	withoutCommit edit = func(r *Run) { r.Commit.Commit = "" }
)

func TestWhichCommitAHostRemembers(t *testing.T) {
	yesterday := time.Date(2026, time.May, 19, 0, 0, 0, 0, time.UTC)
	started := time.Date(2026, time.May, 20, 11, 59, 0, 0, time.UTC)
	var (
		benAfterAna edit = func(r *Run) {
			r.Visit.By = "ana"
			r.Visit.At = yesterday
			r.Commit.By = "ben"
			r.Started = started
		}
		same   edit = func(r *Run) { r.Commit.Commit = "old" }
		pulled edit = func(r *Run) {
			r.Visit.IsPulled = true
			r.Visit.PulledOn = yesterday
			r.Commit.FindEdit = func() checkout.Edit { return checkout.Edit{} }
		}
	)
	type memory struct {
		commit, by   string
		at, pulledOn time.Time
		isPulled     bool
	}
	kept := memory{commit: "old", by: "ana", at: yesterday}
	replaced := memory{commit: "new", by: "ben", at: started}
	for _, c := range []struct {
		name  string
		edits []edit
		want  memory
	}{
		{"the commit of the run, and who has applied it", nil, replaced},
		{"who has applied it first", []edit{same}, kept},
		{"a part of a newer commit", []edit{partial}, replaced},
		{"an older commit on purpose", []edit{lacking, older}, replaced},
		{"with --only beside --older, still the newer commit", []edit{lacking, older, partial}, kept},
		{"not that of a refused run", []edit{lacking}, kept},
		{"the former one after a run that has none to compare", []edit{withoutGit}, kept},
		{"or whose project is not in git", []edit{withoutCommit}, kept},
		{"that a pull has found it in the branch, and on which day", []edit{same, onHost, follow}, memory{"old", "ana", yesterday, yesterday.Add(day), true}},
		{"the next commit of a person stands again", []edit{pulled}, memory{"new", "ben", started, yesterday, false}},
	} {
		v := admit(append([]edit{benAfterAna}, c.edits...)).Visit
		if got := (memory{v.Commit, v.By, v.At, v.PulledOn, v.IsPulled}); got != c.want {
			t.Errorf("%s:\n got %+v\nwant %+v", c.name, got, c.want)
		}
	}
}

func TestWhichCommitAHostRemembersAfterAnUndo(t *testing.T) {
	type event func(Visit) Visit
	apply := func(run, commit string, edits ...edit) event {
		return func(v Visit) Visit {
			return admit(append(edits, func(r *Run) {
				r.ID = run
				r.Commit.Commit = commit
				r.Commit.FindEdit = func() checkout.Edit { return checkout.Edit{} }
				r.Visit = v
			})).Visit
		}
	}
	undo := func(runs ...string) event {
		return func(v Visit) Visit {
			v.RollBackCommit(runs)
			return DecodeVisit(v.Encode())
		}
	}
	held := func(run string) event {
		return func(v Visit) Visit {
			v.NoteHeld(run)
			return v
		}
	}
	first := apply("1", "new")
	for _, c := range []struct {
		name     string
		events   []event
		commit   string
		isPulled bool
	}{
		{"the former one", []event{first, undo("1")}, "old", false},
		{"for which no pull waits, if a pull has gone past it", []event{apply("1", "new", onHost, follow), undo("1")}, "old", true},
		{"also if a second run is undone with the first", []event{first, apply("2", "new"), undo("1", "2")}, "old", false},
		{"the new one while its first run stands", []event{first, apply("2", "new"), undo("2")}, "new", false},
		{"a later one that has changed nothing", []event{first, apply("2", "later"), undo("1")}, "later", false},
		{"the former one after a held run of the undone commit", []event{first, undo("1"), apply("2", "new"), held("2")}, "old", false},
		{"the undone one once it is applied", []event{first, undo("1"), apply("2", "new"), apply("3", "new"), held("3")}, "new", false},
		{"another one, although its run is held", []event{first, undo("1"), apply("2", "later"), held("2")}, "later", false},
		{"a commit without a former one, as 0.6 has stored it", []event{undo("")}, "old", false},
	} {
		v := newRun().Visit
		for _, happen := range c.events {
			v = happen(v)
		}
		if v.Commit != c.commit || v.IsPulled != c.isPulled {
			t.Errorf("%s: got %+v", c.name, v.Applied)
		}
	}
}

func TestAVisitOfAReleaseOpensWhole(t *testing.T) {
	const stored = `{"names":["web1"],"commit":"c","by":"ana@laptop","at":"2026-05-19T00:00:00Z","edition":3,"file":"settle.yaml",` +
		`"authorship":{"sum":"s","committed":1},"pulled":true}`
	want := Visit{
		Names: []string{"web1"}, File: "settle.yaml", Edition: 3,
		Commit: "c", By: "ana@laptop", At: time.Date(2026, time.May, 19, 0, 0, 0, 0, time.UTC),
		Authorship: model.Authorship{Sum: "s", Committed: 1}, IsPulled: true,
	}
	if got := DecodeVisit([]byte(stored)); !reflect.DeepEqual(got, want) {
		t.Errorf("got %+v", got)
	}
}

func TestWhichCheckoutsAreOfOneProject(t *testing.T) {
	for _, c := range []struct {
		name  string
		edits []edit
		want  bool
	}{
		{"yours and that of a timer", nil, true},
		{"the file of the former name, also without git", []edit{former, withoutGit}, true},
		{"not another file of the repository", []edit{func(r *Run) { r.Commit.Prefix = "staging/" }}, false},
		{"not after an apply of a third file", []edit{func(r *Run) { r.State.LastPath = "/copy/settle.yaml" }}, false},
		{"not an older checkout", []edit{lacking, older}, false},
		{"not a shallow clone", []edit{func(r *Run) { r.Commit.Has = answer(model.Maybe) }}, false},
		{"not a project that is not in git", []edit{withoutCommit}, false},
		{"not a run that has no commit to compare", []edit{withoutGit}, false},
	} {
		if got := admit(c.edits).IsSameProject; got != c.want {
			t.Errorf("%s: got %t", c.name, got)
		}
	}
}

func TestWhichNameAHostRemembers(t *testing.T) {
	var twice edit = func(r *Run) { r.Visit.AddName("db1") }
	for _, c := range []struct {
		name  string
		edits []edit
		names []string
		other string // keeps the run from pruning
	}{
		{"a new machine takes the name of the inventory", []edit{func(r *Run) { r.Visit = Visit{} }}, []string{"web1"}, ""},
		{"a local run without --as changes no name", []edit{local}, []string{"web1"}, ""},
		{"a run under another name prunes nothing", []edit{renamed}, []string{"web1"}, "web1"},
		{"after its change, runs under the first name prune nothing either", []edit{twice}, []string{"web1", "db1"}, "db1"},
		{"a second change adds the name no second time", []edit{twice, twice, renamed}, []string{"web1", "db1"}, "web1"},
		{"--adopt renames the host", []edit{twice, renamed, adopt}, []string{"db1"}, ""},
	} {
		if a := admit(c.edits); !slices.Equal(a.Visit.Names, c.names) || a.OtherName != c.other {
			t.Errorf("%s: got the names %q, and the other name %q", c.name, a.Visit.Names, a.OtherName)
		}
	}
}

func TestWhatAHostRemembersOfTheInventory(t *testing.T) {
	var listed edit = func(r *Run) {
		r.Host.HasGroups = true
		r.Host.ReadsPeers = true
		r.Host.Values = []string{"ansible_port", "admins"}
	}
	for _, c := range []struct {
		name  string
		edits []edit
		want  Visit
	}{
		{"its groups, and its variables but those of the connection", []edit{listed}, Visit{HasGroups: true, ReadsPeers: true, Values: []string{"admins"}}},
		{"that it has lost them", []edit{grouped, valued}, Visit{}},
		{"its groups after a run without a file of hosts", []edit{grouped, func(r *Run) { r.Host.IsListed = false }}, Visit{HasGroups: true}},
		{"all after a local run, which has named --as", []edit{local, grouped, valued, func(r *Run) { r.Host.ListLacking = func([]string) []string { return nil } }}, Visit{HasGroups: true, WasAdvisedOfAs: true, Values: []string{"port"}}},
	} {
		v := admit(c.edits).Visit
		if got := (Visit{HasGroups: v.HasGroups, ReadsPeers: v.ReadsPeers, WasAdvisedOfAs: v.WasAdvisedOfAs, Values: v.Values}); !reflect.DeepEqual(got, c.want) {
			t.Errorf("%s:\n got %+v\nwant %+v", c.name, got, c.want)
		}
	}
}

func TestHowLongATwinIsRemembered(t *testing.T) {
	now := newRun().Now
	var earlier edit = func(r *Run) { r.Visit.TwinSince = now.Add(-day) }
	for _, c := range []struct {
		name  string
		edits []edit
		twin  string
		since time.Time
	}{
		{"from the first apply on", []edit{twin}, "vm", now},
		{"while the other manifest is not applied", []edit{knownTwin(true), earlier}, "vm", now.Add(-day)},
		{"until it is", []edit{knownTwin(false), earlier}, "", time.Time{}},
		{"or until renamed_from names it", []edit{knownTwin(true), earlier, former}, "", time.Time{}},
	} {
		if v := admit(c.edits).Visit; v.Twin != c.twin || !v.TwinSince.Equal(c.since) {
			t.Errorf("%s: got %q since %s", c.name, v.Twin, v.TwinSince)
		}
	}
}

func TestWhatTheStateKeepsOfAVisit(t *testing.T) {
	plain := admit([]edit{local, withoutGit, func(r *Run) { r.Visit = Visit{} }}).Visit
	if text := plain.Encode(); text != nil {
		t.Errorf("a local run without --as leaves %s", text)
	}
	visit := admit([]edit{onHost, follow, twin}).Visit
	if got := DecodeVisit(visit.Encode()); !reflect.DeepEqual(got, visit) {
		t.Errorf("the next run reads\n%+v, not\n%+v", got, visit)
	}
}

package prune_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/settle-cm/settle/cmd/internal/run/prune"
	"github.com/settle-cm/settle/model"
)

// applyAll returns the history after applies of one resource at the times 1, 2 and so on. Each word of
// applies tells its result. A word that begins with "edit:" follows an edit of the manifest.
func applyAll(r model.Resource, applies string, run ...change) change {
	guard := model.Cause{Kind: model.CauseGuard, Property: "onlyif"}
	results := map[string]model.Result{
		"ok":      {Status: model.Changed},
		"stable":  {Status: model.Stable},
		"guarded": {Status: model.Changed, Guards: []model.GuardResult{{}}},
		"fails":   {Status: model.Failed},
		"diff":    {Status: model.Failed, Change: model.Change{DiffSum: "sum"}},
		"skipped": {Status: model.Skipped},
		"stopped": {Status: model.Stable, Findings: model.Findings{Causes: []model.Cause{guard}}},
		"owed":    {Status: model.Stable, Findings: model.Findings{Causes: []model.Cause{guard, {Kind: model.CauseOwed}}}},
	}
	var last []byte
	var hash string
	for i, word := range strings.Fields(applies) {
		word, isEdited := strings.CutPrefix(word, "edit:")
		if isEdited {
			hash += "x"
		}
		opts := options(declared{r}, nil, run...)
		opts.Last, opts.Now, opts.Whole.Hash = last, int64(i+1), hash
		var selected []model.Result
		if o, ok := results[word]; ok {
			o.ID = r.ID()
			selected = append(selected, o)
		}
		last = prune.Review(opts).EncodeHistory(selected, nil)
	}
	return after(string(last))
}

func TestHistoryOfFailures(t *testing.T) {
	a := file("a", "/srv/a")
	for _, c := range []struct {
		name, applies string
		run           changes
		want          string
	}{
		{name: "a new resource"},
		{name: "a resource that has acted", applies: "ok", want: "has succeeded"},
		{name: "a resource that was right", applies: "stable", want: "has succeeded"},
		{name: "a job that fails every night", applies: "ok fails fails", want: "has succeeded, fails since 2"},
		{name: "a success ends the failure", applies: "ok fails ok", want: "has succeeded"},
		{name: "a skip does not end it", applies: "ok fails skipped", want: "has succeeded, fails since 2"},
		{name: "a run that does not select the resource changes nothing", applies: "ok fails unselected", want: "has succeeded, fails since 2"},
		{name: "a skip is no failure", applies: "skipped"},
		{name: "a successor that has never stood", applies: "fails fails", want: "fails since 1, lacks an edit"},
		{name: "a typo in an edit", applies: "ok edit:fails fails", want: "has succeeded, fails since 2, lacks an edit"},
		{name: "an edit during an old failure", applies: "ok fails edit:fails", want: "has succeeded, fails since 2"},
		{name: "an old failure with a content to write", applies: "ok fails diff", want: "has succeeded, fails since 2, lacks an edit"},
	} {
		records := prune.Review(options(declared{a}, nil, applyAll(a, c.applies, c.run...)))
		var got []string
		if records.HasSucceeded(&a) {
			got = append(got, "has succeeded")
		}
		if since, fails := records.FailsSince(&a); fails {
			got = append(got, fmt.Sprint("fails since ", since))
		}
		if records.FailsToApplyEdit(&a) {
			got = append(got, "lacks an edit")
		}
		if strings.Join(got, ", ") != c.want {
			t.Errorf("%s: got %q, want %q", c.name, got, c.want)
		}
	}
}

func TestHistoryOfASelection(t *testing.T) {
	a, b := file("a", "/srv/a"), resource("exec#b")
	onlyB := []model.Result{{ID: "exec#b", Status: model.Changed, Guards: []model.GuardResult{{}}}}
	last := prune.Review(options(declared{a, b}, nil, withoutPrune)).EncodeHistory(onlyB, nil)
	if want := "{}\ncexec#b\x00"; string(last) != want {
		t.Errorf("got %q, want %q", last, want)
	}
}

func TestWhoHasSucceeded(t *testing.T) {
	reload, secret := resource("exec#reload"), resource("exec#s3cret")
	renamed := with(resource("exec#new"), func(r *model.Resource) { r.Alias = "reload" })
	notifies := recorded{with(old, func(c *model.Creation) { c.Subscribers = []string{"exec#reload"} })}
	for _, c := range []struct {
		name     string
		asked    model.Resource
		recorded recorded
		history  change
		want     bool
	}{
		{"without a history, a resource that has created something", file("old", "/srv/old"), notifies, after(""), true},
		{"without a history, its subscriber", reload, notifies, after(""), true},
		{"a damaged first line is ignored", reload, notifies, after("{"), true},
		{"with a history, the records do not count", reload, notifies, after("{}\n"), false},
		{"a renamed resource has its former name as alias", renamed, nil, applyAll(reload, "ok"), true},
		{"a resource that was off is new when it is turned on", reload, nil, applyAll(off(reload, "false"), "stable"), false},
		{"a name with a secret is stored redacted", secret, nil, after("{}\n+exec#***\x00"), true},
	} {
		if got := prune.Review(options(declared{c.asked}, c.recorded, c.history)).HasSucceeded(&c.asked); got != c.want {
			t.Errorf("%s: got %t", c.name, got)
		}
	}
}

func TestHistoryOfStoppedServices(t *testing.T) {
	web := service("web")
	for _, c := range []struct {
		name, applies string
		r             model.Resource
		run           changes
		isRefreshed   bool
		want          int64 // 0 for a service that stands
	}{
		{name: "a new service whose configuration fails its test", r: web, want: now},
		{name: "it has never started since", r: web, applies: "stopped stopped", want: 1},
		{name: "a failure between two stops", r: web, applies: "stopped fails", want: 1},
		{name: "it has started at last", r: web, applies: "stopped ok"},
		{name: "its guard has passed, and it was running already", r: web, applies: "stopped stable"},
		{name: "a running service whose guard is false", r: web, applies: "ok stopped"},
		{name: "a running service is refused a refresh", r: web, applies: "ok", isRefreshed: true, want: now},
		{name: "that refresh is still owed", r: web, applies: "ok owed", want: 2},
		{name: "ignore_failure", r: with(web, func(r *model.Resource) { r.IgnoreFailure = true })},
		{name: "a command that only needs a unit is no service", r: resource("exec#a", needs(model.UnitObject("web")))},
	} {
		opts := options(declared{c.r}, nil, append(c.run, applyAll(c.r, c.applies))...)
		since, isStopped := prune.Review(opts).StoppedSince(&c.r, c.isRefreshed)
		if !isStopped {
			since = 0
		}
		if since != c.want {
			t.Errorf("%s: stopped since %d, want %d", c.name, since, c.want)
		}
	}
}

func TestDepartedCommands(t *testing.T) {
	command := resource("exec#a")
	about := func(a model.About) model.Resource {
		return with(command, func(r *model.Resource) { r.Spec = spec{about: a} })
	}
	for _, c := range []struct {
		name, applies string
		r             model.Resource
		now           declared
		want          string
	}{
		{name: "a command with a guard has left something", r: command, applies: "guarded", want: "exec#a"},
		{name: "so has one with creates", r: about(model.About{Creates: true}), applies: "ok", want: "exec#a"},
		{name: "a later failure does not take that back", r: command, applies: "guarded fails", want: "exec#a"},
		{name: "it is still declared", r: command, applies: "guarded", now: declared{command}},
		{name: "a command that runs every time", r: command, applies: "ok"},
		{name: "a command that only checks", r: about(model.About{Check: true}), applies: "guarded"},
		{name: "keep says that the effect is to stay", r: kept(command), applies: "guarded"},
		{name: "a guarded file has a record instead", r: file("a", "/srv/a"), applies: "guarded"},
		{name: "a redacted name cannot be looked up", r: resource("exec#s3cret"), applies: "guarded"},
	} {
		got := prune.Review(options(c.now, nil, applyAll(c.r, c.applies))).ListRemovedCommands()
		if strings.Join(got, " ") != c.want {
			t.Errorf("%s: got %q", c.name, got)
		}
	}
}

func TestRepeatedRun(t *testing.T) {
	a := file("a", "/srv/a")
	for _, c := range []struct {
		name, applies string
		run           changes
		want          bool
	}{
		{name: "a timer applies the same manifest", applies: "ok", want: true},
		{name: "the last apply had another manifest", applies: "edit:ok"},
		{name: "the first apply"},
		{name: "without prune, no daemon is stopped", applies: "ok", run: changes{withoutPrune}},
	} {
		opts := options(declared{a}, nil, append(c.run, applyAll(a, c.applies, c.run...))...)
		if got := prune.Review(opts).IsManifestUnchanged(); got != c.want {
			t.Errorf("%s: got %t", c.name, got)
		}
	}
}

func TestPurgeWaitsAcrossRuns(t *testing.T) {
	dir := purged("srv", "/srv")
	for _, c := range []struct {
		name    string
		waiting map[string]int64
		want    int64
	}{
		{"a run with --only does not know, and keeps the time", nil, 50},
		{"the purge has run", map[string]int64{}, 0},
	} {
		last := prune.Review(options(declared{dir}, nil, after(`{"waiting":{"file#srv":50}}`))).EncodeHistory(nil, c.waiting)
		if got := prune.Review(options(declared{dir}, nil, after(string(last)))).PurgeWaitsSince(&dir); got != c.want {
			t.Errorf("%s: got %d, want %d", c.name, got, c.want)
		}
	}
}

func TestHistoryOfFiles(t *testing.T) {
	hadValues, empty := after(`{"files":["vars.yaml"]}`), reading("/site/vars.yaml", "")
	const emptied = `{"emptied":{"vars.yaml":100}}`
	for _, c := range []struct {
		name     string
		recorded recorded
		run      changes
		want     string
	}{
		{
			name: "the files of values, also as templates, and no others", want: `{"files":["a.yml","b.json","c.yaml.j2"]}`,
			run: changes{reading("/site/c.yaml.j2", "a"), reading("/site/b.json", "a"), reading("/site/a.yml", "a"), reading("/site/motd", "a")},
		},
		{name: "a file that was always empty", recorded: recorded{old}, run: changes{empty}, want: "{}"},
		{name: "a file is emptied, and an object leaves", recorded: recorded{old}, run: changes{hadValues, empty}, want: emptied},
		{name: "a file is emptied, and nothing leaves", run: changes{hadValues, empty}, want: "{}"},
		{name: "--prune ends the doubt", recorded: recorded{old}, run: changes{hadValues, empty, confirmed}, want: "{}"},
		{name: "--prune with --only removes nothing, so the doubt lasts", recorded: recorded{old}, run: changes{hadValues, empty, confirmed, partial}, want: emptied},
	} {
		got := prune.Review(options(nil, c.recorded, append(c.run, withoutPrune)...)).EncodeHistory(nil, nil)
		if string(got) != c.want+"\n" {
			t.Errorf("%s: got %s, want %s", c.name, got, c.want)
		}
	}
}

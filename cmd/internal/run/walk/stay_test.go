package walk_test

import (
	"errors"
	"testing"

	"github.com/settle-cm/settle/model"
)

func TestARemovalActs(t *testing.T) {
	check(t, []situation{{
		name:     "a departed file goes after the declared resources, and its record with it",
		declared: []declared{{id: "file#new", isDue: true}}, departed: []departed{oldFile},
		acts: "file#new; remove file#old",
		says: []string{"file#old changed: /srv/old: no longer in the manifest"}, omits: []string{"record", "left"},
	}, {
		name:     "a file that someone has deleted only loses its record, also after a failure",
		declared: []declared{failing}, departed: []departed{isGoneFile},
		acts: "exec#backup fails",
		says: []string{"file#gone stable: is gone already"}, omits: []string{"record", "left"},
	}, {
		name: "a resource that is switched off names its condition",
		declared: []declared{{id: "file#old", edit: func(r *model.Resource) {
			r.Off, r.Objects.Claims = &model.Off{Reason: "skipped (when): var.on"}, nil
			r.Off.Cause = model.OffCause{Property: "when", Condition: "var.on"}
		}}},
		departed: []departed{oldFile},
		acts:     "remove file#old", says: []string{"its condition no longer holds: var.on"},
	}, {
		name:     "a removal that fails keeps its record for the next run",
		departed: []departed{{id: "file#old", fails: true}},
		says:     []string{"left /srv/old: this run could not remove it", "record /srv/old"},
	}, {
		name:     "a removal waits for another removal that is held",
		departed: []departed{{id: "file#lib"}, {id: "file#old", after: "file#lib"}}, supervisor: answers{undone: "file#old"},
		says: []string{"left /srv/lib: its removal waits for file#old"},
	}, {
		name:     "a plan lists removals last, so it names the resource before which one goes",
		declared: []declared{{id: "service#web"}}, departed: []departed{{id: "file#old", subscriber: "service#web"}},
		isPlan: true,
		says:   []string{"file#old would_run: /srv/old: no longer in the manifest; goes before service#web"},
	}})
}

func TestAnObjectStays(t *testing.T) {
	edited := model.Decision{Keep: "it was changed"}
	script := declared{id: "exec#job", edit: uses("/srv/old")}
	check(t, []situation{{
		name:     "its type keeps a file that someone has edited",
		departed: []departed{{id: "file#old", says: edited}},
		says:     []string{"file#old stable: not removed: it was changed", "left /srv/old: it was changed", "record /srv/old"},
	}, {
		name:     "a resource has just created the file in another case",
		declared: []declared{{id: "file#OLD", isDue: true}}, departed: []departed{oldFile}, ignoresCase: true,
		acts: "file#OLD", says: []string{"left /srv/old: file#OLD still needs it"},
	}, {
		name:     "a declared command runs the departed script",
		declared: []declared{script}, departed: []departed{oldFile},
		acts: "exec#job", says: []string{"left /srv/old: exec#job still needs it"},
	}, {
		name:     "a declared command runs a script in the departed directory",
		declared: []declared{{id: "exec#job", edit: uses("/srv/old/job")}}, departed: []departed{oldFile},
		acts: "exec#job", says: []string{"left /srv/old: exec#job still needs it"},
	}, {
		name: "a command whose when is false needs nothing",
		declared: []declared{{id: "exec#job", edit: func(r *model.Resource) {
			r.Off, r.Objects.Uses = &model.Off{Reason: "when is false"}, []string{"/srv/old"}
		}}},
		departed: []departed{oldFile}, acts: "remove file#old",
	}, {
		name:     "a departed line goes although its file is in use",
		declared: []declared{script},
		departed: []departed{{id: "file#old", edit: func(c *model.Creation) { c.Part = model.Piece("line") }}},
		acts:     "exec#job; remove file#old",
	}, {
		name:     "a declared service runs as the departed user",
		departed: []departed{leaver}, needs: map[model.Object]string{model.UserObject("ann"): "service#web"},
		says: []string{"left user ann: service#web still needs it"},
	}, {
		name:     "a script in use keeps the file that it required",
		declared: []declared{script}, departed: []departed{{id: "file#lib"}, {id: "file#old", after: "file#lib"}},
		acts: "exec#job", says: []string{"left /srv/lib: file#old is left behind, and depends on it"},
	}, {
		name:     "an edited file does not keep the file that it required",
		departed: []departed{{id: "file#lib"}, {id: "file#old", after: "file#lib", says: edited}},
		acts:     "remove file#lib",
	}, {
		name:     "the departed package has the program of a declared command",
		declared: []declared{{id: "exec#job", edit: uses("/srv/bin/jq")}}, departed: []departed{{id: "package#jq"}},
		packages: map[string]string{"/srv/bin/jq": "jq"},
		acts:     "exec#job", says: []string{"left package jq: exec#job still needs it"},
	}, {
		name:     "an installed package has taken the departed file over",
		departed: []departed{oldFile}, packages: map[string]string{"/srv/old": "tool"},
		says: []string{"left /srv/old: it belongs to the package tool now"},
	}, {
		name:     "a file goes when its package leaves too",
		departed: []departed{oldFile, {id: "package#tool"}}, packages: map[string]string{"/srv/old": "tool"},
		acts: "remove file#old; remove package#tool",
	}, {
		name:     "a file stays when its package has left, but is kept",
		departed: []departed{oldFile, {id: "package#tool", says: edited}},
		packages: map[string]string{"/srv/old": "tool"},
		says:     []string{"left /srv/old: it belongs to the package tool now"},
	}, {
		name:     "a saved plan has shown the removal of a file that is in use by now",
		declared: []declared{script}, departed: []departed{oldFile}, savedPlan: []string{"exec#job", "file#old"},
		acts: "exec#job", says: []string{"file#old stable: not removed: exec#job still needs it"}, omits: []string{"stop:"},
	}, {
		name: "a kept package that a later removal takes along is not left behind",
		departed: []departed{
			{id: "package#app"},
			{
				id: "package#lib", says: model.Decision{Prospects: model.Prospects{Keep: "app needs it"}},
				goesWith: "package#app",
			},
		},
		acts: "remove package#app", omits: []string{"left", "record"},
	}})
}

func TestARespelledObjectStays(t *testing.T) {
	rule := func(name string) model.Object { return model.Object{Kind: "rule", Name: name} }
	found := declared{id: "rule#web", path: "80/tcp", says: traces(model.TraceFound, rule("80/tcp")), isDue: true}
	former := departed{id: "rule#web", object: rule("http")}
	check(t, []situation{{
		name:     "its resource finds a rule that settle has not created",
		declared: []declared{found}, departed: []departed{former},
		acts: "rule#web", says: []string{"left rule http: rule#web finds an object that settle has not created"},
	}, {
		name:     "a type that knows the spellings decides itself",
		declared: []declared{found},
		departed: []departed{{id: "rule#web", object: rule("http"), says: model.Decision{
			Prospects: model.Prospects{KnowsSpellings: true},
		}}},
		acts: "rule#web; remove rule#web",
	}, {
		name:     "a guard keeps its resource from looking",
		declared: []declared{{id: "rule#web", path: "80/tcp", isStopped: true}}, departed: []departed{former},
		says: []string{"left rule http: rule#web is stopped by its guard, and may declare this object"},
	}, {
		name:     "with --prune-now its resource is asked before its turn",
		declared: []declared{found}, departed: []departed{former}, pruneNow: true,
		acts: "rule#web", says: []string{"left rule http: rule#web finds an object"},
	}})
}

func TestARemovalWaits(t *testing.T) {
	oldFailure := declared{id: "exec#backup", fails: true, hasSucceeded: true, hasFailed: true}
	skippedEdit := declared{
		id: "file#all", requires: "exec#backup", hasSucceeded: true, isDue: true, says: model.Decision{
			Details: model.Details{Diff: "+ moved"},
		},
	}
	early := departed{id: "file#old", subscriber: "service#web"}
	broken := declared{id: "file#new", checkError: errors.New("its source is missing")}
	stopped := declared{id: "service#nginx", isStopped: true}
	check(t, []situation{{
		name:     "a resource fails in the run in which the file leaves",
		declared: []declared{failing}, departed: []departed{oldFile},
		acts: "exec#backup fails",
		says: []string{"its removal waits, because exec#backup has failed", "left /srv/old: waits for exec#backup"},
	}, {
		name:     "a failure that is older than the departure does not block pruning for good",
		declared: []declared{oldFailure}, departed: []departed{oldFile},
		acts: "exec#backup fails; remove file#old",
	}, {
		name:     "an ignored failure does not count",
		declared: []declared{{id: "exec#backup", fails: true, edit: ignoreFailure}}, departed: []departed{oldFile},
		acts: "exec#backup fails; remove file#old",
	}, {
		name:     "--prune-now waits neither for a failure nor for a check",
		declared: []declared{broken}, departed: []departed{oldFile, leaver}, pruneNow: true,
		supervisor: answers{failingCheck: "check:site"},
		acts:       "remove file#old; remove user#ann",
	}, {
		name:     "an old failure skips the new file that may be the successor",
		declared: []declared{oldFailure, {id: "file#new", requires: "exec#backup"}}, departed: []departed{oldFile},
		acts: "exec#backup fails", says: []string{"left /srv/old: waits for exec#backup"},
	}, {
		name:     "an old failure skips the edit that moves the content into another file",
		declared: []declared{oldFailure, skippedEdit}, departed: []departed{oldFile},
		acts: "exec#backup fails", says: []string{"its removal waits, because exec#backup has failed"},
	}, {
		name: "a skipped change of another type cannot take over the content",
		declared: []declared{
			oldFailure,
			{id: "package#tool", requires: "exec#backup", hasSucceeded: true, isDue: true, says: skippedEdit.says},
		},
		departed: []departed{oldFile}, acts: "exec#backup fails; remove file#old",
	}, {
		name:     "a skipped file that has nothing to change does not count",
		declared: []declared{oldFailure, {id: "file#all", requires: "exec#backup", hasSucceeded: true}},
		departed: []departed{oldFile},
		acts:     "exec#backup fails; remove file#old",
	}, {
		name:     "the file would go before its service, and a later resource is known to fail",
		declared: []declared{{id: "service#web"}, broken}, departed: []departed{early},
		says: []string{"its removal waits, because file#new would fail", "file#new failed: its source is missing"},
	}, {
		name: "the resource that would fail is skipped for the removal, and shows its own error",
		declared: []declared{
			{id: "service#web", checkError: errors.New("no such unit"), about: independent},
		},
		departed: []departed{early},
		says:     []string{"service#web failed: no such unit", "left /srv/old: waits for service#web"},
	}, {
		name: "that resource is only known to meet an obstacle, which it shows",
		declared: []declared{{id: "service#web", about: independent, says: model.Decision{
			Prediction: model.Prediction{Obstacles: []error{errors.New("its unit is masked")}},
		}}},
		departed: []departed{early}, says: []string{"service#web failed: its unit is masked"},
	}, {
		name:     "the removal of a directory waits with the removal of its file",
		declared: []declared{failing},
		departed: []departed{{id: "file#dir"}, {id: "file#dir/old"}},
		acts:     "exec#backup fails", says: []string{"left /srv/dir: waits for exec#backup"},
	}, {
		name:     "fail_fast ends the run before the removal",
		declared: []declared{failing}, departed: []departed{oldFile}, failFast: true,
		acts: "exec#backup fails", says: []string{"file#old not_reached", "left /srv/old: waits for exec#backup"},
	}, {
		// The old daemon can be a running service, or a package that has a service.
		name:     "the configuration test of the new daemon fails in its onlyif",
		declared: []declared{stopped}, departed: []departed{oldDaemon},
		says: []string{"its removal waits, because service#nginx is stopped by its onlyif"},
	}, {
		name:     "that guard does not count when the departed service does not run",
		declared: []declared{stopped}, departed: []departed{{id: "service#apache"}},
		acts: "remove service#apache",
	}, {
		name:     "a check fails after the changes",
		departed: []departed{oldFile}, supervisor: answers{failingCheck: "check:site"},
		says: []string{"its removal waits, because check:site fails", "left /srv/old: waits for check:site"},
	}, {
		name:     "a file that goes before its service cannot wait for the checks",
		declared: []declared{{id: "service#web"}}, departed: []departed{early},
		supervisor: answers{failingCheck: "check:site"},
		acts:       "remove file#old; service#web",
	}, {
		name:     "a removal that was undone is not repeated, also with --prune-now",
		departed: []departed{oldFile}, supervisor: answers{undone: "file#old"}, pruneNow: true,
		says: []string{"file#old skipped: its change was undone", "left /srv/old: its change was undone"},
	}, {
		name:     "the successor is not applied, because its change was undone",
		declared: []declared{{id: "file#new", isDue: true}}, departed: []departed{oldFile},
		supervisor: answers{undone: "file#new"},
		says:       []string{"file#new skipped: its change was undone", "left /srv/old: waits for file#new"},
	}, {
		name:     "a successor that only a person can release does not block pruning",
		declared: []declared{{id: "file#new", isDue: true}}, departed: []departed{oldFile},
		supervisor: answers{undone: "file#new", awaitsSight: true},
		acts:       "remove file#old",
	}})
}

func TestAPlanIsUnsureOfARemoval(t *testing.T) {
	mayFail := model.Decision{MayFail: true}
	check(t, []situation{{
		name:     "the index may lack the new package",
		declared: []declared{{id: "package#new", isDue: true, says: mayFail, about: independent}},
		departed: []departed{oldFile}, isPlan: true,
		says: []string{"file#old may_run: will be removed, unless package#new fails"},
	}, {
		name: "the guard of the new daemon tests a file that the apply writes",
		declared: []declared{
			{id: "file#conf", isDue: true, about: independent},
			{id: "service#nginx", requires: "file#conf", isStopped: true, about: independent},
		},
		departed: []departed{oldDaemon}, isPlan: true,
		says: []string{"will be removed, unless service#nginx is stopped by its onlyif"},
	}, {
		name: "of several doubts the plan names the first",
		declared: []declared{
			{id: "package#new", isDue: true, says: mayFail, about: independent},
			{id: "service#nginx", requires: "package#new", isStopped: true, about: independent},
		},
		departed: []departed{oldDaemon}, supervisor: answers{failingCheck: "check:site"}, isPlan: true,
		says: []string{"service#apache may_run: will be removed, unless package#new fails"},
	}, {
		name:     "a file that goes before its service does not depend on the checks",
		declared: []declared{{id: "service#web"}}, departed: []departed{{id: "file#old", subscriber: "service#web"}},
		supervisor: answers{failingCheck: "check:site"}, isPlan: true,
		says: []string{"file#old would_run"},
	}, {
		name:     "a check fails before the changes that may mend it",
		departed: []departed{oldFile}, supervisor: answers{failingCheck: "check:site"}, isPlan: true,
		says: []string{"file#old may_run: will be removed if check:site passes"},
	}})
}

func TestAPackageThatItsSuccessorReplacesDoesNotWait(t *testing.T) {
	replacing := func(name string) declared {
		shared := &model.SharedWork{Removes: []model.Object{model.PackageObject(name)}}
		return declared{id: "package#postfix", isDue: true, says: model.Decision{Shared: shared}}
	}
	broken := declared{id: "file#new", checkError: errors.New("its source is missing")}
	check(t, []situation{{
		name:     "the transaction of the new package removes it",
		declared: []declared{replacing("exim"), broken}, departed: []departed{{id: "package#exim"}},
		acts: "package#postfix; remove package#exim",
	}, {
		name:     "that transaction removes another package",
		declared: []declared{replacing("exim-doc"), broken}, departed: []departed{{id: "package#exim"}},
		acts: "package#postfix", says: []string{"left package exim: waits for file#new"},
	}})
}

func TestTheLimitOfRemovals(t *testing.T) {
	const excess = "the run would remove 2 objects, and prune has max: 1"
	other := departed{id: "file#other"}
	part := func(name string) func(*model.Creation) { return func(c *model.Creation) { c.Part = name } }
	check(t, []situation{{
		name:     "one removal too many: none acts, and the first fails the run",
		departed: []departed{oldFile, other}, max: new(1),
		says: []string{
			"file#other failed: " + excess, "file#old skipped: the run has too many removals",
			"left /srv/other: the run has too many removals", "left /srv/old: the run has too many removals",
		},
	}, {
		name:     "as many removals as the limit allows",
		departed: []departed{oldFile, other}, max: new(2), acts: "remove file#other; remove file#old",
	}, {
		name:     "--prune confirms more",
		departed: []departed{oldFile, other}, max: new(1), isConfirmed: true, acts: "remove file#other; remove file#old",
	}, {
		name: "an object that is gone or kept does not count",
		departed: []departed{oldFile, isGoneFile, {
			id: "file#edited", says: model.Decision{Prospects: model.Prospects{Keep: "it was changed"}},
		}},
		max: new(1), acts: "remove file#old",
	}, {
		name:     "a parent directory that settle has made does not count",
		departed: []departed{{id: "file#dir", edit: part(model.PartParent)}, {id: "file#dir/old"}},
		max:      new(1), acts: "remove file#dir/old; remove file#dir",
	}, {
		name: "a service that is stopped and disabled counts once",
		departed: []departed{
			{id: "service#apache", edit: part("running")}, {id: "service#apache", edit: part("enabled")},
		},
		max: new(1), acts: "remove service#apache",
	}, {
		name:     "an account counts once with its memberships and its closing",
		departed: []departed{leaver, membership}, max: new(1), acts: "remove user#ann; remove ann in sudo",
	}, {
		name:     "a purge does not count, but waits",
		declared: []declared{purging}, files: []string{stray}, departed: []departed{oldFile, other}, max: new(1),
		says: []string{excess, "file " + stray + ": old"},
	}, {
		name:     "no daemon is stopped for its successor when it will not be removed",
		declared: []declared{{id: "service#nginx", isDue: true}}, departed: []departed{oldDaemon, other}, max: new(1),
		acts: "service#nginx", says: []string{excess},
	}})
}

func TestAnObjectThatMadeRoomComesBack(t *testing.T) {
	below := func(name string, fails bool) declared {
		return declared{id: "file#old/" + name, isDue: true, fails: fails}
	}
	check(t, []situation{{
		name:     "a file becomes a directory, whose entry fails",
		declared: []declared{below("a", true)}, departed: []departed{oldFile},
		acts: "remove file#old; file#old/a fails; put back file#old",
		says: []string{
			"file#old/a note: /srv/old had to make room, and settle has put it back",
			"left /srv/old: waits for file#old/a", "record /srv/old",
		},
	}, {
		name:     "another entry has taken the place by then",
		declared: []declared{below("a", false), below("b", true)}, departed: []departed{oldFile},
		acts: "remove file#old; file#old/a; file#old/b fails", omits: []string{"record"},
	}, {
		name:     "the file cannot be written again",
		declared: []declared{below("a", true)}, departed: []departed{{id: "file#old", cannotBeBack: true}},
		acts: "remove file#old; file#old/a fails",
		says: []string{"warning: /srv/old was removed to make room, and is not back: the disk is full"},
	}, {
		name:     "--prune-now removes for good",
		declared: []declared{below("a", true)}, departed: []departed{oldFile}, pruneNow: true,
		acts: "remove file#old; file#old/a fails",
	}, {
		name:     "a subscriber that fails has not needed the place",
		declared: []declared{{id: "service#web", fails: true}},
		departed: []departed{{id: "file#old", subscriber: "service#web"}},
		acts:     "remove file#old; service#web fails",
	}})
}

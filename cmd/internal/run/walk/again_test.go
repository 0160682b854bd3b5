package walk_test

import (
	"context"
	"errors"
	"testing"

	"github.com/settle-cm/settle/model"
)

// assemble builds a list from files, and is due once the old file has gone.
var assemble = declared{id: "exec#assemble", stoppedWhile: "file#old"}

// The second walk asks every guard again. If both walks purge one path, the backup has the first entry.
func TestTheSecondWalk(t *testing.T) {
	old := []departed{oldFile}
	check(t, []situation{{
		name:     "a removal changes the answer of a guard",
		declared: []declared{assemble}, departed: old,
		acts: "remove file#old; exec#assemble",
		says: []string{
			"exec#assemble changed", "note: a removal has changed the answer of its guard", "file#old changed",
		},
	}, {
		name:     "a purge changes the answer of a guard",
		declared: []declared{purging, {id: "exec#assemble", stoppedWhile: stray}}, files: []string{stray},
		acts: "purge stray; exec#assemble", says: []string{"file#conf changed"},
	}, {
		name:     "a guard that still stops its command starts no second walk",
		declared: []declared{{id: "exec#init", isStopped: true}, {id: "exec#log", isAllowed: true}}, departed: old,
		acts: "exec#log; remove file#old",
	}, {
		name: "subscribers are refreshed, and a later resource mends the result",
		declared: []declared{
			assemble, {id: "exec#reload", subscribes: "exec#assemble"}, {id: "file#list", dueAfter: "exec#assemble"},
		},
		departed: old, acts: "remove file#old; exec#assemble; exec#reload; file#list",
	}, {
		name:     "a resource that acts in both walks has one result",
		declared: []declared{assemble, {id: "file#list", isDue: true, dueAfter: "exec#assemble"}}, departed: old,
		acts: "file#list; remove file#old; exec#assemble; file#list", says: []string{"file#list attempts: 2"},
	}, {
		name: "a resource that a failure skips in the second walk keeps the change of the first",
		declared: []declared{
			{id: "exec#assemble", stoppedWhile: "file#old", fails: true},
			{id: "file#copy", isDue: true, requires: "exec#assemble"},
			{id: "file#other", requires: "exec#assemble"},
		},
		departed: old, acts: "file#copy; remove file#old; exec#assemble fails",
		says: []string{"exec#assemble failed", "file#copy changed", "file#other skipped"},
	}, {
		name:     "the second walk purges what it has created",
		declared: []declared{purging, {id: "exec#unpack", stoppedWhile: stray, creates: "/srv/conf/install"}},
		files:    []string{stray}, acts: "purge stray; exec#unpack; purge install",
	}, {
		name:     "after a failure the next apply runs the command",
		declared: []declared{assemble, {id: "exec#backup", fails: true, hasSucceeded: true, hasFailed: true}},
		departed: old, acts: "exec#backup fails; remove file#old",
		says: []string{"run: a removal has made exec#assemble due, which the next apply runs"},
	}, {
		name:     "fail_fast ends the run before the guards are asked again",
		declared: []declared{assemble, {id: "service#web", fails: true}},
		departed: []departed{{id: "file#old", subscriber: "service#web"}}, failFast: true,
		acts: "remove file#old; service#web fails", omits: []string{"run:"},
	}, {
		name:     "a saved plan has not shown the command",
		declared: []declared{assemble}, departed: old, savedPlan: []string{"file#old"},
		acts: "remove file#old", says: []string{"run: a removal has made exec#assemble due, which the plan did not show"},
	}, {
		name:     "a plan names the guards that the apply asks again",
		declared: []declared{assemble, {id: "exec#deploy"}}, departed: old, isPlan: true,
		says: []string{"run: after its removals, the apply asks the guards of exec#assemble again"},
	}, {
		name:     "a plan without a due removal names none",
		declared: []declared{assemble}, departed: []departed{isGoneFile}, isPlan: true, omits: []string{"run:"},
	}})
}

// A command without a guard runs again only for a new refresh, with unchanged: true, or when the guard of its
// instance passes again.
func TestWhichCommandsRunInBothWalks(t *testing.T) {
	old := []departed{oldFile}
	conf := declared{id: "file#conf", path: "/etc/app.conf", isDue: true}
	check(t, []situation{{
		name:     "a deployment without a guard runs once, before or after the guarded command",
		declared: []declared{{id: "exec#fetch"}, assemble, {id: "exec#deploy", requires: "exec#assemble"}}, departed: old,
		acts: "exec#fetch; exec#deploy; remove file#old; exec#assemble", says: []string{"exec#deploy changed"},
	}, {
		name:     "a note names it when it requires what has acted again, as a start requires a stop",
		declared: []declared{assemble, {id: "exec#start", requires: "exec#assemble"}}, departed: old,
		acts: "exec#start; remove file#old; exec#assemble", says: []string{"exec#start, which requires it, has not run a second time"},
	}, {
		name:     "its subscriber is refreshed once",
		declared: []declared{assemble, {id: "exec#deploy"}, {id: "exec#reload", subscribes: "exec#deploy"}},
		departed: old,
		acts:     "exec#deploy; exec#reload; remove file#old; exec#assemble",
	}, {
		name: "a subscriber runs again for a new refresh",
		declared: []declared{
			assemble,
			{id: "file#list", path: "/etc/list", isDue: true, dueAfter: "exec#assemble"},
			{id: "exec#reload", subscribes: "file#list"},
		},
		departed: old, acts: "file#list; exec#reload; remove file#old; exec#assemble; file#list; exec#reload",
	}, {
		name: "a subscriber whose failure is ignored is not tried again for the same refresh",
		declared: []declared{
			conf, {id: "exec#reload", subscribes: "file#conf", fails: true, edit: ignoreFailure}, assemble,
		},
		departed: old, acts: "file#conf; exec#reload fails; remove file#old; exec#assemble",
		says: []string{"exec#reload failed"},
	}, {
		name: "but for a new one",
		declared: []declared{
			assemble,
			{id: "file#list", path: "/etc/list", isDue: true, dueAfter: "exec#assemble"},
			{id: "exec#reload", subscribes: "file#list", fails: true, edit: ignoreFailure},
		},
		departed: old, acts: "file#list; exec#reload fails; remove file#old; exec#assemble; file#list; exec#reload fails",
	}, {
		name:     "a guard that passes again lets its command run again",
		declared: []declared{assemble, {id: "exec#sync", isAllowed: true}}, departed: old,
		acts: "exec#sync; remove file#old; exec#assemble; exec#sync",
	}, {
		name:     "so does the guard of its instance",
		declared: []declared{assemble, {id: "exec#sync", edit: addInstanceGuard}}, departed: old,
		acts: "exec#sync; remove file#old; exec#assemble; exec#sync",
	}, {
		name:     "a test of the configuration also judges the rebuilt file",
		declared: []declared{assemble, {id: "exec#test", about: model.About{Check: true}}}, departed: old,
		acts: "exec#test; remove file#old; exec#assemble; exec#test",
	}})
}

func TestTheRecheck(t *testing.T) {
	flush := declared{id: "exec#flush"}
	undone := declared{id: "rule#ssh", dueAfter: "exec#flush", says: model.Decision{Reason: "it is missing"}}
	const finding = "at the end of the run it is no longer as declared: it is missing"
	check(t, []situation{{
		name:     "a later command has undone the work of a program",
		declared: []declared{undone, flush}, acts: "exec#flush", says: []string{"rule#ssh failed: " + finding},
	}, {
		name:     "the claims of a file tell who may change it, so it gets no recheck",
		declared: []declared{{id: "file#motd", dueAfter: "exec#flush"}, flush},
		acts:     "exec#flush", says: []string{"file#motd stable"},
	}, {
		name: "a program has checked its own change",
		declared: []declared{
			{id: "rule#ssh", isDue: true, checkError: errors.New("asked again"), errorAfter: "rule#ssh"},
		},
		acts: "rule#ssh", says: []string{"rule#ssh changed"},
	}, {
		name: "a resource that its guard has stopped promises nothing",
		declared: []declared{
			{id: "rule#ssh", isStopped: true, checkError: errors.New("asked again"), errorAfter: "exec#flush"}, flush,
		},
		acts: "exec#flush", says: []string{"rule#ssh stable"},
	}, {
		name: "the server of a program is restarting",
		declared: []declared{
			{id: "rule#db", checkError: model.UnreadyError{Err: errors.New("no connection")}, errorAfter: "exec#flush"},
			flush,
		},
		acts: "exec#flush",
		says: []string{"rule#db stable", "note: it could not be checked at the end of the run: no connection"},
	}})
}

func TestTheStepsAfterAChange(t *testing.T) {
	overridden := declared{id: "file#port", edit: func(r *model.Resource) {
		r.Hooks.Review = func(context.Context, *model.PlannedState) []string {
			return []string{"a drop-in overrides it"}
		}
	}}
	warns := declared{
		id: "file#conf", isDue: true,
		effect: model.Effect{Messages: model.NewMessages([]string{"an attribute is lost"}, nil)},
	}
	reboot := declared{id: "exec#reboot", about: model.About{Process: model.ProcessTraits{Reboots: true}}}
	check(t, []situation{{
		name:     "a setting has no effect as the whole run leaves the machine",
		declared: []declared{overridden}, says: []string{"file#port stable", "unmet: a drop-in overrides it"},
	}, {
		name:     "--strict does not fail the resource of that setting",
		declared: []declared{overridden},
		strict:   true, says: []string{"file#port stable", "unmet: a drop-in overrides it"},
	}, {
		name:     "with --strict a change with a warning refreshes nothing",
		declared: []declared{warns, {id: "exec#reload", subscribes: "file#conf"}}, strict: true,
		acts: "file#conf", says: []string{"file#conf failed: an attribute is lost (--strict)", "exec#reload skipped"},
	}, {
		name:     "a reboot waits while a check fails",
		declared: []declared{reboot}, supervisor: answers{failingCheck: "check:site"},
		says: []string{"exec#reboot skipped: the reboot waits, because check:site fails"},
	}, {
		name:     "a reboot follows checks that pass",
		declared: []declared{reboot}, acts: "exec#reboot",
	}})
}

func addInstanceGuard(r *model.Resource) {
	passes := func(context.Context, model.Ask) (model.Decision, error) { return model.Decision{Act: true}, nil }
	r.Guards = &model.GuardSet{Inherited: [][]*model.InstanceGuard{{model.NewInstanceGuard(passes)}}}
}

package walk_test

import (
	"errors"
	"slices"
	"testing"

	"github.com/settle-cm/settle/model"
)

var (
	endsLogins = model.Prospects{Closes: true}
	membership = departed{
		id: "user#ann", object: model.Object{Kind: model.ObjectMembership, Name: "ann in sudo"},
		says: model.Decision{Prospects: endsLogins},
	}
	newSudoRule    = declared{id: "file#admins", path: "/etc/sudoers.d/admins", isDue: true}
	brokenSudoRule = declared{id: "file#admins", path: "/etc/sudoers.d/admins", isDue: true, fails: true}
)

func TestTheAccountOfALeaverIsClosed(t *testing.T) {
	dotfile := declared{id: "file#profile", path: "/home/ann/.profile", edit: func(r *model.Resource) {
		r.Objects.Claims = append(r.Objects.Claims, model.Claim{
			Object: model.UserObject("ann"), Relation: model.ClaimNeeds,
		})
	}}
	check(t, []situation{{
		name:     "an account that is removed needs no closing",
		departed: []departed{leaver},
		acts:     "remove user#ann", says: []string{"user#ann (login) stable: nothing to close"},
	}, {
		name:     "its removal waits for a failure that has nothing to do with logins",
		declared: []declared{failing}, departed: []departed{leaver},
		acts: "exec#backup fails; close user#ann", says: []string{"expired, because its removal has to wait"},
	}, {
		name:     "its removal fails",
		departed: []departed{{id: "user#ann", fails: true}}, acts: "close user#ann",
	}, {
		name: "its type keeps it for its files",
		departed: []departed{{id: "user#ann", says: model.Decision{
			Prospects: model.Prospects{Keep: "it owns files", Closes: true},
		}}},
		acts: "close user#ann", says: []string{"expired, because it owns files"},
	}, {
		name:     "a file in its home is still declared",
		declared: []declared{dotfile}, departed: []departed{leaver},
		acts: "close user#ann", says: []string{"expired, because it has left the manifest, and is left behind only for its home"},
	}, {
		name:     "fail_fast has ended the run before its removal",
		declared: []declared{failing}, departed: []departed{leaver}, failFast: true,
		acts: "exec#backup fails; close user#ann", says: []string{"the run has stopped before its removal"},
	}, {
		name:     "a saved plan has shown its removal, which waits",
		departed: []departed{leaver, membership}, savedPlan: []string{"user#ann"},
		supervisor: answers{failingCheck: "check:site"},
		acts:       "remove ann in sudo; close user#ann", omits: []string{"stop:"},
	}, {
		name:     "it stays open when a rule of sudo fails: the leaver may be the last admin",
		declared: []declared{brokenSudoRule}, departed: []departed{leaver},
		acts: "file#admins fails", says: []string{"the account stays open, because file#admins has not succeeded"},
	}, {
		name:     "it stays open when fail_fast has not reached a new rule of sudo",
		declared: []declared{failing, newSudoRule}, departed: []departed{leaver}, failFast: true,
		acts: "exec#backup fails", says: []string{"the account stays open, because file#admins has not succeeded"},
	}, {
		name:     "it stays open when fail_fast has not reached a refresh of sshd",
		declared: []declared{{id: "file#banner", isDue: true}, failing, {id: "service#ssh", subscribes: "file#banner"}},
		departed: []departed{leaver}, failFast: true,
		acts: "file#banner; exec#backup fails", says: []string{"stays open, because service#ssh has not succeeded"},
	}, {
		name:     "an unchanged rule of sudo that fail_fast has not reached is no obstacle",
		declared: []declared{failing, {id: "file#admins", path: "/etc/sudoers.d/admins"}},
		departed: []departed{leaver}, failFast: true,
		acts: "exec#backup fails; close user#ann",
	}, {
		name:     "it stays open when a check fails after a change of sudo, which an undo takes back",
		declared: []declared{newSudoRule}, departed: []departed{leaver}, supervisor: answers{failingCheck: "check:site"},
		acts: "file#admins", says: []string{"the account stays open, because check:site has not succeeded"},
	}, {
		name:     "it stays open when its removal waits because no admin is left",
		departed: []departed{leaver}, supervisor: answers{failingCheck: model.CheckAdmin},
		says: []string{"the account stays open, because " + model.CheckAdmin},
	}, {
		name:     "it stays open when its removal was undone",
		departed: []departed{leaver}, supervisor: answers{undone: "user#ann"},
		says: []string{"user#ann (login) stable: nothing to close"},
	}, {
		name:     "it stays open when its closing was undone",
		declared: []declared{failing}, departed: []departed{leaver}, supervisor: answers{undone: "user#ann (login)"},
		acts: "exec#backup fails", says: []string{"unmet: the account stays open: its change was undone"},
	}, {
		name:     "it stays open when the run has too many removals",
		departed: []departed{leaver}, max: new(0),
		says: []string{"user#ann failed: the run would remove 1 object", "user#ann (login) stable: nothing to close"},
	}, {
		name:     "the limit fails the closing of an account that has no removal to fail",
		declared: []declared{dotfile}, departed: []departed{leaver}, max: new(0),
		says: []string{"user#ann (login) failed: the account stays open: the run would remove 1 object"},
	}, {
		name:     "it stays open when a saved plan has not shown it, and the run goes on",
		declared: []declared{dotfile}, departed: []departed{leaver}, savedPlan: []string{},
		says: []string{
			"user#ann (login) failed: the account stays open: the plan did not show",
		}, omits: []string{
			"stop:",
		},
	}})
}

func TestASudoRuleIsRemoved(t *testing.T) {
	rule := []departed{{id: "file#ann", object: model.PathObject("/etc/sudoers.d/ann")}}
	check(t, []situation{{
		name:     "although another resource fails",
		declared: []declared{failing}, departed: rule,
		acts: "exec#backup fails; remove file#ann",
	}, {
		name:     "although another undone change holds the removals",
		departed: rule, supervisor: answers{held: "file#ann"},
		acts: "remove file#ann",
	}, {
		name:     "it stays while its successor fails",
		declared: []declared{brokenSudoRule}, departed: rule,
		acts: "file#admins fails",
	}})
}

func TestAPersonLosesAGroup(t *testing.T) {
	ann := declared{id: "user#ann"}
	oldFailure := brokenSudoRule
	oldFailure.hasSucceeded, oldFailure.hasFailed = true, true
	ofService := membership
	ofService.says = model.Decision{}
	check(t, []situation{{
		name:     "although another resource fails",
		declared: []declared{ann, failing}, departed: []departed{membership},
		acts: "exec#backup fails; remove ann in sudo",
	}, {
		name:     "although fail_fast has ended the run",
		declared: []declared{ann, failing}, departed: []departed{membership}, failFast: true,
		acts: "exec#backup fails; remove ann in sudo",
	}, {
		name:     "although the check of a site fails",
		declared: []declared{ann}, departed: []departed{membership}, supervisor: answers{failingCheck: "check:site"},
		acts: "remove ann in sudo",
	}, {
		name:     "although another undone change holds the removals",
		declared: []declared{ann}, departed: []departed{membership}, supervisor: answers{held: "user#ann (in sudo)"},
		acts: "remove ann in sudo",
	}, {
		name:     "the account of a service keeps its group while another resource fails",
		declared: []declared{ann, failing}, departed: []departed{ofService},
		acts: "exec#backup fails", says: []string{"its removal waits, because exec#backup has failed"},
	}, {
		name:     "not while a rule of sudo fails, which may replace the group",
		declared: []declared{ann, brokenSudoRule}, departed: []departed{membership},
		acts: "file#admins fails", says: []string{"its removal waits, because file#admins has failed"},
	}, {
		name:     "nor when that failure is older than the departure",
		declared: []declared{ann, oldFailure}, departed: []departed{membership},
		acts: "file#admins fails", says: []string{"its removal waits, because file#admins has not succeeded"},
	}, {
		name:     "--prune-now does not wait for an account that has failed",
		declared: []declared{ann, {id: "user#bob", checkError: errors.New("no such group")}},
		departed: []departed{membership}, pruneNow: true, acts: "remove ann in sudo",
	}, {
		name:     "not when a check fails after a change of sudo",
		declared: []declared{ann, newSudoRule}, departed: []departed{membership},
		supervisor: answers{failingCheck: "check:site"},
		acts:       "file#admins", says: []string{"its removal waits, because check:site fails"},
	}, {
		name:     "a plan says that it depends on that check",
		declared: []declared{ann, {id: "file#admins", path: newSudoRule.path, isDue: true, about: independent}},
		departed: []departed{membership}, supervisor: answers{failingCheck: "check:site"}, isPlan: true,
		says: []string{"user#ann (in sudo) may_run: will be removed if check:site passes"},
	}, {
		name:     "not when no admin is left",
		declared: []declared{ann}, departed: []departed{membership}, supervisor: answers{failingCheck: model.CheckAdmin},
		says: []string{"its removal waits, because " + model.CheckAdmin + " fails"},
	}, {
		name:     "not when this removal was undone",
		declared: []declared{ann}, departed: []departed{membership}, supervisor: answers{undone: "user#ann (in sudo)"},
		says: []string{"user#ann (in sudo) skipped: its change was undone"},
	}})
}

func TestTheRemovalOfAnAccountLearnsOfTheOtherRemovals(t *testing.T) {
	kept := departed{id: "file#data", says: model.Decision{Prospects: model.Prospects{Keep: "it was changed"}}}
	m, _ := situation{departed: []departed{leaver, oldFile, kept, oldDaemon}, isPlan: true}.walk(t)
	got := m.asks["remove user#ann"][0].Planned.Departure
	if want := []string{m.locate("/srv/data")}; !slices.Equal(got.Remains, want) {
		t.Errorf("the paths that stay are %v, want %v", got.Remains, want)
	}
	if want := []string{"apache"}; !slices.Equal(got.Stops, want) {
		t.Errorf("the units that have ended are %v, want %v", got.Stops, want)
	}
}

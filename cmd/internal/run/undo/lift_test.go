package undo_test

import (
	"cmp"
	"slices"
	"testing"

	"github.com/settle-cm/settle/cmd/internal/run/undo"
	"github.com/settle-cm/settle/model"
)

// endings each undo a run, and ask whether the plan of the next apply ends the hold.
var endings = []struct {
	name     string
	undone   []change
	order    undo.Order
	next     []change                // the manifest of the next apply; nil for that of the undone run
	isEdited bool                    // its files or values differ
	statuses map[string]model.Status // of its plan, where that is not WouldRun
	waits    bool                    // one of its resources waits for a fact
	sight    undo.LockOutDetection
	// isUpgraded says that the text of a type or role differs. isOld says that settle 0.7 has stored the hold.
	isUpgraded, isOld bool
	want              bool
}{
	{name: "a timer would repeat the change", undone: []change{conf, motd}},
	{name: "an edit has corrected the file", undone: []change{conf}, next: []change{corrected}, isEdited: true, want: true},
	{name: "the correction has come through a source", undone: []change{conf}, next: []change{corrected}, want: true},
	{name: "the correction of one resource frees all", undone: []change{conf, motd}, next: []change{corrected, motd}, isEdited: true, want: true},
	{name: "the commit was reverted", undone: []change{conf}, isEdited: true, statuses: map[string]model.Status{"path#conf": model.Stable}, want: true},
	{name: "someone has made the change by hand", undone: []change{conf}, statuses: map[string]model.Status{"path#conf": model.Stable}, want: true},
	{name: "the resource has left the manifest", undone: []change{conf}, next: []change{motd}, isEdited: true, want: true},
	{name: "a resource that waits for a fact may be the held one", undone: []change{conf}, next: []change{motd}, waits: true},
	{name: "an edit of an unconnected file is no correction", undone: []change{conf}, next: []change{conf, motd}, isEdited: true},
	{
		name: "an edit has added the application's copy of a password", undone: []change{conf}, isEdited: true, want: true,
		next: []change{conf, {id: "path#copy", from: "old", to: "new", requires: "path#conf"}},
	},
	{
		name: "drift in a connected file is no correction", undone: []change{conf},
		next: []change{conf, {id: "path#copy", from: "old", to: "new", requires: "path#conf"}},
	},
	{
		name: "what is due of a connected service that the run had to start again is no correction", isEdited: true,
		undone: []change{conf, {id: "unit#cluster", part: model.PartStarted, to: "on", requires: "path#conf"}},
		next:   []change{conf, {id: "unit#cluster", part: "enabled", to: "on", requires: "path#conf"}},
	},
	{
		name: "a connected command that always runs is no correction", undone: []change{conf}, isEdited: true,
		next: []change{conf, {id: "exec#backup", requires: "path#conf"}},
	},
	{
		name: "a plan that cannot tell keeps the hold", undone: []change{conf}, next: []change{{id: conf.id, from: "unsure", to: conf.to}},
		statuses: map[string]model.Status{"path#conf": model.MayRun},
	},
	{
		name: "after an edit, a likely correction is enough", undone: []change{conf}, next: []change{corrected}, isEdited: true,
		statuses: map[string]model.Status{"path#conf": model.MayRun}, want: true,
	},
	{
		name: "an outage of a connected service is no correction, also after an edit elsewhere", isEdited: true,
		undone: []change{idle(database), release}, next: []change{database, release, motd},
	},
	{
		name: "an edit of a connected resource ends the hold", isEdited: true, want: true,
		undone: []change{idle(tuning), tunedRelease}, next: []change{with(tuning, "16MB"), tunedRelease},
	},
	{
		name: "an edit of a connected resource that changes nothing keeps the hold", isEdited: true, statuses: map[string]model.Status{"path#tuning": model.Stable},
		undone: []change{idle(tuning), tunedRelease}, next: []change{with(tuning, "16MB"), tunedRelease},
	},
	{
		name: "an edit of a service that a held resource refreshes keeps the hold", isEdited: true,
		undone:   []change{conf},
		next:     []change{conf, {id: "unit#web", part: "enabled", to: "on", subscribes: "path#conf"}},
		statuses: map[string]model.Status{"unit#web": model.WouldRefresh},
	},
	{
		name: "an update of a role changes a connected resource", isUpgraded: true,
		undone: []change{idle(inRole(tuning, "a")), tunedRelease}, next: []change{inRole(with(tuning, "16MB"), "a"), tunedRelease},
	},
	{
		name: "an update of a role adds a connected resource, beside an edit elsewhere", isUpgraded: true, isEdited: true,
		undone: []change{inRole(conf, "a")}, next: []change{inRole(conf, "a"), inRole(confCopy, "a"), motd},
	},
	{
		name: "an update of a role deletes one of the held resources", isUpgraded: true,
		undone: []change{inRole(motd, "a"), conf}, next: []change{conf},
	},
	{
		name: "an update of a role deletes one of the held resources, beside an edit elsewhere", isUpgraded: true, isEdited: true,
		undone: []change{inRole(motd, "a"), conf, idle(inRole(tuning, "a"))}, next: []change{conf, inRole(tuning, "a")},
	},
	{
		name: "an edit of the instance deletes one of the held resources", isEdited: true, want: true,
		undone: []change{inRole(motd, "a"), conf, idle(inRole(tuning, "a"))}, next: []change{conf, inRole(tuning, "b")},
	},
	{
		name: "an edit deletes a held resource beside an instance", isEdited: true, want: true,
		undone: []change{motd, conf, idle(inRole(tuning, "a"))}, next: []change{conf, inRole(tuning, "a")},
	},
	{
		name: "an edit of the instance changes a connected resource", isEdited: true, want: true,
		undone: []change{idle(inRole(tuning, "a")), tunedRelease}, next: []change{inRole(with(tuning, "16MB"), "b"), tunedRelease},
	},
	{
		name: "an edit of the instance leaves its stopped service as it is declared", isEdited: true,
		undone: []change{idle(inRole(database, "a")), release}, next: []change{inRole(database, "b"), release},
	},
	{
		name: "a role's text corrects a held resource", isUpgraded: true, want: true,
		undone: []change{inRole(conf, "a")}, next: []change{inRole(corrected, "a")},
	},
	{
		name: "a git server that does not answer is no correction, also after an edit elsewhere", isEdited: true,
		undone: []change{conf}, next: []change{{id: "path#conf", from: "only a start", to: conf.to}, motd},
		statuses: map[string]model.Status{"path#conf": model.MayRun},
	},
	{
		name: "a failed check of an object that is not back exactly keeps the hold", isEdited: true,
		undone: []change{newUser}, statuses: map[string]model.Status{"user#app": model.Failed},
	},
	{
		name: "a held service that is down has another diff", undone: []change{{id: "unit#web", part: "enabled", to: "on"}},
		next: []change{{id: "unit#web", part: "enabled", from: "stopped", to: "on"}},
	},
	{
		name: "a held service is edited", undone: []change{{id: "unit#web", part: "enabled", to: "on"}}, isEdited: true, want: true,
		next: []change{{id: "unit#web", part: "enabled", to: "masked"}},
	},

	{
		name: "a hold of 0.7 survives the upgrade and an outage", isOld: true, isUpgraded: true,
		undone: []change{idle(database), release}, next: []change{database, release},
	},
	{
		name: "a hold of 0.7 stays if a connected resource may have been edited", isOld: true, isEdited: true,
		undone: []change{idle(tuning), tunedRelease}, next: []change{with(tuning, "16MB"), tunedRelease},
	},
	{name: "a lock-out of 0.7 survives the upgrade", isOld: true, isUpgraded: true, undone: []change{conf}, order: lockOut, sight: undo.DetectByLogin},
	{name: "a correction ends a hold of 0.7", isOld: true, isEdited: true, undone: []change{conf}, next: []change{corrected}, want: true},
	{name: "a deletion ends a hold of 0.7", isOld: true, isEdited: true, undone: []change{conf, motd}, next: []change{motd}, want: true},
	{
		name: "a hold of 0.7 stays if an update of a role may have deleted a held resource", isOld: true, isUpgraded: true,
		undone: []change{inRole(motd, "a"), conf, idle(inRole(tuning, "a"))}, next: []change{conf, inRole(tuning, "a")},
	},

	// A new user leaves a home, so the next plan differs although the manifest does not.
	{name: "another diff of an object that is not back exactly says nothing", undone: []change{newUser}, next: []change{userWithHome}},
	{name: "another diff after an edit elsewhere keeps the hold", undone: []change{newUser}, next: []change{userWithHome}, isEdited: true},
	{
		name: "another diff after an edit of the resource ends the hold", isEdited: true, want: true,
		undone: []change{newUser}, next: []change{with(userWithHome, "edited")},
	},
	{name: "the same diff as in the undone run keeps the hold", undone: []change{newUser}, isEdited: true},
	{
		name: "such an object that needs nothing leaves the others held", undone: []change{conf, newUser},
		statuses: map[string]model.Status{"user#app": model.Stable},
	},
	{
		name: "the commit that has added such an object was reverted", undone: []change{newUser}, isEdited: true,
		next:     []change{with(newUser, "absent")},
		statuses: map[string]model.Status{"user#app": model.Stable}, want: true,
	},
	{
		name: "a command that has nothing to do leaves the others held too", next: []change{conf, {id: "command#link"}},
		undone: []change{conf, {id: "command#link", from: "a", to: "b"}}, statuses: map[string]model.Status{"command#link": model.Stable},
	},
	{name: "a resource that only an older run has declared leaves the others held", undone: []change{conf, newUser}, next: []change{conf}},

	{name: "an undone removal stays held after an edit", undone: []change{removal}, next: []change{motd}, isEdited: true},
	{name: "declaring a removed resource again ends the hold", undone: []change{removal}, next: []change{conf}, isEdited: true, want: true},

	{
		name: "after a lock-out, any edit may add the missing key", undone: []change{conf}, order: lockOut,
		next: []change{conf, motd}, isEdited: true, sight: undo.DetectByLogin, want: true,
	},
	{name: "an upgrade is no edit", undone: []change{conf}, order: lockOut, isUpgraded: true, sight: undo.DetectByLogin},
	{name: "without an edit, a lock-out stays held", undone: []change{conf}, order: lockOut, sight: undo.DetectByLogin},
	{
		name: "a timer would not notice the lock-out again", undone: []change{conf}, order: lockOut,
		next: []change{conf, motd}, isEdited: true, sight: undo.DetectFromConfig,
	},
}

var (
	corrected    = change{id: "path#conf", from: "old", to: "right"}
	removal      = change{id: "path#conf", from: "old", isRemoval: true}
	newUser      = change{id: "user#app", to: "there"}
	userWithHome = change{id: "user#app", from: "only a home", to: "there"}
	cluster      = change{id: "unit#cluster", part: model.PartStarted, to: "on"} // it ran before the run
	worker       = change{id: "unit#worker", part: model.PartStarted, to: "on"}
	lockOut      = undo.Order{IsAutomatic: true, Login: "ann", Detection: undo.DetectByLogin}

	confCopy     = change{id: "path#copy", from: "old", to: "new", requires: "path#conf"}
	database     = change{id: "unit#db", part: model.PartStarted, to: "on"}
	release      = change{id: "path#release", from: "v1", to: "v2", requires: "unit#db"}
	tuning       = change{id: "path#tuning", from: "8MB", to: "8MB"}
	tunedRelease = change{id: "path#release", from: "v1", to: "v2", requires: "path#tuning"}
)

func idle(c change) change {
	c.isIdle = true
	return c
}

func with(c change, value string) change {
	c.to = value
	return c
}

func inRole(c change, properties string) change {
	c.instance = properties
	return c
}

// review returns why a manifest ends a hold, or "". It completes the outlook.
func review(hold *undo.Hold, o undo.ReviewInput, changes []change, statuses map[string]model.Status) string {
	o.Edits = hold.FindEdits(o.Whole, digester)
	o.Part = hold.Select(o.Whole)
	o.Planned = plan(o.Part, changes, statuses)
	return hold.Review(o)
}

// plan returns the result of each resource of a part of the manifest of some changes.
func plan(part *model.Manifest, changes []change, statuses map[string]model.Status) (results []model.Result) {
	for i := range part.Resources {
		id := part.Resources[i].ID()
		o := changes[slices.IndexFunc(changes, func(c change) bool { return c.id == id })].check()
		o.Status = cmp.Or(statuses[id], o.Status)
		results = append(results, o)
	}
	return results
}

func TestWhenAHoldEnds(t *testing.T) {
	for _, c := range endings {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			m := newMachine(t)
			m.apply(c.undone...)
			m.undo(c.order)
			hold, changes, hash := m.readHold(), c.next, "first"
			if changes == nil {
				changes = c.undone
			}
			if c.isEdited {
				hash = "second"
			}
			whole := declare(hash, changes)
			if c.isUpgraded {
				whole.Hash = "upgraded"
			}
			if c.isOld {
				hold.Digests = undo.Digests{}
			}
			reason := review(hold, undo.ReviewInput{Whole: whole, IsComplete: !c.waits, Detection: c.sight}, changes, c.statuses)
			expect(t, "the hold ends", reason != "", c.want)
		})
	}
}

package undo_test

import (
	"cmp"
	"slices"
	"testing"

	"github.com/settle-cm/settle/cmd/internal/undo"
	"github.com/settle-cm/settle/model"
)

var (
	corrected    = change{id: "path#conf", from: "old", to: "right"}
	removal      = change{id: "path#conf", from: "old", isRemoval: true}
	newUser      = change{id: "user#app", to: "there"}
	userWithHome = change{id: "user#app", from: "only a home", to: "there"}
	cluster      = change{id: "unit#cluster", part: model.PartStarted, to: "on"} // it ran before the run
	worker       = change{id: "unit#worker", part: model.PartStarted, to: "on"}
	enabled      = change{id: "unit#web", part: "enabled", to: "on"}
	lockOut      = undo.Order{IsAutomatic: true, Login: "ann", Detection: undo.DetectByLogin}

	database     = change{id: "unit#db", part: model.PartStarted, to: "on"}
	release      = change{id: "path#release", from: "v1", to: "v2", requires: "unit#db"}
	tuning       = change{id: "path#tuning", from: "8MB", to: "8MB"}
	tunedRelease = change{id: "path#release", from: "v1", to: "v2", requires: "path#tuning"}
	otherVersion = change{id: "path#conf", from: "another diff", to: conf.to} // the same declaration as conf
)

type statuses = map[string]model.Status

// ending rolls a run back, and reviews the hold with the manifest of the next apply.
type ending struct {
	name      string
	undone    []change
	next      []change // nil for the manifest of the rolled-back run
	isEdited  bool     // the text of the manifest differs
	statuses  statuses // of the plan, if not WouldRun
	waits     bool     // a resource depends on an unread fact
	detection undo.LockOutDetection
	held      string // the ids that stay held
}

func reviewEndings(t *testing.T, order undo.Order, endings []ending) {
	t.Helper()
	for _, c := range endings {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			m := newMachine(t)
			m.apply(c.undone...)
			m.undoWithin(declareChecked("first", c.undone), order)
			hold, changes, text := m.readHold(), c.next, "first"
			if changes == nil {
				changes = c.undone
			}
			if c.isEdited {
				text = "second"
			}
			held, o := "", undo.ReviewInput{IsComplete: !c.waits, Detection: c.detection}
			if review(hold, declareChecked(text, changes), o, changes, c.statuses) == "" {
				held = listHeld(hold)
			}
			expect(t, "the held ids", held, c.held)
		})
	}
}

func TestWhenTheHoldOfAFailedCheckEnds(t *testing.T) {
	const both = "path#conf path#motd"
	order := undo.Order{Worse: bySite.Worse} // an automatic rollback would keep a new user
	reviewEndings(t, order, []ending{
		{name: "a timer would repeat the change", undone: []change{conf, motd}, held: both},
		{name: "the file is corrected", undone: []change{conf}, next: []change{corrected}},
		{name: "files that were rolled back together leave together", undone: []change{conf, motd}, next: []change{corrected, motd}},
		{name: "someone has made the change by hand", undone: []change{conf}, statuses: statuses{conf.id: model.Stable}},
		{name: "only one held resource needs no change", undone: []change{conf, motd}, statuses: statuses{conf.id: model.Stable}, held: both},
		{name: "the resource has left the manifest", undone: []change{conf}, next: []change{motd}},
		{name: "an unrelated file is added", undone: []change{conf}, next: []change{conf, motd}, isEdited: true, held: conf.id},
		{name: "a dependent is added", undone: []change{conf}, next: []change{conf, {id: "path#copy", to: "new", requires: conf.id}}, held: conf.id},
		{name: "a dependency is edited", undone: []change{idle(tuning), tunedRelease}, next: []change{with(tuning, "16MB"), tunedRelease}},
		{name: "a dependency is down", undone: []change{idle(database), release}, next: []change{database, release, motd}, held: release.id},

		{name: "it would fetch another version", undone: []change{conf}, next: []change{otherVersion}},
		{name: "another version frees the other files", undone: []change{conf, motd}, next: []change{otherVersion, motd}},
		{name: "the plan is uncertain", undone: []change{conf}, next: []change{otherVersion}, statuses: statuses{conf.id: model.MayRun}, held: conf.id},
		{name: "the plan fails", undone: []change{conf}, next: []change{otherVersion}, statuses: statuses{conf.id: model.Failed}, held: conf.id},
		{name: "a held service is down", undone: []change{enabled}, next: []change{{id: enabled.id, part: "enabled", from: "stopped", to: "on"}}, held: enabled.id},
		{name: "a held service is edited", undone: []change{enabled}, next: []change{with(enabled, "masked")}},

		// The rollback of a new user leaves the home, so the next plan differs although the manifest does not.
		{name: "an object is not restored exactly", undone: []change{newUser}, next: []change{userWithHome}, held: newUser.id},
		{name: "such an object is edited", undone: []change{newUser}, next: []change{with(userWithHome, "edited")}},

		{name: "a removal stays held after an edit", undone: []change{removal}, next: []change{motd}, isEdited: true, held: conf.id},
		{name: "the removed resource is declared again", undone: []change{removal}, next: []change{conf}},
		{name: "a held removal outlasts a converged file", undone: []change{removal, motd}, next: []change{motd}, statuses: statuses{motd.id: model.Stable}, held: conf.id},
		{name: "the fix of a file may need the removal", undone: []change{removal, motd}, next: []change{with(motd, "right")}},
	})
}

func TestWhenTheHoldOfALockOutEnds(t *testing.T) {
	held, link := []change{conf}, change{id: "exec#link", from: "a", to: "b"}
	reviewEndings(t, lockOut, []ending{
		{name: "nothing is edited", undone: held, detection: undo.DetectByLogin, held: conf.id},
		{name: "any edit may add the missing key", undone: held, next: []change{conf, motd}, isEdited: true, detection: undo.DetectByLogin},
		{name: "a timer would not detect the lockout", undone: held, next: []change{corrected}, isEdited: true, held: conf.id},
		{name: "a source outside the project is corrected", undone: held, next: []change{otherVersion}, detection: undo.DetectByLogin},
		{name: "a timer finds that source", undone: held, next: []change{otherVersion}, held: conf.id},
		{name: "the removed resource is declared again", undone: []change{removal}, next: held},
		{name: "the resource may wait for a fact", undone: held, next: []change{motd}, waits: true, detection: undo.DetectByLogin, held: conf.id},
		{name: "a held command is idle", undone: []change{link}, statuses: statuses{link.id: model.Stable}, detection: undo.DetectByLogin},
	})
}

func TestOnlyAnEditEndsTheHoldOfALockOut(t *testing.T) {
	changes := []change{conf}
	for name, c := range map[string]struct {
		edit func(*undo.Hold, *model.Manifest)
		ends bool
	}{
		"an upgrade of a type":    {edit: func(_ *undo.Hold, m *model.Manifest) { m.Hash = "upgraded" }},
		"another HMAC key":        {edit: func(h *undo.Hold, _ *model.Manifest) { h.Digests.Manifest.Values = "tag-of-another-key" }},
		"a hold without a digest": {edit: func(h *undo.Hold, _ *model.Manifest) { h.Digests = undo.Digests{} }},
		"another value": {edit: func(h *undo.Hold, m *model.Manifest) {
			h.Digests.Manifest.Inputs, m.Digests.Inputs = h.Digests.Manifest.Values, digestOf("b")
		}, ends: true},
	} {
		t.Run(name, func(t *testing.T) {
			m := newMachine(t)
			m.apply(conf)
			m.undo(lockOut)
			hold, whole, o := m.readHold(), declare("first", changes), undo.ReviewInput{Detection: undo.DetectByLogin}
			c.edit(hold, whole)
			expect(t, "the hold ends", review(hold, whole, o, changes, nil) != "", c.ends)
		})
	}
}

func TestAHoldWithoutADigestEndsWithTheNextEdit(t *testing.T) {
	m, changes := newMachine(t), []change{conf}
	m.apply(conf)
	m.undo(lockOut)
	hold, o := m.readHold(), undo.ReviewInput{Detection: undo.DetectByLogin}
	hold.Digests = undo.Digests{}
	expect(t, "the first apply ends the hold", review(hold, declare("second", changes), o, changes, nil) != "", false)
	expect(t, "an edit ends the hold", review(hold, declare("third", changes), o, changes, nil) != "", true)
}

// A retry for a likely fix needs a health check that verifies it. A failed migration has none.
func TestWhenTheHoldOfAFailureEnds(t *testing.T) {
	service := change{id: "unit#web", subscribes: "path#conf path#motd", refreshes: true}
	for _, c := range []struct {
		name string
		next []change
		ends bool
	}{
		{"nothing is edited", []change{conf, motd, service}, false},
		{"a neighbour is edited", []change{conf, with(motd, "edited"), service}, false},
		{"the resource is edited", []change{corrected, motd, service}, true},
		{"it would fetch another version", []change{otherVersion, motd, service}, true},
	} {
		t.Run(c.name, func(t *testing.T) {
			first, failed := declare("first", []change{conf, motd, service}), conf.check()
			hold := undo.NewFailureHold("run", newCheckout(first), &first.Resources[0], &failed)
			reason := review(hold, declare("second", c.next), undo.ReviewInput{IsComplete: true}, c.next, nil)
			expect(t, "the hold ends", reason != "", c.ends)
		})
	}
}

func idle(c change) change {
	c.isIdle = true
	return c
}

func with(c change, value string) change {
	c.to = value
	return c
}

func selectAll(string) bool { return true }

// review plans the held resources, and returns why the manifest ends the hold, or "".
func review(hold *undo.Hold, whole *model.Manifest, o undo.ReviewInput, changes []change, planned statuses) string {
	o.Checkout, o.IsSelected, o.Findings = newCheckout(whole), selectAll, undo.Findings{}
	part := hold.Select(whole)
	hold.Assess(o.Findings, whole, part, plan(part, changes, planned))
	return hold.Review(o)
}

// plan returns the result of each resource of part, which is a selection from the manifest of changes.
func plan(part *model.Manifest, changes []change, planned statuses) (results []model.Result) {
	for i := range part.Resources {
		id := part.Resources[i].ID()
		o := changes[slices.IndexFunc(changes, func(c change) bool { return c.id == id })].check()
		o.Status = cmp.Or(planned[id], o.Status)
		results = append(results, o)
	}
	return results
}

package undo_test

import (
	"testing"

	"github.com/settle-cm/settle/cmd/internal/undo"
	"github.com/settle-cm/settle/model"
)

func TestWhenAStickyHoldEnds(t *testing.T) {
	const (
		isIdle    = "no held resource needs a change"
		isRetried = "the key again was increased"
	)
	both, deploy := []change{conf, motd}, change{id: "exec#deploy", from: "v1", to: "v2"}
	for _, c := range []struct {
		name         string
		undone, next []change
		statuses     statuses // of the next plan, where that is not WouldRun
		heldAgain    *int     // Hold.Again
		again        int      // of the next manifest
		waits        bool     // a resource depends on an unread fact
		want         string   // the reason why the hold ends
	}{
		{name: "the manifest is unchanged", undone: both, next: both},
		{name: "a held resource is edited", undone: both, next: []change{corrected, motd}},
		{name: "one held resource needs no change", undone: both, next: both, statuses: statuses{conf.id: model.Stable}},
		{
			name: "no held resource needs a change", undone: both, next: both,
			statuses: statuses{conf.id: model.Stable, motd.id: model.Stable}, want: isIdle,
		},
		{name: "the plan is uncertain", undone: both, next: both, statuses: statuses{conf.id: model.Stable, motd.id: model.MayRun}},
		{name: "one held resource is deleted", undone: both, next: []change{motd}},
		{name: "all held resources are deleted", undone: both, next: []change{tuning}, want: isIdle},
		{name: "an unread fact may declare them again", undone: both, next: []change{tuning}, waits: true},
		{name: "a held command is idle", undone: []change{deploy}, next: []change{deploy}, statuses: statuses{deploy.id: model.Stable}},
		{name: "a removal is held", undone: []change{removal}, next: []change{motd}},
		{name: "again is increased", undone: both, next: both, heldAgain: new(1), again: 2, want: isRetried},
		{name: "again is unchanged", undone: both, next: both, heldAgain: new(1), again: 1},
		{name: "an earlier release has not stored again", undone: both, next: both, again: 2},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			m := newMachine(t)
			m.apply(c.undone...)
			m.undo(undo.Order{})
			hold, whole := m.readHold(), declare("second", c.next)
			hold.Again, whole.Again = c.heldAgain, c.again
			expect(t, "the reason", review(hold, whole, undo.ReviewInput{IsComplete: !c.waits}, c.next, c.statuses), c.want)
		})
	}
}

func TestAMissingProjectFileKeepsAStickyHold(t *testing.T) {
	for content, ends := range map[string]bool{"": false, "good": true} {
		m, changes := newMachine(t), []change{conf}
		m.apply(changes...)
		m.undo(undo.Order{})
		reason := review(m.readHold(), declareCheckout(t, changes, content), undo.ReviewInput{IsComplete: true}, changes, map[string]model.Status{conf.id: model.Stable})
		expect(t, "the hold ends with the content "+content, reason != "", ends)
	}
}

// A change of an unedited dependency can make a held resource need a change, so it must not count as stable.
func TestOnlyAStickyHoldPlansEveryDependency(t *testing.T) {
	for _, order := range []undo.Order{bySite, {}} {
		m, changes := newMachine(t), []change{idle(tuning), tunedRelease}
		m.apply(changes...)
		whole := declareChecked("first", changes)
		m.undoWithin(whole, order)
		expect(t, "the dependency is planned", m.readHold().IsWorthPlanning(&whole.Resources[0]), !order.IsAutomatic)
	}
}

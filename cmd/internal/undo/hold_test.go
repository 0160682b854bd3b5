package undo_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/settle-cm/settle/cmd/internal/undo"
	"github.com/settle-cm/settle/model"
)

func TestWhenAHoldHasToLearnTheChangeAnew(t *testing.T) {
	for _, c := range []struct {
		name          string
		stopped, last []change // two runs of one record
		notes         bool
		want          bool
	}{
		{name: "a file that is back has the same change again", last: []change{conf}},
		{name: "of two runs, the first may have changed what the second found", stopped: []change{motd}, last: []change{conf}, want: true},
		{name: "a resource has acted twice in one run", last: []change{conf, {id: "path#conf", from: "new", to: "newer"}}, want: true},
		{name: "a removal has made room for it", last: []change{{id: "path#dir", from: "1", isRemoval: true}, conf}, want: true},
		{name: "a new package leaves its dependencies", last: []change{{id: "path#conf", object: "package#vim", to: "1"}}, want: true},
		{name: "a removed package is back as it was", last: []change{{id: "path#conf", object: "package#vim", from: "1"}}},
		{name: "or in another version", last: []change{{id: "path#conf", object: "package#vim", from: "1"}}, notes: true, want: true},
	} {
		t.Run(c.name, func(t *testing.T) {
			m := newMachine(t)
			m.end(m.act(m.nameRun(0), c.stopped...), undo.VerdictNone)
			m.apply(c.last...)
			m.notes = c.notes
			m.undoWithin(declareChecked("first", c.last), undo.Order{Worse: bySite.Worse})
			hold := m.readHold()
			expect(t, "the sum of the change is unknown", hold.Changes["path#conf"] == "", c.want)

			changes := slices.DeleteFunc(slices.Concat(c.stopped, c.last), func(c change) bool { return c.id != "path#conf" })
			changes = changes[len(changes)-1:]
			changes[0].from = "another diff"
			whole, findings := declare("first", changes), undo.Findings{}
			hold.Assess(findings, whole, whole, plan(whole, changes, nil))
			fixed, _ := hold.SplitByFix(undo.ReviewInput{Checkout: newCheckout(declare("first", slices.Concat(c.stopped, c.last))), IsSelected: selectAll, Findings: findings})
			expect(t, "another diff of the same manifest is another version", fixed != nil, !c.want)
			expect(t, "the sum is known afterwards", hold.Changes["path#conf"] != "", true)
		})
	}
}

func TestAGoalTellsACorrectionFromAWriteToTheObject(t *testing.T) {
	for _, c := range []struct {
		name   string
		undone change
		goal   string
		want   bool
	}{
		{"someone has written to the file", conf, "same", false},
		{"its source has been edited", conf, "other", true},
		{"an object is not back exactly", newUser, "same", false},
		{"the source of such an object has been edited", newUser, "other", true},
	} {
		t.Run(c.name, func(t *testing.T) {
			m := newMachine(t)
			name := c.undone.id
			m.values[name] = c.undone.from
			whole, checked := declareChecked("first", []change{c.undone}), c.undone.check()
			checked.Reversal.Goal = "same"
			recorder := m.newRecorder(m.nameRun(0), whole)
			_, err := recorder.BeginStep(t.Context(), whole, 0, &checked)
			m.must(err)
			m.values[name] = c.undone.to
			m.end(recorder, undo.VerdictGiven)
			m.undoWithin(whole, undo.Order{Worse: bySite.Worse})

			planned := (&change{id: name, from: "another", to: "diff"}).check()
			planned.Reversal.Goal = c.goal
			hold := m.readHold()
			o := undo.ReviewInput{Checkout: newCheckout(whole), IsSelected: selectAll, Findings: undo.Findings{}}
			hold.Assess(o.Findings, whole, whole, []model.Result{planned})
			expect(t, "the hold ends", hold.Review(o) != "", c.want)
		})
	}
}

func listHeld(holds ...*undo.Hold) string {
	var ids []string
	for _, h := range holds {
		ids = append(ids, h.ListHeld()...)
	}
	return strings.Join(ids, " ")
}

func TestWhatAHoldHas(t *testing.T) {
	for _, c := range []struct {
		name    string
		runs    [][]change // each is undone, the last one first
		waiting []string
		want    string
	}{
		{name: "what has gone back, but not its refreshes", runs: [][]change{{conf, web}}, want: "path#conf"},
		{name: "not the start of a service that ran before the run", runs: [][]change{{conf, cluster, worker}}, want: "path#conf unit#worker"},
		{name: "not what has stayed", runs: [][]change{{schema, migrate, motd}}, want: "path#motd"},
		{name: "nothing, when nothing has gone back", runs: [][]change{{schema, migrate}}},
		{name: "the changes of several undone runs", runs: [][]change{{motd}, {removal}}, want: "path#conf path#motd"},
		{
			name: "the removals that have left the manifest together with an undone one", runs: [][]change{{removal}},
			waiting: []string{"user#app"}, want: "path#conf user#app",
		},
		{name: "no waiting removal of a run that has removed nothing", runs: [][]change{{motd}}, waiting: []string{"user#app"}, want: "path#motd"},
	} {
		t.Run(c.name, func(t *testing.T) {
			m := newMachine(t)
			var newest string
			for _, changes := range c.runs {
				newest = m.apply(changes...)
			}
			for range c.runs {
				opts := m.newOptions()
				opts.WaitingRemovals = c.waiting
				_, err := undo.Run(t.Context(), m.findNext(false), undo.Order{}, opts)
				m.must(err)
			}
			holds := m.readHolds()
			expect(t, "the held ids", listHeld(holds...), c.want)
			if len(holds) > 0 {
				expect(t, "the run that the first hold names", holds[0].Run, newest)
			}
		})
	}
}

func TestTheHoldOfSomeResourcesIsOnlyForThose(t *testing.T) {
	m := newMachine(t)
	m.apply(conf)
	tagged := model.Selection{Tags: []string{"ssh"}}
	m.undo(undo.Order{IsAutomatic: true, Selection: tagged})
	expect(t, "it holds for the same selection", m.readHold().AppliesTo(tagged), true)
	expect(t, "it holds for the whole manifest", m.readHold().AppliesTo(model.Selection{}), false)
}

// A run that cannot end the hold of a lock-out says nothing about it when no held change is due.
func TestTheHoldOfALockOutFollowsItsObjects(t *testing.T) {
	m := newMachine(t)
	m.apply(change{id: "path#pam", from: "old", to: "new", isGate: true}, motd)
	m.undo(lockOut)
	m.apply(conf, motd)
	m.undo(automatic) // a later undo of one of its resources must not make it an ordinary hold
	hold := m.readHold()
	expect(t, "a timer might miss the lock-out", hold.IsUndetectableWith(undo.DetectFromConfig), true)
	expect(t, "a run over ssh might miss it", hold.IsUndetectableWith(undo.DetectByLogin), false)
	for object, want := range map[string]bool{"path#pam": true, "path#motd": false} {
		renamed := (&change{id: "path#renamed", object: object, to: "new"}).check()
		expect(t, "it concerns "+object+" under another id", hold.Concerns(&renamed), want)
	}
}

package undo_test

import (
	"cmp"
	"slices"
	"strings"
	"testing"

	"github.com/settle-cm/settle/cmd/internal/undo"
	"github.com/settle-cm/settle/model"
)

// causes each have check:site undo file#conf, edit the manifest, and ask whether that ends the hold.
var causes = []struct {
	name  string
	order undo.Order // bySite, unless it is given
	added []change
	edit  func(*model.Manifest)
	want  bool
}{
	{name: "an edit elsewhere keeps the hold", added: []change{motd}},
	{name: "a longer patience of the check ends the hold", edit: func(m *model.Manifest) { m.Checks[0].Sum = "patient" }, want: true},
	{name: "turning the check off ends the hold", edit: func(m *model.Manifest) { m.Checks = m.Checks[1:] }, want: true},
	{name: "an edit of another check keeps the hold", edit: func(m *model.Manifest) { m.Checks[1].Sum = "patient" }},
	{name: "a check that waits for a fact keeps the hold", edit: func(m *model.Manifest) { m.Checks[0].Sum = "" }},
	{name: "a check whose name waits for a fact keeps the hold", edit: hideCheck},
	{name: "a new dependent keeps the hold", added: []change{{id: "exec#mkdir", requires: "path#conf"}}},
	{name: "a higher again ends the hold", edit: func(m *model.Manifest) { m.Again++ }, want: true},
	{name: "a lower again keeps the hold", edit: func(m *model.Manifest) { m.Again-- }},
	{name: "after settle undo, an edit of the check keeps the hold", order: undo.Order{Force: true}, edit: func(m *model.Manifest) { m.Checks = nil }},
	{
		name: "a timer does not try a lock-out again", edit: func(m *model.Manifest) { m.Again++ },
		order: undo.Order{IsAutomatic: true, Worse: []string{"check:site"}, Login: "ann", Detection: undo.DetectByLogin},
	},
}

// hideCheck replaces check:site by a resource whose existence depends on an unread fact.
func hideCheck(m *model.Manifest) {
	m.Checks = m.Checks[1:]
	m.Order = append(m.Order, len(m.Resources))
	m.Resources = append(m.Resources, model.Resource{Type: "role", Name: "main", Spec: &model.Waiting{Decides: true}})
}

var bySite = undo.Order{IsAutomatic: true, Worse: []string{"check:site"}}

func declareChecked(hash string, changes []change) *model.Manifest {
	m := declare(hash, changes)
	m.Again, m.Checks = 3, []model.Check{{ID: "check:site", Sum: "site"}, {ID: "check:mail", Sum: "mail"}}
	return m
}

// undoWithin takes the newest run back, within an apply of a manifest.
func (m *machine) undoWithin(whole *model.Manifest, order undo.Order) {
	m.t.Helper()
	opts := m.newOptions()
	opts.Whole = whole
	_, err := undo.Run(m.t.Context(), m.findNext(false), order, opts)
	m.must(err)
}

func TestAHoldEndsWhenItsCauseMayBeGone(t *testing.T) {
	undone := []change{conf, {id: "exec#reload", requires: "path#conf", isIdle: true}}
	for _, c := range causes {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			m, order := newMachine(t), bySite
			if c.order.Force || c.order.IsAutomatic {
				order = c.order
			}
			m.apply(undone...)
			m.undoWithin(declareChecked("first", undone), order)
			changes := slices.Concat(undone, c.added)
			hold, whole := m.readHold(), declareChecked("second", changes)
			if c.edit != nil {
				c.edit(whole)
			}
			hold.Again = nil // TestWhenAStickyHoldEnds covers it
			reason := review(hold, whole, undo.ReviewInput{IsComplete: true}, changes, nil)
			expect(t, "the hold ends", reason != "", c.want)
		})
	}
}

func TestTheCauseOfAHoldOfTwoUndos(t *testing.T) {
	byMail := undo.Order{IsAutomatic: true, Worse: []string{"check:mail"}}
	for _, c := range []struct {
		name   string
		second change
		order  undo.Order
		want   string
	}{
		{"each of two checks can end it", corrected, byMail, "check:mail check:site"},
		{"an undo that has left all adds nothing", migrate, byMail, "check:site"},
		{"after settle undo, no check can", corrected, undo.Order{}, ""},
	} {
		t.Run(c.name, func(t *testing.T) {
			m, whole := newMachine(t), declareChecked("first", []change{conf})
			m.apply(conf)
			m.undoWithin(whole, bySite)
			m.apply(c.second)
			m.undoWithin(whole, c.order)
			expect(t, "the cause", strings.Join(cmp.Or(m.readHold().Cause, &undo.Cause{}).Worse, " "), c.want)
		})
	}
}

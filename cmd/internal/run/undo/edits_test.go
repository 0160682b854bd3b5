package undo_test

import (
	"strings"
	"testing"
	"time"

	"github.com/settle-cm/settle/cmd/internal/run/undo"
	"github.com/settle-cm/settle/model"
)

func TestWhichEditOfARolesCheckEndsAHold(t *testing.T) {
	const id = "check:app#shop/answers"
	declareCheck := func() model.Check {
		properties := map[string]model.Digest{"health": digestOf("/health")}
		return model.Check{ID: id, Sum: "first", Digests: model.CheckDigests{Inputs: digestOf("a"), Properties: properties}}
	}
	const edited = id + " is now declared differently"
	for _, c := range []struct {
		name string
		text string // of the manifest
		edit func(*model.Check)
		want string
	}{
		{"the text of health is edited", "second", func(c *model.Check) { c.Digests.Properties["health"] = digestOf("/up") }, edited},
		{"a variable in health has a new value", "first", func(c *model.Check) { c.Digests.Inputs = digestOf("b") }, ""},
		{"a variable changes the patience", "first", func(c *model.Check) { c.Digests.Inputs, c.Patience = digestOf("b"), time.Hour }, edited},
		{"an update changes the default patience", "first", func(c *model.Check) { c.Sum, c.Patience = "second", time.Hour }, ""},
		{"an update uses another property", "first", func(c *model.Check) { c.Digests.Properties["port"] = digestOf("80") }, ""},
		{"an update renames the check", "first", func(c *model.Check) { c.ID += "-now" }, ""},
		{"an update renames the check, beside an edit elsewhere", "second", func(c *model.Check) { c.ID += "-now" }, ""},
		{"an update deletes the check", "first", func(c *model.Check) { *c = model.Check{ID: "check:other"} }, ""},
		{"an edit turns the check off", "second", func(c *model.Check) { *c = model.Check{ID: "check:other"} }, id + " was deleted or turned off"},
	} {
		t.Run(c.name, func(t *testing.T) {
			m, changes := newMachine(t), []change{conf}
			first := declare("first", changes)
			first.Checks = []model.Check{declareCheck()}
			m.checks = first.Checks
			m.apply(changes...)
			m.undoWithin(first, undo.Order{IsAutomatic: true, Worse: []string{id}})

			next := declare(c.text, changes)
			next.Checks = []model.Check{declareCheck()}
			c.edit(&next.Checks[0])
			hold, o := m.readHold(), undo.ReviewInput{Whole: next, IsComplete: true}
			expect(t, "the reason", review(hold, o, changes, nil), c.want)
			if c.want == "" {
				next.Digests.Text = digestOf("with a comment")
				expect(t, "the reason after a later comment", review(hold, o, changes, nil), "")
			}
		})
	}
}

// Each row has two applies after the undo. The first keeps the hold, and the tuning file is due in the second.
func TestAHoldRemembersTheLastManifest(t *testing.T) {
	for _, c := range []struct {
		name          string
		isOld         bool
		first, second string       // the content of the file
		status        model.Status // of the file in the first apply
		want          bool
	}{
		{name: "an edit without effect, and later drift", first: "16MB", second: "16MB", status: model.Stable},
		{name: "an edit whose check fails, and later succeeds", first: "16MB", second: "16MB", status: model.Failed, want: true},
		{name: "an upgrade from 0.7, and later an edit", isOld: true, first: "8MB", second: "16MB", status: model.Stable, want: true},
	} {
		t.Run(c.name, func(t *testing.T) {
			m := newMachine(t)
			m.apply(idle(tuning), tunedRelease)
			m.undo(undo.Order{})
			hold := m.readHold()
			if c.isOld {
				hold.Digests = undo.Digests{}
			}
			apply := func(content string, status model.Status) bool {
				changes := []change{with(tuning, content), tunedRelease}
				o := undo.ReviewInput{Whole: declare(content, changes), IsComplete: true}
				return review(hold, o, changes, map[string]model.Status{tuning.id: status}) != ""
			}
			expect(t, "the first apply ends the hold", apply(c.first, c.status), false)
			expect(t, "the second apply ends the hold", apply(c.second, model.WouldRun), c.want)
		})
	}
}

func TestAnotherKeyIsNoEdit(t *testing.T) {
	m := newMachine(t)
	m.apply(conf)
	m.undo(lockOut)
	hold, whole := m.readHold(), declare("first", []change{conf})
	o := undo.ReviewInput{Whole: whole, Part: whole, Planned: plan(whole, []change{conf}, nil), Detection: undo.DetectByLogin}
	o.Edits = hold.FindEdits(whole, undo.NewDigester([]byte("a new key")))
	expect(t, "the reason", hold.Review(o), "")
}

func TestJoinedHoldsKeepARepairedServiceApart(t *testing.T) {
	m := newMachine(t)
	m.apply(corrected)
	m.apply(conf, cluster)
	m.undo(undo.Order{})
	m.undo(undo.Order{})
	expect(t, "the resources that end no hold", strings.Join(m.readHold().IgnoredEdits, " "), cluster.id)
}

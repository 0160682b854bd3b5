package undo_test

import (
	"strings"
	"testing"

	"github.com/settle-cm/settle/cmd/internal/undo"
	"github.com/settle-cm/settle/model"
)

var role = change{id: "role#app", from: "1", to: "2"}

func listHidden(result undo.Result) string {
	var ids []string
	for _, step := range result.Steps {
		if step.Sensitive {
			ids = append(ids, step.ID())
		}
	}
	return strings.Join(ids, " ")
}

// Beside hidden steps, a later undo also hides the step of a link, and of a file that another program has changed.
// It hides the step of a file whose diff the apply has not shown, too.
func TestWhatALaterUndoHides(t *testing.T) {
	for _, c := range []struct {
		name    string
		changes []change
		edited  string // the id of an object that someone writes to after the run
		want    string
	}{
		{name: "the return of a plain file prints nothing", changes: []change{conf}},
		{name: "nor does that of an account", changes: []change{{id: "user#ann", from: "1", to: "2"}}},
		{name: "a program may print any secret", changes: []change{role}, want: "role#app"},
		{name: "a plain file beside it keeps its diff", changes: []change{conf, role}, want: "role#app"},
		{name: "a former content has the secret", changes: []change{{id: "path#conf", from: "pw=s3cret", to: "x"}}, want: "path#conf"},
		{name: "so has a former account", changes: []change{{id: "user#ann", from: "s3cret", to: "x"}}, want: "user#ann"},
		{name: "the run has written the secret", changes: []change{{id: "path#conf", to: "s3cret"}, role}, want: "path#conf role#app"},
		{name: "someone else may have written it", changes: []change{conf, role}, edited: "path#conf", want: "path#conf role#app"},
	} {
		t.Run(c.name, func(t *testing.T) {
			m := newMachine(t)
			m.secrets = []string{"s3cret"}
			m.apply(c.changes...)
			expect(t, "the secrets that the record lists", len(m.findNext(false).Secrets), 0)
			if c.edited != "" {
				m.values[c.edited] = "edited"
			}
			result := m.undo(undo.Order{Force: true})
			expect(t, "the hidden steps", listHidden(result), c.want)
			expect(t, "the former secrets that are in force", len(result.Report.Secrets), 0)
		})
	}
}

func TestARunWithoutSecretsHidesNothing(t *testing.T) {
	m := newMachine(t)
	m.apply(conf, role)
	expect(t, "the hidden steps", listHidden(m.undo(undo.Order{})), "")
}

func TestTheRunThatKnowsTheSecretsHidesNothingWhole(t *testing.T) {
	m := newMachine(t)
	m.secrets = []string{"s3cret"}
	recorder := m.act(m.nameRun(0), role)
	result, err := undo.Run(t.Context(), recorder.Record(), automatic, m.newOptions())
	m.must(err)
	expect(t, "the undo", tell(result), "role#app")
	expect(t, "the hidden steps", listHidden(result), "")
}

func TestTheReasonsOfAHiddenProgramAreHidden(t *testing.T) {
	m := newMachine(t)
	m.secrets = []string{"s3cret"}
	m.apply(role, change{id: "role#kept", from: "1", to: "2"})
	m.fails = "role#app"
	m.keeps = "role#kept"
	result := m.undo(undo.Order{})
	expect(t, "the undo", tell(result), "role#app fails; role#kept stays: details are hidden, because they may show a secret")
	for _, o := range result.Results {
		if o.Status == model.Failed {
			expect(t, "the reason", o.Reason, "details are hidden, because they may show a secret")
		}
	}
}

func TestARecordListsOnlyTheSecretsThatItSpellsOut(t *testing.T) {
	m := newMachine(t)
	m.secrets = []string{"s3cret", "other"}
	m.apply(change{id: "path#s3cret.pem", to: "x"}, role)
	expect(t, "the secrets", strings.Join(m.findNext(false).Secrets, " "), "s3cret")
}

package undo_test

import (
	"context"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/settle-cm/settle/cmd/internal/undo"
	"github.com/settle-cm/settle/model"
)

// histories each apply some runs, undo in turn, and ask which run settle undo takes next.
var histories = []struct {
	name   string
	runs   [][]change
	fails  string
	undone []undo.Order
	force  bool
	want   int // the number of the run, from 1; 0 for none
}{
	{name: "the newest run comes first", runs: [][]change{{conf}, {motd}}, want: 2},
	{name: "a second undo goes on to the run before", runs: [][]change{{conf}, {motd}}, undone: []undo.Order{{}}, want: 1},
	{name: "after the oldest run nothing is left", runs: [][]change{{conf}}, undone: []undo.Order{{}}},
	{
		name: "after --only, the rest of the same run is next", runs: [][]change{{schema}, {conf, motd}},
		undone: []undo.Order{{Only: []string{"conf"}}}, want: 2,
	},
	{
		name: "after an automatic undo that has left a package, the same run is next", runs: [][]change{{conf}, {motd, {id: "package#vim", to: "1"}}},
		undone: []undo.Order{automatic}, want: 2,
	},
	{name: "an automatic undo that has left nothing ends its run", runs: [][]change{{conf}, {motd}}, undone: []undo.Order{automatic}, want: 1},
	{name: "settle undo passes a run whose rest is pinned", runs: [][]change{{conf}, {schema, migrate}}, undone: []undo.Order{{}}, want: 1},
	{name: "--force returns to that run", runs: [][]change{{conf}, {schema, migrate}}, undone: []undo.Order{{}}, force: true, want: 2},
	{name: "--force passes a run that is back whole", runs: [][]change{{conf}, {motd}}, undone: []undo.Order{{}}, force: true, want: 1},
	{name: "a run whose undo has failed is tried again", runs: [][]change{{conf}, {motd}}, fails: "path#motd", undone: []undo.Order{{}}, want: 2},
	{
		name: "until --force has failed too", runs: [][]change{{conf}, {motd}}, fails: "path#motd",
		undone: []undo.Order{{}, {Force: true}}, want: 1,
	},
}

func TestWhichRunIsUndoneNext(t *testing.T) {
	for _, h := range histories {
		t.Run(h.name, func(t *testing.T) {
			t.Parallel()
			m := newMachine(t)
			var runs []string
			for _, changes := range h.runs {
				runs = append(runs, m.apply(changes...))
			}
			m.fails = h.fails
			for _, order := range h.undone {
				m.undo(order)
			}
			got := 0
			if record := m.findNext(h.force); record != nil {
				got = slices.Index(runs, record.Run()) + 1
			}
			expect(t, "the next run", got, h.want)
		})
	}
}

func TestThePinsOfALaterRunHoldForAnEarlierOne(t *testing.T) {
	m := newMachine(t)
	m.apply(schema, motd, change{id: "package#db", from: "1", to: "2"})
	m.apply(change{id: "path#schema", isIdle: true}, migrate, change{id: "package#db", from: "2", to: "3", lasting: "it is an upgrade"})
	m.undo(undo.Order{})
	want := "path#motd; " + pinned("path#schema") + "; package#db stays: a later change of it cannot be undone (force)"
	expect(t, "the second undo", tell(m.undo(undo.Order{})), want)
}

// The passes of an apply that waits for facts count as one run.
func TestWhichRunsShareARecord(t *testing.T) {
	for _, c := range []struct {
		name    string
		verdict undo.Verdict
		age     time.Duration
		want    string
	}{
		{name: "a run that was stopped passes its record on", verdict: undo.VerdictNone, want: "path#conf; path#motd"},
		{name: "so does a run whose verdict was postponed", verdict: undo.VerdictPostponed, want: "path#conf; path#motd"},
		{name: "a run with a verdict does not", verdict: undo.VerdictGiven, want: "path#motd"},
		{name: "after a day, too much else may have changed", verdict: undo.VerdictNone, age: 25 * time.Hour, want: "path#motd"},
	} {
		t.Run(c.name, func(t *testing.T) {
			m := newMachine(t)
			m.end(m.act(m.nameRun(c.age), conf), c.verdict)
			m.apply(motd)
			expect(t, "the undo", tell(m.undo(undo.Order{})), c.want)
		})
	}
}

func (m *machine) listRecords() []string {
	m.t.Helper()
	logs, err := filepath.Glob(filepath.Join(string(m.store()), "*", "log"))
	m.must(err)
	return logs
}

func TestWhichRecordsAreKept(t *testing.T) {
	failing := change{id: "command#sync", from: "a", to: "b", outcome: model.Failed}
	timer := change{id: "exec#backup", lasting: "it is a command"}
	for _, c := range []struct {
		name string
		runs [][]change
		age  time.Duration
		want int
	}{
		{name: "a command on a timer does not displace other records", runs: [][]change{{conf}, {timer}, {timer}, {timer}}, want: 2},
		{
			name: "a record stays for the pins that the next one lacks", want: 2,
			runs: [][]change{{{id: "path#schema", isIdle: true}, migrate}, {timer}},
		},
		{name: "nor does one with an undo that fails each time", runs: [][]change{{conf}, {failing}, {failing}, {failing}}, want: 2},
		{name: "a run in which nothing has changed has none", runs: [][]change{{conf}, {{id: "exec#probe", outcome: model.Stable}}}, want: 1},
		{name: "the twenty newest stay", runs: listEdits(22), want: 20},
		{name: "none stays for more than thirty days", runs: [][]change{{conf}}, age: 31 * 24 * time.Hour},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			m := newMachine(t)
			for _, changes := range c.runs {
				m.end(m.act(m.nameRun(c.age), changes...), undo.VerdictGiven)
			}
			m.must(m.store().Expire())
			expect(t, "the records", len(m.listRecords()), c.want)
		})
	}
}

func listEdits(count int) (runs [][]change) {
	for n := range count {
		runs = append(runs, []change{{id: "path#conf", to: strconv.Itoa(n)}})
	}
	return runs
}

func TestALineThatAKillHasTornIsLeftOut(t *testing.T) {
	m := newMachine(t)
	m.end(m.act(m.nameRun(0), conf), undo.VerdictNone)
	log := m.listRecords()[0]
	text, err := os.ReadFile(log)
	m.must(err)
	m.must(os.WriteFile(log, append(text, `{"step":{"id":"path#mo`...), 0o600))
	m.apply(motd)
	expect(t, "the undo", tell(m.undo(undo.Order{})), "path#conf; path#motd")
}

func TestARecordOfAnotherFormatIsRefused(t *testing.T) {
	m := newMachine(t)
	m.apply(conf)
	m.must(os.WriteFile(m.listRecords()[0], []byte(`{"format":"settle.undo/v9"}`+"\n"), 0o600))
	_, err := m.store().FindNext(false)
	if err == nil || !strings.Contains(err.Error(), `the format "settle.undo/v9"`) {
		t.Errorf("the error is %v", err)
	}
}

func TestAnUndoThatWasStoppedIsContinuedOnce(t *testing.T) {
	m := newMachine(t)
	m.apply(conf, motd, schema)
	stop := func(record *undo.Record) *undo.Record {
		ctx, cancel := context.WithCancel(t.Context())
		defer cancel()
		m.onReturn = cancel
		_, err := undo.Run(ctx, record, automatic, m.newOptions())
		m.must(err)
		m.onReturn = nil
		open, err := m.store().FindOpen()
		m.must(err)
		return open
	}
	open := stop(m.findNext(false))
	if order := open.Unfinished(); order == nil || !order.IsAutomatic {
		t.Fatalf("the order to continue is %+v", order)
	}
	expect(t, "a hold exists before the undo has ended", m.readHold() != nil, false)
	expect(t, "an undo that was stopped twice is continued", stop(open).Unfinished() != nil, false)

	m.values["path#conf"] = "half way" // no edit of someone else: the stopped undo has left it so
	expect(t, "settle undo", tell(m.undo(undo.Order{})), "path#conf; path#schema")
}

func TestARefreshThatHasFailedInAnUndoIsGivenLater(t *testing.T) {
	m := newMachine(t)
	m.apply(conf, web)
	m.fails = "unit#web"
	expect(t, "the undo", tell(m.undo(automatic)), "path#conf; unit#web fails")

	m.fails = ""
	record, order := m.store().FindPendingRefreshes(m.readHold(), m.journal.Memory().Owed)
	if record == nil {
		t.Fatal("no refresh is owed")
	}
	result, err := undo.Run(t.Context(), record, order, m.newOptions())
	m.must(err)
	expect(t, "the repetition", tell(result), "refresh unit#web")
	record, _ = m.store().FindPendingRefreshes(m.readHold(), m.journal.Memory().Owed)
	expect(t, "a refresh is still owed", record != nil, false)
}

func TestAnObjectThatCannotBeDescribedMustNotChange(t *testing.T) {
	m := newMachine(t)
	m.values["path#conf"] = unreadable
	manifest, checked := declare("", []change{conf}), conf.check()
	recorder := m.newRecorder(m.nameRun(0), manifest)
	_, err := recorder.BeginStep(t.Context(), manifest, 0, &checked)
	if err == nil || err.Error() != "record conf for undo: no answer" {
		t.Errorf("the error is %v", err)
	}
	m.must(recorder.Close())
	expect(t, "the records", len(m.listRecords()), 0)
}

func TestAUnitThatAPackageHasStartedGoesBack(t *testing.T) {
	m := newMachine(t)
	m.values["unit#db"] = "runs"
	changes := []change{{id: "unit#web"}, {id: "unit#db"}, motd}
	manifest := declare("", changes)
	for n := range 2 {
		manifest.Resources[n].Undo.Switches = []model.UndoTarget{changes[n].subject()}
	}
	recorder := m.newRecorder(m.nameRun(0), manifest)
	m.must(recorder.WatchUnits(t.Context(), manifest))
	m.values["unit#web"], m.values["unit#db"] = "runs", "stopped by hand"
	m.end(recorder, undo.VerdictGiven)
	expect(t, "the undo", tell(m.undo(automatic)), "unit#web")
}

func TestWhatARecordTellsOfLogins(t *testing.T) {
	sshd := change{id: "path#sshd_config", from: "old", to: "new", isGate: true}
	restart := change{id: "unit#ssh", refreshes: true, isRefresh: true}
	for _, c := range []struct {
		name                          string
		changes                       []change
		mayClose, isUnread, isOfAnnes bool
	}{
		{name: "a plain file closes no login", changes: []change{motd}},
		{name: "a command may do anything", changes: []change{migrate}, mayClose: true},
		{name: "sshd has not read its file without a refresh", changes: []change{sshd}, mayClose: true, isUnread: true},
		{name: "nor after a refresh that came first", changes: []change{restart, sshd}, mayClose: true, isUnread: true},
		{name: "a later refresh has read it", changes: []change{sshd, restart}, mayClose: true},
		{name: "keys are a part of an account", changes: []change{{id: "path#keys", from: "key", account: "anne"}}, isOfAnnes: true},
	} {
		t.Run(c.name, func(t *testing.T) {
			m := newMachine(t)
			m.apply(c.changes...)
			record := m.findNext(false)
			expect(t, "it may close a login", record.MayCloseLogin(), c.mayClose)
			expect(t, "sshd has a file to read", record.HasChangedAfter("sshd", []string{"unit#ssh"}), c.isUnread)
			expect(t, "the account of anne has changed", record.HasChangedAccount("anne"), c.isOfAnnes)
		})
	}
}

func TestARefreshAloneIsNothingToUndo(t *testing.T) {
	m := newMachine(t)
	m.apply(conf, web, migrate)
	for id, want := range map[string]bool{"path#conf": true, "exec#migrate": true, "unit#web": false, "path#motd": false} {
		expect(t, "the run concerns "+id, m.findNext(false).Concerns(undo.Order{Only: []string{id}}), want)
	}
}

package engine_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/engine"
)

func TestJournalRecordsHowAResourceEnded(t *testing.T) {
	began := model.Effect{Began: true}
	for _, row := range []struct {
		name     string
		resource scripted
		want     model.End
	}{
		{"a change", scripted{effect: began}, model.EndChanged},
		{"a success without a change", scripted{effect: model.Effect{Began: true, Unchanged: true}}, model.EndStable},
		{"a quiet change owes no refresh", scripted{effect: model.Effect{Began: true, Quiet: true}}, model.EndStable},
		{"a deferral", scripted{effect: model.Effect{Ended: model.Deferred}}, model.EndDeferred},
		{"a shutdown", scripted{effect: model.Effect{Ended: model.Shutdown}}, model.EndShutdown},
		{"a failure before any effect", scripted{runErr: errScripted}, model.EndNothing},
		{"a failure", scripted{effect: began, runErr: errScripted}, model.EndFailed},
		{"an ignored failure", scripted{
			effect: began, runErr: errScripted, resource: model.Resource{Policy: model.Policy{IgnoreFailure: true}},
		}, model.EndIgnored},
	} {
		t.Run(row.name, func(t *testing.T) {
			a := row.resource
			a.name, a.decision, a.about.Journaled = "a", decidesToAct, true
			records := applyScripted(t, a).records
			if len(records) != 2 || records[0].Kind != model.RecordBegan || records[1].End != row.want {
				t.Errorf("records %+v, want a begin and the end %q", records, row.want)
			}
		})
	}
}

// If settle is killed, the next run uses this record to find the process that is still running.
func TestProcessIsRecordedWhileItRuns(t *testing.T) {
	for _, jobs := range []int{1, 4} {
		a := scripted{name: "a", about: model.About{Journaled: true}, decision: decidesToAct, onRun: func(stage model.Stage) error {
			return stage.Started(model.Process{PID: 42})
		}}
		records := walkScripted(t.Context(), []scripted{a}, model.Plan{}, engine.Options{Jobs: jobs, RemembersState: true}).records
		killed := model.Replay(records[:len(records)-1]) // without the end
		if stray := killed.Strays["t#a"]; stray.PID != 42 || stray.Run != "r1" {
			t.Errorf("%d jobs: the next run would find %+v", jobs, stray)
		}
	}
}

func TestBootIDIsRecordedOnlyForAResourceThatReboots(t *testing.T) {
	for reboots, want := range map[bool]string{true: "boot-1", false: ""} {
		a := scripted{
			name: "a", about: model.About{Journaled: true, Process: model.ProcessTraits{Reboots: reboots}},
			decision: decidesToAct,
		}
		if begin := walkScripted(t.Context(), []scripted{a}, model.Plan{}, engine.Options{Boot: "boot-1"}).records[0]; begin.Boot != want {
			t.Errorf("reboots: %v: the first record has the boot id %q, want %q", reboots, begin.Boot, want)
		}
	}
}

func TestStateThatIsStoredForTheNextRun(t *testing.T) {
	final := func(state string) model.Effect {
		return model.Effect{LastState: "new", Finally: func() string { return state }}
	}
	for _, row := range []struct {
		name       string
		resource   scripted
		state, run string
	}{
		{"a success replaces the state", scripted{effect: model.Effect{LastState: "new"}}, "new", "r1"},
		{"a failure without an effect keeps the state", scripted{runErr: errScripted}, "old", "r0"},
		{"a failure with an effect drops the state", scripted{effect: model.Effect{Began: true, LastState: "new"}, runErr: errScripted}, "", ""},
		{
			"a type that keeps its state stores it after a failure too",
			scripted{about: model.About{KeepsState: true}, effect: model.Effect{Began: true, LastState: "new"}, runErr: errScripted},
			"new", "r0",
		},
		{"the state from Effect.Finally replaces LastState", scripted{effect: final("final")}, "final", "r1"},
		{"an empty state from Effect.Finally is ignored", scripted{effect: final("")}, "new", "r1"},
	} {
		t.Run(row.name, func(t *testing.T) {
			a := row.resource
			a.name, a.decision = "a", decidesToAct
			earlier := []model.Record{{Kind: model.RecordLastState, ID: "t#a", Run: "r0", LastState: "old"}}
			w := walkScripted(t.Context(), []scripted{a}, model.Plan{Memory: model.Replay(earlier)}, engine.Options{RemembersState: true})
			next := model.Replay(append(earlier, w.records...))
			if state, run := next.LastStates["t#a"], next.LastRuns["t#a"]; state != row.state || run != row.run {
				t.Errorf("state %q of run %q, want %q of %q", state, run, row.state, row.run)
			}
		})
	}
}

// One package transaction may install the package of another resource. A later run finds that resource unchanged, so its
// refreshes must be stored now.
func TestSharedTransactionStoresThePendingRefreshesOfOtherResources(t *testing.T) {
	transaction := scripted{
		name: "transaction", about: model.About{Journaled: true}, effect: model.Effect{Began: true}, runErr: errScripted,
		decision: model.Decision{Act: true, Shared: &model.SharedWork{For: []string{"t#nginx"}}},
	}
	nginx, reload := scripted{name: "nginx"}, scripted{name: "reload", subscribe: "nginx"}
	other := []scripted{{name: "other"}, {name: "restart", subscribe: "other"}}
	for _, row := range []struct {
		name            string
		selected, whole []scripted
		want            []string
	}{
		{"the other resource is not reached", append([]scripted{transaction, nginx, reload}, other...), nil, []string{"t#reload by t#nginx"}},
		{"the other resource is not selected", []scripted{transaction}, []scripted{transaction, nginx, reload}, []string{"t#reload by t#nginx"}},
		{"the other resource has succeeded already", []scripted{nginx, transaction, reload}, nil, nil},
	} {
		t.Run(row.name, func(t *testing.T) {
			var plan model.Plan
			if row.whole != nil {
				plan.Whole = scriptedManifest(row.whole)
			}
			w := walkScripted(t.Context(), row.selected, plan, engine.Options{FailFast: true, RemembersState: true})
			var got []string
			for _, owed := range model.Replay(w.records).Owed {
				got = append(got, owed.ID+" by "+owed.By)
			}
			if !slices.Equal(got, row.want) {
				t.Errorf("owed: %q, want %q", got, row.want)
			}
		})
	}
}

func TestUnreachedResourceReportsTheTransactionThatDidItsWork(t *testing.T) {
	const served = "; the transaction of t#a has done a part of its work"
	for _, row := range []struct {
		name                     string
		failsFast, isInterrupted bool
		want                     string
	}{
		{name: "after a failure", failsFast: true, want: "not_reached: the run stopped after a failure (fail_fast)" + served},
		{name: "after an interrupt", isInterrupted: true, want: "interrupted: SIGINT" + served},
		{name: "a resource that is reached has its own result", want: "stable: as declared"},
	} {
		t.Run(row.name, func(t *testing.T) {
			ctx, cancel := context.WithCancelCause(t.Context())
			defer cancel(nil)
			a := scripted{name: "a", decision: decidesToAct, effect: model.Effect{Began: true, Served: []string{"t#b"}}, onRun: func(model.Stage) error {
				if row.isInterrupted {
					cancel(errors.New("SIGINT"))
				}
				return errScripted
			}}
			list := []scripted{a, {name: "b", decision: model.Decision{Reason: "as declared"}}}
			b := walkScripted(ctx, list, model.Plan{}, engine.Options{FailFast: row.failsFast}).result("b")
			if got := fmt.Sprintf("%s: %s", b.Status, b.Reason); got != row.want {
				t.Errorf("got  %s\nwant %s", got, row.want)
			}
		})
	}
}

func TestRunStopsWhenTheJournalCannotBeWritten(t *testing.T) {
	m := scriptedManifest([]scripted{{name: "a", decision: decidesToAct}, {name: "b", subscribe: "a"}})
	journal := &tape{fail: 1}
	results, err := engine.Run(t.Context(), &model.Plan{Manifest: m}, engine.Options{Act: engine.Apply, Journal: journal, Now: clock})
	if err == nil || !strings.Contains(err.Error(), "no space left") {
		t.Errorf("error %v, want the journal's error", err)
	}
	if journal.calls != 1 {
		t.Errorf("%d appends, want none after the one that failed", journal.calls)
	}
	if len(results) != len(m.Resources) {
		t.Errorf("%d results, want %d", len(results), len(m.Resources))
	}
	for _, o := range results {
		if o.Status != model.NotReached || o.Reason != "the run stopped: its state cannot be saved" {
			t.Errorf("%s is %s: %s", o.ID, o.Status, o.Reason)
		}
	}
}

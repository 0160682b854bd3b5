package engine_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/engine"
)

func TestResultShowsWhatCheckAndRunReported(t *testing.T) {
	type shown struct{ Reason, Diff, Warnings string }
	const diff = " password = x\n-a\n+b\n"
	for _, row := range []struct {
		name     string
		resource scripted
		want     shown
	}{
		{
			"without a reason, the causes are described",
			scripted{decision: model.Decision{Act: true, Causes: []model.Cause{{Kind: model.CauseDiffers, Property: "mode", From: "0600", To: "0644"}}}},
			shown{Reason: "mode 0600 → 0644"},
		},
		{"ShownDiff replaces Diff", scripted{decision: model.Decision{
			Act: true, Details: model.Details{Diff: "large", ShownDiff: "large, 3 MB"},
		}}, shown{Diff: "large, 3 MB"}},
		{"the diff of a public file has context", scripted{decision: model.Decision{
			Act: true, Details: model.Details{Diff: diff},
			Prediction: model.Prediction{Leaves: []model.Outcome{{}}},
		}}, shown{Diff: diff}},
		{"the diff of a private file has no context", scripted{decision: model.Decision{
			Act: true, Details: model.Details{Diff: diff},
			Prediction: model.Prediction{Leaves: []model.Outcome{{Private: true}}},
		}}, shown{Diff: "-a\n+b\n"}},
		{
			"the reason and diff from Run replace the reason and diff from Check",
			scripted{decision: model.Decision{
				Act: true, Reason: "due", Details: model.Details{Diff: "+a"},
			}, effect: model.Effect{Reason: "written", Diff: "+b"}},
			shown{Reason: "written", Diff: "+b"},
		},
		{
			"the warnings of Check and Run are joined",
			scripted{
				decision: model.Decision{Act: true, Messages: model.NewMessages([]string{"one"}, nil)},
				effect:   model.Effect{Messages: model.NewMessages([]string{"two"}, nil)},
			},
			shown{Warnings: "one; two"},
		},
		{
			"a creates path that a failed command left is not trusted",
			scripted{decision: decidesToAct, effect: model.Effect{Began: true, Appeared: "/out"}, runErr: errScripted},
			shown{Reason: "broken", Warnings: "/out appeared although the command failed: it runs again; `settle forget t#a` keeps it as it is"},
		},
	} {
		t.Run(row.name, func(t *testing.T) {
			row.resource.name = "a"
			o := applyScripted(t, row.resource).result("a")
			if diff := cmp.Diff(row.want, shown{o.Reason, o.Diff, strings.Join(o.Warnings(), "; ")}); diff != "" {
				t.Error(diff)
			}
		})
	}
}

type programNotFoundError struct{}

func (programNotFoundError) Error() string      { return "not found" }
func (programNotFoundError) Cause() model.Cause { return model.Cause{Kind: model.CauseNotFound} }

func TestFailureHasItsCauseAsData(t *testing.T) {
	for _, row := range []struct {
		name   string
		effect model.Effect
		err    error
		want   model.Cause
	}{
		{"an exit code", model.Effect{Exit: new(3)}, errScripted, model.Cause{Kind: model.CauseExit, To: "3"}},
		{"a signal", model.Effect{Signal: "SIGSEGV"}, errScripted, model.Cause{Kind: model.CauseSignal, To: "SIGSEGV"}},
		{"a timeout, without the signal that settle sent", model.Effect{Signal: "SIGTERM"}, model.ErrTimedOut, model.Cause{Kind: model.CauseTimeout}},
		{"the cause of a wrapped error", model.Effect{}, fmt.Errorf("start: %w", programNotFoundError{}), model.Cause{Kind: model.CauseNotFound}},
	} {
		t.Run(row.name, func(t *testing.T) {
			o := applyScripted(t, scripted{name: "a", decision: decidesToAct, effect: row.effect, runErr: row.err}).result("a")
			if o.Status != model.Failed || !slices.Equal(o.Causes, []model.Cause{row.want}) {
				t.Errorf("%s with %+v, want a failure with %+v", o.Status, o.Causes, row.want)
			}
		})
	}
}

func TestQuietChangeDoesNotRefreshSubscribers(t *testing.T) {
	for name, isQuiet := range map[string]bool{"an ordinary change": false, "a quiet change": true} {
		t.Run(name, func(t *testing.T) {
			list := []scripted{
				{name: "a", decision: model.Decision{
					Act: true, Details: model.Details{Quiet: isQuiet},
				}, effect: model.Effect{Began: true, Quiet: isQuiet}},
				{name: "b", subscribe: "a", decision: decidesToAct},
			}
			for _, w := range []*scriptedWalk{planScripted(t, list...), applyScripted(t, list...)} {
				b := w.result("b")
				if slices.Contains(b.RefreshedBy, "t#a") == isQuiet || model.HasCause(b.Causes, model.CauseRefresh) == isQuiet {
					t.Errorf("%s: refreshed by %v, causes %v", w.statuses(), b.RefreshedBy, b.Causes)
				}
			}
		})
	}
}

func TestInterruptEndsTheRunningResourceAndStartsNoOther(t *testing.T) {
	for _, row := range []struct {
		name    string
		act     engine.Act
		inCheck bool // else the interrupt comes while the resource acts
		runs    int
	}{
		{"in the check of a plan", engine.Preview, true, 0},
		{"in the check of an apply", engine.Apply, true, 0},
		{"in the check of a saved plan", engine.Hold(nil, sumWithTestKey), true, 0},
		{"in the first of several attempts", engine.Apply, false, 1},
	} {
		t.Run(row.name, func(t *testing.T) {
			ctx, cancel := context.WithCancelCause(t.Context())
			defer cancel(nil)
			interrupt := errors.New("interrupted by SIGINT")
			// The interrupt must also end the pause between two attempts, so the test never waits for TrySleep.
			a := scripted{
				name: "a", decision: decidesToAct, effect: model.Effect{Began: true},
				resource: model.Resource{Policy: model.Policy{Tries: 3, TrySleep: time.Hour}},
			}
			a.onRun = func(model.Stage) error { cancel(interrupt); return errScripted }
			if row.inCheck {
				a.onCheck = func(model.Ask, *model.Decision) error { cancel(interrupt); return nil }
			}
			w := walkScripted(ctx, []scripted{a, {name: "b", decision: decidesToAct}}, model.Plan{}, engine.Options{Act: row.act})
			if runs := len(w.spec("a").stages); w.statuses() != "interrupted not_reached" || runs != row.runs || w.err != nil {
				t.Errorf("%s after %d attempts, error %v", w.statuses(), runs, w.err)
			}
			if a, b := w.result("a").Reason, w.result("b").Reason; a != interrupt.Error() || b != a {
				t.Errorf("reasons %q and %q, want %q", a, b, interrupt)
			}
		})
	}
}

func TestWatchGetsOutputUnlessTheResourceIsSensitive(t *testing.T) {
	for _, row := range []struct {
		name        string
		isSensitive bool
		want        string
	}{
		{"an ordinary resource", false, "started, logoutput true, hello, changed"},
		{"a sensitive resource", true, "started, logoutput false, changed"},
	} {
		t.Run(row.name, func(t *testing.T) {
			var events []string
			watch := engine.Watch{
				Started:  func(int) { events = append(events, "started") },
				Output:   func(_ int, line []byte) { events = append(events, string(line)) },
				Finished: func(_ int, o *model.Result) { events = append(events, o.Status.String()) },
				CommandStarts: func(_ int, start model.CommandStart) func([]byte, bool) {
					events = append(events, "logoutput "+string(start.Output))
					return nil
				},
			}
			a := scripted{name: "a", decision: decidesToAct, resource: model.Resource{
				Policy: model.Policy{Sensitive: row.isSensitive},
			}, onRun: func(stage model.Stage) error {
				stage.CommandStarts(model.CommandStart{Output: model.OutputAlways})
				if stage.Output != nil {
					stage.Output([]byte("hello"))
				}
				return nil
			}}
			walkScripted(t.Context(), []scripted{a}, model.Plan{}, engine.Options{Watch: watch})
			if got := strings.Join(events, ", "); got != row.want {
				t.Errorf("events %q, want %q", got, row.want)
			}
		})
	}
}

func TestRestartOnTurnsARefreshIntoARestart(t *testing.T) {
	restartOn := map[string]bool{"t#unit": true, "t#conf": false}
	for _, row := range []struct {
		name            string
		restarts        map[string]bool
		changes, owedBy string
		want            bool
	}{
		{name: "a change under restart_on restarts", restarts: restartOn, changes: "unit", want: true},
		{name: "a change under subscribe only refreshes", restarts: restartOn, changes: "conf"},
		{name: "an owed refresh under restart_on restarts", restarts: restartOn, owedBy: "t#unit", want: true},
		{name: "an owed refresh under subscribe only refreshes", restarts: restartOn, owedBy: "t#conf"},
		{name: "a publisher that has left the manifest restarts", restarts: restartOn, owedBy: "t#gone", want: true},
		{name: "--refresh only refreshes", restarts: restartOn, owedBy: model.ByHand},
		{name: "without restart_on, a change only refreshes", changes: "unit"},
		{name: "an owed restart outlasts the removal of restart_on", owedBy: model.ByRestart, want: true},
	} {
		t.Run(row.name, func(t *testing.T) {
			var plan model.Plan
			if row.owedBy != "" {
				plan.Memory.Owed = []model.OwedRefresh{{ID: "t#service", By: row.owedBy, Since: "r0"}}
			}
			service := walkScripted(t.Context(), []scripted{
				{name: "unit", decision: model.Decision{Act: row.changes == "unit"}},
				{name: "conf", decision: model.Decision{Act: row.changes == "conf"}},
				{
					name: "service", subscribe: "unit conf",
					resource: model.Resource{Edges: model.Edges{Restarts: row.restarts}}, decision: decidesToAct,
				},
			}, plan, engine.Options{}).spec("service")
			if stage := service.stages[0]; !stage.Refreshed || stage.Restart != row.want ||
				service.lastAsk.Refresh.Restart != row.want {
				t.Errorf("refreshed: %v, restart: %v; want restart: %v", stage.Refreshed, stage.Restart, row.want)
			}
		})
	}
}

package engine_test

import (
	"slices"
	"testing"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/engine"
)

// A run may call the engine several times. Each call is a pass, and Plan.Done has the results of the earlier passes.
func TestDependentSeesTheResultOfAnEarlierPass(t *testing.T) {
	for _, row := range []struct {
		name              string
		a                 model.Result
		status            model.Status
		reason, rootCause string
	}{
		{"a change refreshes", model.Result{Status: model.Changed, Refreshes: model.Yes}, model.Changed, "refreshed by t#a", ""},
		{"an unchanged resource refreshes nothing", model.Result{Status: model.Stable}, model.Stable, "refreshonly", ""},
		{"a failure skips", model.Result{Status: model.Failed}, model.Skipped, "t#a failed", "t#a"},
		{"a deferral skips", model.Result{Status: model.Deferred}, model.Skipped, "t#a was deferred", "t#a"},
		{"an interrupt skips", model.Result{Status: model.Interrupted}, model.Skipped, "t#a was interrupted", "t#a"},
		{"a skip reports the original failure", model.Result{Status: model.Skipped, RootCause: "t#root"}, model.Skipped, "t#root failed", "t#root"},
		{"a held resource is not called a failure", model.Result{Status: model.Skipped}, model.Skipped, "t#a is skipped", "t#a"},
		{"a postponed removal is not called a failure", model.Result{Status: model.Skipped, RootCause: "t#elsewhere"}, model.Skipped, "t#a is not removed yet", "t#elsewhere"},
	} {
		t.Run(row.name, func(t *testing.T) {
			row.a.ID = "t#a"
			done := map[string]model.Result{"t#root": {ID: "t#root", Status: model.Failed}, "t#a": row.a}
			refreshOnly := func(ask model.Ask, d *model.Decision) (err error) {
				*d, err = (&model.Guards{RefreshOnly: true}).Decide(t.Context(), ask)
				return err
			}
			var passed, started []int
			watch := engine.Watch{Passed: func(n int, _ *model.Result) { passed = append(passed, n) }, Started: func(n int) { started = append(started, n) }}
			list := []scripted{{name: "root"}, {name: "a", decision: decidesToAct}, {name: "b", subscribe: "a", onCheck: refreshOnly}}
			w := walkScripted(t.Context(), list, model.Plan{Done: done}, engine.Options{Watch: watch})
			if b := w.result("b"); b.Status != row.status || b.Reason != row.reason || b.RootCause != row.rootCause {
				t.Errorf("%s: %q, root cause %q; want %s: %q, %q", b.Status, b.Reason, b.RootCause, row.status, row.reason, row.rootCause)
			}
			if w.result("a").Status != row.a.Status || !slices.Equal(passed, []int{0, 1}) || slices.Contains(started, 1) {
				t.Errorf("statuses %s, passed %v, started %v; want resources 0 and 1 reported by Watch.Passed and not started", w.statuses(), passed, started)
			}
		})
	}
}

func TestResourceOfALaterPassIsLeftAlone(t *testing.T) {
	list := []scripted{scriptedFile("later", "/conf"), scriptedFile("now", "/conf")}
	watch := engine.Watch{Passed: func(n int, _ *model.Result) { t.Errorf("resource %d is reported as done", n) }}
	w := walkScripted(t.Context(), list, model.Plan{Later: map[string]bool{"t#later": true}}, engine.Options{Watch: watch})
	if w.statuses() != "not_reached changed" {
		t.Errorf("statuses %s, want not_reached changed", w.statuses())
	}
}

func TestChangesOfOtherPassesReachALaterCheck(t *testing.T) {
	list := []scripted{
		{name: "command", decision: decidesToAct},
		{name: "done", require: "command", resource: model.Resource{Ref: model.Ref{Type: "other"}}},
		{name: "reader", require: "done"},
	}
	done := map[string]model.Result{"other#done": {ID: "other#done", Status: model.Changed, Acted: true}}
	ask := walkScripted(t.Context(), list, model.Plan{Done: done}, engine.Options{Act: engine.Preview}).spec("reader").lastAsk
	if !ask.Planned.Early {
		t.Error("a resource of an earlier pass hides the planned change of its dependency")
	}
	if ask.Progress.Acted != 1 {
		t.Errorf("%d resources of other types have acted, want the one of the earlier pass", ask.Progress.Acted)
	}
}

package engine_test

import (
	"strings"
	"testing"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/engine"
)

// sumWithTestKey is the digest function of these saved plans. Its result differs from its input, so a test fails if the
// engine compares a digest with plain text.
func sumWithTestKey(text string) string { return "sum(" + text + ")" }

func savedDecisions(m *model.Manifest, results []model.Result) map[string]model.SavedDecision {
	saved := model.SavePlan(m, nil, "", model.Selection{}, results, sumWithTestKey)
	return saved.DecisionsByID()
}

// applySavedPlan saves a plan of the resources in planned, and applies it to the resources in now.
func applySavedPlan(t *testing.T, planned, now []scripted) *scriptedWalk {
	t.Helper()
	plan := planScripted(t, planned...)
	act := engine.Hold(savedDecisions(plan.manifest, plan.results), sumWithTestKey)
	return walkScripted(t.Context(), now, model.Plan{}, engine.Options{Act: act})
}

// decidesSteps returns the decision of a package transaction. Each step is one package to install.
func decidesSteps(steps ...string) model.Decision {
	return model.Decision{
		Act: true, Reason: "differs", Shared: &model.SharedWork{Steps: steps},
		Diff: strings.Join(steps, "\n"),
	}
}

func TestSavedPlanAllowsOnlyTheChangeThatItShowed(t *testing.T) {
	const otherChange = "it would make another change than the plan showed: "
	type decision = model.Decision
	diff := func(text string) decision {
		return decision{
			Act: true, Reason: "differs", Diff: text,
		}
	}
	unchanged := decision{Reason: "as declared"}
	for _, row := range []struct {
		name         string
		planned, now decision
		status       model.Status
		difference   string // why the apply stops
	}{
		{"the same diff is applied", diff("+a"), diff("+a"), model.Changed, ""},
		{"another diff is refused", diff("+a"), diff("+b"), model.NotReached, otherChange + "differs"},
		{"a diff that the plan lacked is refused", diff(""), diff("+b"), model.NotReached, otherChange + "differs"},
		{
			"a change that the diff omits is compared too",
			decision{Act: true, Binds: "1.0"},
			decision{Act: true, Reason: "differs", Binds: "2.0"},
			model.NotReached, otherChange + "differs",
		},
		{"details that only the report shows are not compared", diff("+a"), decision{
			Act: true, Diff: "+a", ShownDiff: "+a (3 MB)",
		}, model.Changed, ""},
		{"the same inputs are accepted", decision{Act: true, InputSum: "1"}, decision{
			Act: true, InputSum: "1",
		}, model.Changed, ""},
		{
			"changed inputs are refused",
			decision{Act: true, InputSum: "1"},
			decision{Act: true, Reason: "input a changed", InputSum: "2"},
			model.NotReached, "its inputs changed since the plan was made: input a changed",
		},
		{"inputs that the plan could not read are accepted", decidesToAct, decision{
			Act: true, InputSum: "2",
		}, model.Changed, ""},
		{"an unchanged resource stays unchanged", unchanged, unchanged, model.Stable, ""},
		{"new drift is refused", unchanged, diff("+a"), model.NotReached, "the plan said it is unchanged, now it would run: differs"},
		{"new optional work is left to the next run", unchanged, decision{
			Act: true, Optional: true,
		}, model.Stable, ""},
		{"work that someone else did is refused", diff("+a"), unchanged, model.NotReached, "the plan said it would run, now it is unchanged: as declared"},
		{"may run allows any diff", decision{
			Act: true, MayChange: true,
		}, diff("+b"), model.Changed, ""},
		{"may run allows an unchanged resource", decision{
			Act: true, MayChange: true,
		}, unchanged, model.Stable, ""},
		{"fewer steps than planned are accepted", decidesSteps("nginx", "libc"), decidesSteps("nginx"), model.Changed, ""},
		{"a new step is refused by its name", decidesSteps("nginx"), decidesSteps("nginx", "perl"), model.NotReached, otherChange + "perl"},
		{"steps that the plan could not know are accepted", decidesSteps(), decidesSteps("nginx"), model.Changed, ""},
		{
			"with AlwaysKnown, steps are refused if the plan had none",
			diff("+a"),
			decision{
				Act: true, Reason: "differs", Shared: &model.SharedWork{Steps: []string{"b"}, AlwaysKnown: true},
				Diff: "+b",
			},
			model.NotReached, otherChange + "differs",
		},
	} {
		t.Run(row.name, func(t *testing.T) {
			w := applySavedPlan(t, []scripted{{name: "a", decision: row.planned}}, []scripted{{name: "a", decision: row.now}})
			if got := strings.TrimPrefix(w.errorText(), "t#a: "); got != row.difference {
				t.Errorf("stopped by %q, want %q", got, row.difference)
			}
			hasRun := len(w.spec("a").stages) > 0
			if got := w.result("a").Status; got != row.status || hasRun != (row.status == model.Changed) {
				t.Errorf("status %s, has run: %v; want %s", got, hasRun, row.status)
			}
		})
	}
}

func TestSavedPlanAfterEarlierResources(t *testing.T) {
	first, failing := scripted{name: "a", decision: decidesToAct}, scripted{name: "a", decision: decidesToAct, runErr: errScripted}
	due, done := scripted{name: "b", decision: decidesToAct}, scripted{name: "b", decision: model.Decision{Reason: "as declared"}}
	last := scripted{name: "c", decision: decidesToAct}
	blocked := model.Decision{Reason: "onlyif exit 1", Causes: []model.Cause{{Kind: model.CauseGuard, Property: "onlyif"}}}
	edit := func(name, diff string, err error) scripted {
		return scripted{name: name, resource: owningPath("/conf"), about: model.About{Independent: true}, runErr: err, decision: model.Decision{
			Act: true, Details: model.Details{Diff: diff},
			Prediction: model.Prediction{Leaves: []model.Outcome{{Object: model.PathObject("/conf")}}},
		}}
	}
	plannedEdit := edit("b", "+a +b", nil)
	for _, row := range []struct {
		name         string
		planned, now []scripted
		statuses     string
		stop, reason string // the error of the walk, and the reason of b
	}{
		{name: "an earlier resource may do the work", planned: []scripted{first, due}, now: []scripted{first, done}, statuses: "changed stable"},
		{
			name: "an onlyif that fails now does not show that the work is done", planned: []scripted{first, due},
			now: []scripted{first, {name: "b", require: "a", decision: blocked}}, statuses: "changed not_reached",
			stop: "t#b: the plan said it would run, now it is unchanged: onlyif exit 1",
		},
		{
			name: "an object that is kept does not show that the work is done", planned: []scripted{first, due},
			now: []scripted{first, {name: "b", require: "a", decision: model.Decision{
				Reason: "kept", Prospects: model.Prospects{Keep: "in use"},
			}}}, statuses: "changed not_reached",
			stop: "t#b: the plan said it would run, now it is unchanged: kept",
		},
		{
			name: "a difference stops the run, and suggests the missing dependency", planned: []scripted{first, done, last},
			now: []scripted{first, due, last}, statuses: "changed not_reached not_reached",
			stop:   "t#b: the plan said it is unchanged, now it would run: differs; add require if it depends on t#a",
			reason: "the run stopped: the plan no longer holds",
		},
		{
			name: "a check that fails now is an ordinary failure", planned: []scripted{due, last},
			now: []scripted{{name: "b", checkErr: errScripted}, last}, statuses: "failed changed", reason: "broken",
		},
		{
			name: "after a failure, a difference fails its resource and the run continues", planned: []scripted{first, done, last},
			now: []scripted{failing, due, last}, statuses: "failed failed changed",
			reason: "left as it is after the failure of t#a: the plan said it is unchanged, now it would run: differs",
		},
		{
			name: "a failure that the plan showed explains no difference", planned: []scripted{{name: "a", checkErr: errScripted}, done},
			now: []scripted{{name: "a", checkErr: errScripted}, due}, statuses: "failed not_reached",
			stop: "t#b: the plan said it is unchanged, now it would run: differs",
		},
		{
			name: "the second edit of a file fails if the first was not made", planned: []scripted{edit("a", "+a", nil), plannedEdit},
			now: []scripted{edit("a", "+a", errScripted), edit("b", "+b", nil)}, statuses: "failed failed",
			reason: "the plan showed its change after that of t#a, which was not made",
		},
		{
			name:     "a step that the plan showed for another resource is accepted",
			planned:  []scripted{{name: "a", decision: decidesSteps("libc")}, {name: "b", decision: decidesSteps("nginx")}},
			now:      []scripted{{name: "a", decision: decidesSteps("libc", "nginx")}, done},
			statuses: "changed stable",
		},
	} {
		t.Run(row.name, func(t *testing.T) {
			w := applySavedPlan(t, row.planned, row.now)
			if w.statuses() != row.statuses || w.errorText() != row.stop {
				t.Errorf("%s, stopped by %q; want %s, %q", w.statuses(), w.errorText(), row.statuses, row.stop)
			}
			if got := w.result("b").Reason; row.reason != "" && got != row.reason {
				t.Errorf("reason %q, want %q", got, row.reason)
			}
		})
	}
}

// A package may find other steps while it acts, for example after an update of the index.
func TestSavedPlanApprovesStepsThatAreFoundWhileActing(t *testing.T) {
	for _, row := range []struct {
		name           string
		planned        []string
		found          string
		statuses, stop string
	}{
		{"a planned step is taken", []string{"nginx 1"}, "nginx 1", "changed changed", ""},
		{"another step stops the run", []string{"nginx 1"}, "nginx 2", "failed not_reached", "t#a: it would make another change than the plan showed: nginx 2"},
		{"a plan without steps allows all", nil, "nginx 2", "changed changed", ""},
	} {
		t.Run(row.name, func(t *testing.T) {
			list := []scripted{{name: "a", decision: decidesSteps(row.planned...), onRun: func(stage model.Stage) error {
				if stage.Approve == nil {
					return nil
				}
				return stage.Approve([]string{row.found})
			}}, {name: "b", decision: decidesToAct}}
			if w := applySavedPlan(t, list, list); w.statuses() != row.statuses || w.errorText() != row.stop {
				t.Errorf("%s, stopped by %q; want %s, %q", w.statuses(), w.errorText(), row.statuses, row.stop)
			}
		})
	}
}

func TestSavedPlanBatchesOnlyResourcesWithPlannedSteps(t *testing.T) {
	var batch []string
	joins := model.About{Joins: true}
	list := []scripted{
		{name: "a", about: joins, decision: decidesSteps("a"), onCheck: func(ask model.Ask, _ *model.Decision) error {
			batch = nil
			for _, r := range ask.Peers() {
				batch = append(batch, r.Name)
			}
			return nil
		}},
		{name: "unchanged", about: joins},
		{name: "unknown-steps", about: joins, decision: decidesSteps()},
		{name: "b", about: joins, decision: decidesSteps("b")},
	}
	w := applySavedPlan(t, list, list)
	if got := strings.Join(batch, " "); got != "a b" || w.err != nil {
		t.Errorf("batch %q, error %v; want a b", got, w.err)
	}
}

package engine_test

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/engine"
)

// guardCase is one resource with its own and its inherited guards. A guard is an `onlyif` that is written as
// NAME:EXIT, or an `unless` if its name is "unless". Exit 9 means that it cannot start.
type guardCase struct {
	name      string
	own       string
	inherited string // chains are separated by "|", and the guards of a chain by spaces
	onRefresh model.OnRefresh
	ask       model.Ask

	isService, isDone, lacksFact bool

	calls string // the guards that ran and Spec.Check, in order
	want  string
}

// guardLog records the guards and the checks of a guardCase.
type guardLog struct{ calls []string }

type loggedSpec struct {
	log    *guardLog
	isDone bool
}

func (*loggedSpec) About() model.About { return model.About{} }

func (s *loggedSpec) Check(context.Context, model.Ask) (model.Decision, error) {
	s.log.calls = append(s.log.calls, "check")
	return model.Decision{Act: !s.isDone, Reason: "compared", Diff: "+line\n"}, nil
}

func (*loggedSpec) Run(context.Context, model.Stage) (model.Effect, error) {
	return model.Effect{Began: true}, nil
}

func (l *guardLog) guard(text string, onRefresh model.OnRefresh) model.GuardCheck {
	name, exit, _ := strings.Cut(text, ":")
	guards := model.Guards{OnRefresh: onRefresh, Commands: []model.Guard{{Property: "onlyif", Command: name}}}
	if name == "unless" {
		guards.Commands[0].Property = name
	}
	guards.RunGuard = func(context.Context, model.Guard) (int, error) {
		l.calls = append(l.calls, name)
		if exit == "9" {
			return 0, errors.New("cannot start")
		}
		return int(exit[0] - '0'), nil
	}
	return guards.Decide
}

func (l *guardLog) declare(c *guardCase) *model.Resource {
	r := &model.Resource{Type: "t", Name: "r", Tries: 1, OnRefresh: c.onRefresh}
	r.Guards, r.Spec = &model.GuardSet{}, &loggedSpec{l, c.isDone}
	if c.lacksFact {
		r.Spec = &model.Waiting{Err: errors.New("no fact")}
	}
	if c.isService {
		r.Objects.Claims = []model.Claim{
			{Kind: model.ObjectUnit, Name: "r", Relation: model.ClaimOwns},
		}
	}
	if c.own != "" {
		r.Guards.Own = l.guard(c.own, c.onRefresh)
	}
	for _, way := range strings.FieldsFunc(c.inherited, func(r rune) bool { return r == '|' }) {
		var chain []*model.InstanceGuard
		for text := range strings.FieldsSeq(way) {
			chain = append(chain, model.NewInstanceGuard(l.guard(text, model.RefreshRuns)))
		}
		r.Guards.Inherited = append(r.Guards.Inherited, chain)
	}
	return r
}

func describeGuarded(d model.Decision, err error) string {
	if err != nil {
		return "fails"
	}
	words := []string{map[bool]string{true: "acts", false: "rests"}[d.Act]}
	for _, g := range d.Guards {
		words = append(words, g.Command)
	}
	if len(d.Unread) > 0 {
		words = append(words, fmt.Sprint("unread=", len(d.Unread)))
	}
	if model.HasCause(d.Causes, model.CauseOwed) {
		words = append(words, fmt.Sprint("owed=", len(d.Warnings())))
	}
	return strings.Join(words, " ")
}

func checkGuardCases(t *testing.T, cases []guardCase) {
	t.Helper()
	for _, c := range cases {
		t.Run(c.name, func(t *testing.T) {
			log := &guardLog{}
			got := describeGuarded(log.declare(&c).Check(t.Context(), c.ask))
			if calls := strings.Join(log.calls, " "); got != c.want || calls != c.calls {
				t.Errorf("%q after %q, want %q after %q", got, calls, c.want, c.calls)
			}
		})
	}
}

func TestGuardsRunBeforeCheck(t *testing.T) {
	skip := model.Ask{SkipGuards: true}
	checkGuardCases(t, []guardCase{
		{name: "an own guard passes", own: "o:0", calls: "o check", want: "acts o"},
		{name: "an own guard skips", own: "o:1", calls: "o", want: "rests o"},
		{name: "an own guard cannot start", own: "o:9", calls: "o", want: "fails"},
		{name: "outermost first", own: "o:0", inherited: "a:0 b:0", calls: "a b o check", want: "acts a b o"},
		{name: "a chain stops early", own: "o:0", inherited: "a:1 b:0", calls: "a", want: "rests a"},
		{name: "an own guard skips last", own: "o:1", inherited: "a:0", calls: "a o", want: "rests a o"},
		{name: "one chain suffices", inherited: "a:1|b:0", calls: "a b check", want: "acts b"},
		{name: "every chain runs", inherited: "a:0|b:1", calls: "a b check", want: "acts a"},
		{name: "the last chain gives the reason", inherited: "a:1|b:1", calls: "a b", want: "rests b"},
		{name: "an error in any chain", inherited: "a:0|b:9", calls: "a b", want: "fails"},
		{name: "not run, with work", own: "o:1", inherited: "a:1", ask: skip, calls: "check", want: "acts unread=2"},
		{name: "no work", own: "o:1", inherited: "a:1", ask: skip, isDone: true, calls: "check", want: "rests"},
		{name: "a skip needs no fact", inherited: "a:1", lacksFact: true, calls: "a", want: "rests a"},
		{name: "a pass needs the fact", inherited: "a:0", lacksFact: true, calls: "a", want: "fails"},
		{name: "an own guard waits for the fact", own: "o:1", lacksFact: true, want: "fails"},
	})
}

func TestGuardsOfARefreshedResource(t *testing.T) {
	cases := []guardCase{
		{name: "own guards are left out", own: "o:1", calls: "check", want: "acts"},
		{name: "inherited guards run, and are ignored", inherited: "a:1", calls: "a check", want: "acts"},
		{name: "their error counts", inherited: "a:9", calls: "a", want: "fails"},
		{name: "check: an own guard decides", own: "o:1", calls: "o", want: "rests o"},
		{name: "check: an inherited guard decides", inherited: "a:1", calls: "a", want: "rests a"},
		{name: "check: a service, own", own: "o:1", isService: true, calls: "o", want: "rests o owed=1"},
		{name: "check: a service, inherited", inherited: "a:1", isService: true, calls: "a", want: "rests a owed=1"},
		{name: "check: unless drops it", own: "unless:0", isService: true, calls: "unless", want: "rests unless"},
		{
			name: "check: early", own: "o:1", isService: true,
			ask: model.Ask{Planned: model.PlannedChanges{Early: true}}, calls: "o", want: "rests o",
		},
		{name: "check: the fact is needed", inherited: "a:1", lacksFact: true, want: "fails"},
	}
	for n := range cases {
		cases[n].ask.Refresh.Due, cases[n].ask.Refresh.By = model.Yes, []string{"t#publisher"}
		if strings.HasPrefix(cases[n].name, "check:") {
			cases[n].onRefresh = model.RefreshChecks
		}
	}
	checkGuardCases(t, cases)
}

func TestAnInstanceGuardRunsOncePerTraversal(t *testing.T) {
	for _, row := range []struct {
		name, guard   string
		first, second model.Ask
		runs          int
		want          string
	}{
		{name: "a certain pass loses its details", guard: "a:0", runs: 1, want: "acts"},
		{
			name: "an early pass keeps them", guard: "a:0",
			first: model.Ask{Planned: model.PlannedChanges{Early: true}}, runs: 1, want: "acts a",
		},
		{name: "a skip", guard: "a:1", runs: 1, want: "rests a"},
		{name: "an error", guard: "a:9", runs: 1, want: "fails"},
		{
			name: "an apply after a plan", guard: "a:0", first: model.Ask{CheckMode: model.CheckMode{Preview: true}},
			runs: 2, want: "acts a",
		},
		{
			name: "a second traversal", guard: "a:0", second: model.Ask{Progress: model.RunProgress{IsRepeated: true}},
			runs: 2, want: "acts a",
		},
	} {
		t.Run(row.name, func(t *testing.T) {
			log := &guardLog{}
			r := log.declare(&guardCase{inherited: row.guard})
			_, _ = r.Check(t.Context(), row.first) // only fills the cache
			got := describeGuarded(r.Check(t.Context(), row.second))
			if runs := strings.Count(strings.Join(log.calls, " "), "a"); got != row.want || runs != row.runs {
				t.Errorf("%q after %d runs, want %q after %d", got, runs, row.want, row.runs)
			}
		})
	}
}

// After a pending change, a plan shows what a skipped resource would do if its guard passed.
func TestAPlanLooksBehindTheOuterGuards(t *testing.T) {
	for _, c := range []guardCase{
		{name: "own", own: "o:1", calls: "o check", want: "+line\n"},
		{name: "inherited", inherited: "a:1", calls: "a check", want: "+line\n"},
		{name: "own guards stay behind inherited guards", own: "o:1", inherited: "a:1", calls: "a o"},
		{name: "nothing to do", own: "o:1", isDone: true, calls: "o check"},
	} {
		t.Run(c.name, func(t *testing.T) {
			log := &guardLog{}
			r := log.declare(&c)
			r.Upstream = []model.Edge{{On: 0}}
			first := model.Resource{Type: "t", Name: "first", Tries: 1}
			first.Spec = &loggedSpec{log: &guardLog{}}
			plan := &model.Plan{Memory: model.Replay(nil)}
			plan.Manifest = &model.Manifest{Resources: []model.Resource{first, *r}, Order: []int{0, 1}}
			opts := engine.Options{Act: engine.Preview, Journal: engine.NoJournal{}, Now: time.Now}
			results, err := engine.Run(t.Context(), plan, opts)
			if err != nil {
				t.Fatal(err)
			}
			if calls := strings.Join(log.calls, " "); calls != c.calls || results[1].Diff != c.want {
				t.Errorf("diff %q after %q, want %q after %q", results[1].Diff, calls, c.want, c.calls)
			}
		})
	}
}

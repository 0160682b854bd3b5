package engine_test

import (
	"strings"
	"testing"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/engine"
)

func TestReasonNamesFailFastOnlyIfTheUserHasChosenIt(t *testing.T) {
	t.Parallel()
	const stopped = "the run stopped after a failure"
	for implied, want := range map[bool]string{true: stopped, false: stopped + " (fail_fast)"} {
		list := []scripted{failingCommand("test", ""), dueCommand("deploy")}
		w := walkScripted(t.Context(), list, model.Plan{}, engine.Options{FailFast: true, IsFailFastImplied: implied})
		if got := w.result("deploy").Reason; got != want {
			t.Errorf("implied: %v: got %q, want %q", implied, got, want)
		}
	}
}

func TestInteractiveCommandRunsAlone(t *testing.T) {
	t.Parallel()
	for hasTerminal, want := range map[bool]string{true: "+ - + - + -", false: "+ + + - - -"} {
		list := []scripted{dueCommand("before"), dueCommand("login"), dueCommand("after")}
		list[1].about.Shown.Surroundings.IsInteractive = true
		var events []string
		watch := engine.Watch{
			Started:  func(int) { events = append(events, "+") },
			Finished: func(int, *model.Result) { events = append(events, "-") },
		}
		walkScripted(t.Context(), list, model.Plan{}, engine.Options{Jobs: 3, HasTerminal: hasTerminal, Watch: watch})
		if got := strings.Join(events, " "); got != want {
			t.Errorf("with a terminal: %v: starts and ends %q, want %q", hasTerminal, got, want)
		}
	}
}

func TestReasonOfACloser(t *testing.T) {
	t.Parallel()
	const pair = "down: {}; step: {creates: step, require: #down}; up: {closes: #down}"
	for _, row := range []struct{ name, failsFirst, want string }{
		{"after a converged run", "", "exec#down has not run"},
		{"after a failed step", "step", "closes exec#down"},
		{"after its own failure", "up", "cleanup outstanding"},
	} {
		s, m := loadSite(t, pair)
		pairRun{fails: row.failsFirst}.apply(t.Context(), s, m, 1)
		s.onRun = func(string) error { return nil }
		if got := s.walk(t.Context(), m, engine.Options{})[2].Reason; !strings.HasPrefix(got, row.want) {
			t.Errorf("%s: got %q, want %q", row.name, got, row.want)
		}
	}
}

func TestOnlyATaskRunsItsDependenciesInTheListedOrder(t *testing.T) {
	t.Parallel()
	for isTask, want := range map[bool]string{true: "clean build all", false: "build clean all"} {
		list := []scripted{dueCommand("build"), dueCommand("clean"), dueCommand("all")}
		list[2].require, list[2].resource.Exec.IsTask = "clean build", isTask
		var names []string
		watch := engine.Watch{Started: func(n int) { names = append(names, list[n].name) }}
		walkScripted(t.Context(), list, model.Plan{}, engine.Options{Watch: watch})
		if got := strings.Join(names, " "); got != want {
			t.Errorf("task: %v: got %q, want %q", isTask, got, want)
		}
	}
}

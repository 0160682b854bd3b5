//go:build linux || darwin

package exec_test

import (
	"testing"

	"github.com/settle-cm/settle/model/engine"
)

func TestRetryOfACommandThatHasLeftItsCreatesPath(t *testing.T) {
	const (
		repair   = "echo repaired >out"
		replaced = "failed: DIR/out has changed since the command failed in run r1: " +
			"to run the command again, remove the file; to accept the file, "
	)
	for _, row := range []struct{ name, creates, between, want string }{
		{"the partial file is not trusted", "out", "", "failed: exit 1"},
		{"a new time does not protect it", "out", "touch -t 200001010000 out", "failed: exit 1"},
		{"a repaired file is not overwritten", "out", repair, replaced + "run `settle forget"},
		{"another path is still missing", "[out, more]", repair, replaced + "supply DIR/more too"},
		{"inputs lift that protection", "out, inputs: src", repair, "failed: exit 1"},
	} {
		t.Run(row.name, func(t *testing.T) {
			t.Parallel()
			w := newWorkdir(t, "src").withState()
			yaml := oneExec(`provider: shell, command: "echo half >out; exit 1", creates: ` + row.creates)
			w.expectStart(w.walk(yaml, engine.Apply), "failed: exit 1")
			w.shell(row.between)
			w.expectStart(w.walk(yaml, engine.Apply), row.want)
		})
	}
}

func TestForceRunsACommandThatIsUpToDate(t *testing.T) {
	for _, row := range []struct {
		name, properties string
		words            []string
		want             string
	}{
		{"creates", "creates: src", nil, "changed: --force"},
		{"inputs", "inputs: src", nil, "changed: --force"},
		{"words after --", "arguments: []", []string{"a"}, "changed: it has words after --"},
		{"a missing input is still an error", "inputs: none", nil, "failed: input none is missing"},
		{"a guard still decides", `onlyif: "false"`, nil, "stable: onlyif"},
	} {
		t.Run(row.name, func(t *testing.T) {
			t.Parallel()
			w := newWorkdir(t, "src").withState()
			w.world.ListArguments = func(string) []string { return row.words }
			yaml := oneExec(`command: "true", ` + row.properties)
			w.walk(yaml, engine.Apply)
			w.options.Forced = []string{"exec#x"}
			w.expectStart(w.walk(yaml, engine.Apply), row.want)
		})
	}
}

func TestFailureOfAForcedCommandMakesItsPathsUntrusted(t *testing.T) {
	t.Parallel()
	w := newWorkdir(t, "out").withState()
	yaml := oneExec(`provider: shell, command: "echo half >out; exit 1", creates: out`)
	w.options.Forced = []string{"exec#x"}
	w.expectStart(w.walk(yaml, engine.Apply), "failed: exit 1")
	w.options.Forced = nil
	w.expectStart(w.walk(yaml, engine.Preview), "would_run: ")
}

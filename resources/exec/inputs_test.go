//go:build linux || darwin

package exec_test

import (
	"slices"
	"testing"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/engine"
	"github.com/settle-cm/settle/providers/inputs"
)

const firstRun = "changed: no earlier success is recorded"

func TestWhatMakesACommandWithInputsRunAgain(t *testing.T) {
	const (
		build     = `inputs: "src/*", command: "true"`
		unchanged = "stable: inputs are unchanged"
		declared  = "would_run: the command or its directory changed"
	)
	for _, row := range []struct {
		name       string
		write      map[string]string
		properties string // at the second run
		want       string
	}{
		{"nothing", nil, build, unchanged},
		{"not a file that is rewritten with the same content", map[string]string{"src/a": "old"}, build, unchanged},
		{"not another file", map[string]string{"README": "new"}, build, unchanged},
		{"not a timeout", nil, build + ", timeout: 1h", unchanged},
		{"new content", map[string]string{"src/a": "newer"}, build, "would_run: input src/a changed"},
		{
			"many new files",
			map[string]string{"src/b": "", "src/c": "", "src/d": "", "src/e": "", "src/f": ""},
			build,
			"would_run: input src/b is new, input src/c is new, input src/d is new and 2 more",
		},
		{"a missing creates path", nil, build + ", creates: out", "would_run: creates DIR/out is missing"},
		{"the command", nil, `inputs: "src/*", command: "true again"`, declared},
		{"stdin", nil, build + ", stdin: text", declared},
		{"the umask", nil, build + `, umask: "0077"`, declared},
		{"the environment", nil, build + ", environment: {A: b}", "would_run: its environment changed"},
		{"path", nil, build + ", path: /bin:/usr/bin", "would_run: its environment changed"},
	} {
		t.Run(row.name, func(t *testing.T) {
			t.Parallel()
			w := newWorkdir(t, "src/a").withState()
			w.expect(w.walk(oneExec(build), engine.Apply), firstRun)
			for name, content := range row.write {
				w.write(name, content)
			}
			w.expect(w.walk(oneExec(row.properties), engine.Preview), row.want)
		})
	}
}

func TestCommandWithInputsOverSeveralRuns(t *testing.T) {
	w := newWorkdir(t, "a").withState()
	yaml := oneExec(`inputs: a, command: "grep -qv broken a"`)
	w.expect(w.walk(yaml, engine.Apply), firstRun)

	w.write("a", "broken")
	w.expect(w.walk(yaml, engine.Apply), "failed: exit 1")
	w.expect(w.walk(yaml, engine.Preview), "would_run: input a changed") // a failed run does not record its inputs

	w.write("a", "repaired")
	w.expect(w.walk(yaml, engine.Apply), "changed: input a changed")
	w.expect(w.walk(yaml, engine.Apply), "stable: inputs are unchanged")

	w.world.Inputs = &inputs.Memory{} // the list of files is only a cache
	w.write("a", "edited again")
	w.expect(w.walk(yaml, engine.Preview), "would_run: its inputs changed")
}

func TestFirstRunOfACommandWithInputs(t *testing.T) {
	for _, row := range []struct {
		name, properties string
		hasState         bool
		want             string
	}{
		{"without state it always runs", `inputs: a, command: "true"`, false, "changed: without state, inputs count as changed"},
		{"a missing path is an error", `inputs: b, command: "true"`, true, "failed: input b is missing"},
		{"a pattern without a file is a warning", `inputs: "*.c", command: "true"`, true, firstRun + " | warning: inputs *.c matches no file"},
		{"an input that it changes is a warning", `inputs: a, provider: shell, command: "echo more >>a"`, true, firstRun + " | warning: its inputs changed while it ran (input a changed): it will run again"},
		{"a creates path is no input", `inputs: "*", creates: out, command: touch out`, true, "changed: creates DIR/out is missing"},
	} {
		t.Run(row.name, func(t *testing.T) {
			t.Parallel()
			w := newWorkdir(t, "a")
			if row.hasState {
				w.withState()
			}
			w.expect(w.walk(oneExec(row.properties), engine.Apply), row.want)
		})
	}
}

func TestCommandWaitsForTheWritersOfItsInputs(t *testing.T) {
	for _, row := range []struct {
		name, writer, inputs string
		waits                bool
	}{
		{"a file", "file: [w: {path: src/a.c}]", "src/a.c", true},
		{"a file that a pattern matches", "file: [w: {path: src/a.c}]", "src/*.c", true},
		{"not a file that it does not match", "file: [w: {path: src/a.h}]", "src/*.c", false},
		{"a command that creates it", "exec: [w: {creates: src/a.c}]", "src/a.c", true},
	} {
		t.Run(row.name, func(t *testing.T) {
			w := newWorkdir(t)
			edges := w.load(oneExec(`inputs: "`+row.inputs+`"`) + "- " + row.writer).Manifest.Resources[0].Upstream
			if waits := slices.Contains(edges, model.Edge{On: 1, By: model.ByInputs}); waits != row.waits {
				t.Errorf("dependencies %v, want one on the writer: %v", edges, row.waits)
			}
		})
	}
}

// Applying a saved plan compares InputSum, so the digest must be empty if a dependency may still write the inputs.
func TestPlanHashesInputsOnlyIfNoDependencyMayChangeThem(t *testing.T) {
	w := newWorkdir(t, "a").withState()
	w.expect(w.walk(oneExec(`inputs: a, command: "true"`), engine.Apply), firstRun)
	w.write("a", "edited")
	for require, isFinal := range map[string]bool{"": true, ", require: exec#first": false} {
		o := w.walk("- exec: [first: {command: 'true'}]\n"+oneExec(`inputs: [a, "*.c"], command: "true"`+require), engine.Preview)
		if (o.Change.InputSum != "") != isFinal || (len(o.Warnings()) > 0) != isFinal {
			t.Errorf("final: %v: sum %q, warnings %q", isFinal, o.Change.InputSum, o.Warnings())
		}
	}
}

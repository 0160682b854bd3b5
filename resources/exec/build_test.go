//go:build linux || darwin

package exec_test

import (
	"os"
	osexec "os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/engine"
	"github.com/settle-cm/settle/providers/inputs"
)

// shell runs a text in the directory, as a user would between two runs.
func (w *workdir) shell(text string) {
	w.t.Helper()
	if text == "" {
		return
	}
	cmd := osexec.Command("/bin/sh", "-ec", text)
	cmd.Dir = w.dir
	if output, err := cmd.CombinedOutput(); err != nil {
		w.t.Fatalf("%s: %v: %s", text, err, output)
	}
}

// expectStart compares the status of a result, and the beginning of its reason.
func (w *workdir) expectStart(o model.Result, want string) {
	w.t.Helper()
	if got := strings.ReplaceAll(o.Status.String()+": "+o.Reason, w.dir, "DIR"); !strings.HasPrefix(got, want) {
		w.t.Errorf("got  %s\nwant %s", got, want)
	}
}

// expectMessage requires a warning or a note that contains want. If want is "", it requires that there is none.
func (w *workdir) expectMessage(o model.Result, want string) {
	w.t.Helper()
	got := strings.Join(o.Warnings(), "\n") + strings.Join(o.Notes(), "\n")
	if !strings.Contains(got, want) || want == "" && got != "" {
		w.t.Errorf("messages %q, want %q", got, want)
	}
}

// buildManifest runs the text in the file "tool". That file is no input, so a test can change what the build does.
var buildManifest = oneExec(`inputs: src, generates: out, provider: shell, command: 'eval "$(cat tool)"'`)

const (
	writesBoth  = "mkdir -p out; echo a >out/a; echo b >out/b"
	sameOutputs = "stable: it ran, and its outputs are the same"
)

// newBuild returns a directory in which buildManifest has succeeded once with this tool.
func newBuild(t *testing.T, tool string) *workdir {
	t.Helper()
	w := newWorkdir(t, "src").withState()
	w.write("tool", tool)
	w.expect(w.walk(buildManifest, engine.Apply), firstRun)
	return w
}

func TestSecondRunOfABuild(t *testing.T) {
	const (
		edit    = "echo edited >out/a"
		newSrc  = "echo newer >src"
		remedy  = "to accept them, apply with --refresh"
		ignored = "failed: it did not restore out/a"
	)
	for _, row := range []struct{ name, between, tool, want, message string }{
		{"nothing has changed", "", "false", sameInputs, ""},
		{"a deleted output is restored", "rm out/a", writesBoth, "changed: output out/a is missing", ""},
		{"an edit is backed up", edit, writesBoth, "changed: output out/a changed", "has replaced out/a, which"},
		{"no note after a new input", edit + ";" + newSrc, writesBoth, "changed: input src changed", ""},
		{"an edit that the tool ignores", edit, "true", ignored, remedy},
		{"a deletion that the tool ignores", "rm out/a", "true", ignored, remedy},
		{"a new input accepts an edit", edit + ";" + newSrc, "true", "changed: input src changed", ""},
		{"no output is left", "rm -r out", "true", "failed: it did not generate out", "delete the tool's cache"},
		{"an output gets another name", "rm out/a", "echo a >out/c", "changed: output out/a is missing", ""},
		{"the same outputs refresh nothing", newSrc, writesBoth, sameOutputs, ""},
		{"a new execute bit is a change", newSrc, "chmod +x out/a", "changed: input src changed", ""},
		{"an input becomes executable", "chmod +x src", "echo c >out/a", "changed: input src became executable", ""},
	} {
		t.Run(row.name, func(t *testing.T) {
			t.Parallel()
			w := newBuild(t, writesBoth)
			w.shell(row.between)
			w.write("tool", row.tool)
			o := w.walk(buildManifest, engine.Apply)
			w.expectStart(o, row.want)
			w.expectMessage(o, row.message)
		})
	}
}

func TestPlanNamesGeneratesAsTheCauseOfARepair(t *testing.T) {
	t.Parallel()
	w := newBuild(t, writesBoth)
	w.shell("rm out/a")
	if o := w.walk(buildManifest, engine.Preview); len(o.Causes) != 1 || o.Causes[0].Property != "generates" {
		t.Errorf("causes: %+v", o.Causes)
	}
}

// The list of files is only a cache. Without it, settle compares the outputs as a whole.
func TestBuildWithoutTheListOfItsFiles(t *testing.T) {
	for _, row := range []struct{ name, between, want string }{
		{"unchanged outputs", "", sameInputs},
		{"an edit that the tool ignores", "echo edited >out/a", "failed: it did not restore out"},
	} {
		t.Run(row.name, func(t *testing.T) {
			t.Parallel()
			w := newBuild(t, writesBoth)
			w.world.Inputs = &inputs.Memory{}
			w.shell(row.between)
			w.write("tool", "true")
			w.expectStart(w.walk(buildManifest, engine.Apply), row.want)
		})
	}
}

// The failure may have been ignored, so the subscribers still need their refresh.
func TestSuccessAfterAFailedBuildIsAChange(t *testing.T) {
	t.Parallel()
	w := newBuild(t, writesBoth)
	w.write("src", "broken")
	w.write("tool", "false")
	w.expectStart(w.walk(buildManifest, engine.Apply), "failed: exit 1")
	w.write("src", "old")
	w.write("tool", writesBoth)
	w.expect(w.walk(buildManifest, engine.Apply), "changed: the command did not succeed in run r1")
}

func TestOutputThatStaysMissingAfterANewInputGetsANote(t *testing.T) {
	t.Parallel()
	w := newBuild(t, writesBoth)
	w.shell("rm out/a; echo true >tool")
	w.expectStart(w.walk(buildManifest, engine.Apply), "failed: it did not restore out/a")
	w.write("src", "newer")
	w.expectMessage(w.walk(buildManifest, engine.Apply), "it has still not restored out/a")
}

func TestFileOfAnotherProgramAmongTheOutputsNeverFailsTheBuild(t *testing.T) {
	t.Parallel()
	w := newBuild(t, writesBoth)
	for _, between := range []string{"echo 1 >out/.DS_Store", "echo 22 >out/.DS_Store", "rm out/.DS_Store"} {
		w.shell(between)
		w.expectStart(w.walk(buildManifest, engine.Apply), "changed: output out/.DS_Store")
	}
}

// make trusts an output that is newer than its sources, so a damaged object file has to look old while make runs.
func TestDamagedOutputsLookOldDuringTheBuild(t *testing.T) {
	const damage = `printf '\177ELF debug' >out/a`
	for _, row := range []struct {
		name, between string
		looksOld      bool
	}{
		{"compiled code", damage, true},
		{"a truncated file", ": >out/a", true},
		{"not an edited text", "echo edited >out/a", false},
		{"not a file with a second name", damage + "; ln out/a other", false},
	} {
		t.Run(row.name, func(t *testing.T) {
			t.Parallel()
			w := newBuild(t, writesBoth)
			w.shell(row.between + "; touch -t 200001010000 y2k")
			w.write("tool", "if [ out/a -ot y2k ]; then touch old; fi")
			w.expectStart(w.walk(buildManifest, engine.Apply), "failed: it did not restore out/a")
			if _, err := os.Stat(filepath.Join(w.dir, "old")); (err == nil) != row.looksOld {
				t.Errorf("looked old: %v, want %v", err == nil, row.looksOld)
			}
			if info, err := os.Stat(filepath.Join(w.dir, "out/a")); err != nil || info.ModTime().Year() < 2000 {
				t.Errorf("the file has not got its time back: %v", err)
			}
		})
	}
}

func TestEachRunThatWritesAStampFileIsAChange(t *testing.T) {
	t.Parallel()
	w := newWorkdir(t, "src").withState()
	w.world.Inputs.Dir = w.dir
	install := "- exec: [install: {inputs: src, generates: stamp, command: touch stamp}]\n"
	yaml := install + oneExec(`inputs: stamp, command: "true"`)
	w.expect(w.walk(yaml, engine.Apply), firstRun)
	w.expect(w.walk(yaml, engine.Apply), "stable: inputs are unchanged")
	w.write("src", "newer")
	w.expect(w.walk(install, engine.Apply), "changed: input src changed")
	w.expect(w.walk(yaml, engine.Apply), "changed: input stamp was generated again")
}

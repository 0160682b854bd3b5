package shell

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"
)

var stops = Rule{ChecksPipes: true, Stops: true}

// example is a text with its result: the words of its output, followed by "exit N" if it fails.
type example struct{ text, want string }

// findBash returns a system whose texts run in the bash of this machine, as they do on Debian.
func findBash(t *testing.T) System {
	t.Helper()
	s := FindSystem()
	if s.Bash == "" {
		t.Skip("/bin/bash is missing")
	}
	s.IsDash, s.ReadsEscapes = true, true
	return s
}

// runScript runs a text in dir, with testdata/bin first in PATH, and returns its standard output and exit code.
func runScript(t *testing.T, dir string, words []string, text string) (output string, code int) {
	t.Helper()
	programs, err := filepath.Abs("testdata/bin")
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	cmd := exec.CommandContext(ctx, words[0], slices.Concat(words[1:], []string{"-c", text})...)
	cmd.Dir, cmd.Env, cmd.WaitDelay = dir, []string{"PATH=" + programs + ":" + os.Getenv("PATH"), "LC_ALL=C"}, time.Minute
	out, err := cmd.Output()
	if _, isExit := errors.AsType[*exec.ExitError](err); err != nil && !isExit {
		t.Fatalf("run %q: %v", text, err)
	}
	return string(out), cmd.ProcessState.ExitCode()
}

func expectResults(t *testing.T, system System, rule Rule, examples []example) {
	t.Helper()
	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, "list"), []byte("a\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	for _, e := range examples {
		launch, err := system.Prepare(e.text, rule)
		if conflict := FindConflict(e.text, rule); err != nil || conflict != nil {
			t.Errorf("%q is refused: %v, %+v", e.text, err, conflict)
			continue
		}
		output, code := runScript(t, dir, launch.Words, launch.Text)
		if code != 0 {
			output += fmt.Sprintf(" exit %d", code)
		}
		if got := strings.Join(strings.Fields(output), " "); got != e.want {
			t.Errorf("%q: got %q, want %q; it ran as %q %q", e.text, got, e.want, launch.Words, launch.Text)
		}
	}
}

func TestATextStopsAtItsFirstUntestedFailure(t *testing.T) {
	t.Parallel()
	expectResults(t, findBash(t), stops, []example{
		{"fail; echo on", "exit 7"},
		{"fail || true; [[ -e list ]] && cat <<<on", "on"},
		{"fail; echo $?; fail; echo on", "7 exit 7"},
		{"fail <<E\na\nE\nif [ $? = 7 ]; then echo handled; fi", "handled"},
		{"(cd . && fail); echo $?", "7"},
		{"true && fail; s=$?; echo $s", "7"},
		{"if true; then true; fail; fi; echo $?", "7"},
		{"{ fail; echo late; }; echo $?", "exit 7"},
		{"(fail || exit; echo late); echo $?", "7"},
		{"f() { local a=1; echo stopped; fail; }; f; s=$?; echo restarted; exit $s", "stopped restarted exit 7"},
		{"trap 'echo rollback; exit 1' ERR; fail; echo $?", "rollback exit 1"},
		{"f() { fail; echo late; }; main() { f; }; main; exit $?", "exit 7"},
		{"f() { fail; }; f; echo $?", "7"},
		{"v=$(true; fail); echo $?", "7"},
		{"fail; v=$(true; echo $?); echo on", "exit 7"},
		{"fail; v=$(echo $?); echo $v", "7"},
		{"fail; cat <<E\n$?\nE", "7"},
		{"report() { echo $?; }; fail; report", "7"},
		{"fail; echo $?; set +e", "7"},
		{"set -e; fail; echo $?", "exit 7"},
		{"for n in 1 2; do fail; echo $n; done & wait $!", "exit 7"},
		{"v=$(fail; echo whole); echo $v; v=$(true; fail); echo on", "whole exit 7"},
	})
}

func TestNoCommandRunsAfterAFailedCd(t *testing.T) {
	t.Parallel()
	expectResults(t, findBash(t), stops, []example{
		{"(cd missing; echo inside) || echo handled", "handled"},
		{"{ cd missing; echo inside; } || echo handled", "exit 1"},
		{"f() { cd missing; echo inside; }; if f; then echo yes; else echo no; fi", "no"},
		{"f() { (cd missing; echo inside); echo on; }; f || true", "on"},
		{"v=$(for d in missing; do cd $d; done; pwd); echo on", "exit 1"},
		{"(cd missing; echo inside); echo $?", "1"},
		{"set +e; (cd missing; echo inside) || true", "inside"},
	})
}

func TestAnUndoGoesOnButItsPipesAreChecked(t *testing.T) {
	t.Parallel()
	expectResults(t, findBash(t), Rule{ChecksPipes: true}, []example{
		{"fail; echo on; fail | cat", "on exit 7"},
		{"fail | cat; echo on", "on"},
		{"fail | cat || exit; echo on", "exit 7"},
		{"cd missing && true; yes | head -1", "y"},
	})
}

func TestAGuardHasTheStatusOfItsLastCommand(t *testing.T) {
	t.Parallel()
	expectResults(t, findBash(t), Rule{}, []example{{"fail; fail | cat", ""}, {"[[ a == b ]]", "exit 1"}})
}

func TestPipesAreCheckedWithOtherExitCodes(t *testing.T) {
	t.Parallel()
	expectResults(t, findBash(t), Rule{ChecksPipes: true, Stops: true, Returns: []int{0, 1}}, []example{
		{"fail | cat", "exit 7"},
		{"set -e; fail; echo on", "exit 7"},
	})
}

func TestWithoutBashATextRunsInBusyBox(t *testing.T) {
	t.Parallel()
	busybox, err := exec.LookPath("busybox")
	if err != nil {
		t.Skip("busybox is missing")
	}
	alpine := System{Sh: filepath.Join(t.TempDir(), "sh")}
	if err := os.Symlink(busybox, alpine.Sh); err != nil {
		t.Fatal(err)
	}
	expectResults(t, alpine, stops, []example{
		{"fail; echo on", "exit 7"},
		{"fail | gzip >f; echo on", "exit 7"},
		{"if fail | gzip >f; then echo yes; else echo no; fi", "no"},
		{"seq 300000 | head -1; echo on", "1 exit 141"},
		{"fail; echo $? | cat", "7"},
		{"f() { cd missing; echo inside; }; f || echo handled", "handled"},
		{"if seq 300000 | grep -q 7; then echo yes; fi | cat", "yes"},
		{"time inactive | grep -q inactive; time grep z list | wc -l", "0"},
		{"grep z list | wc -l; fail | grep z | wc -l", "0 0 exit 7"},
		{"(crontab -l; echo job) | crontab -; true | cat", "job"},
		{"set +o pipefail; fail | cat; echo on", "on"},
		{"[[ -e list ]] && echo {a,b}", "{a,b}"},
	})
	expectResults(t, alpine, Rule{ChecksPipes: true}, []example{{"fail; echo on; fail | cat", "on exit 7"}})
	expectResults(t, alpine, Rule{}, []example{{"fail; fail | cat", ""}})
}

func TestPrepareChoosesTheShell(t *testing.T) {
	t.Parallel()
	const bash = "bash --norc -p "
	debian, fedora := System{Sh: "sh", Bash: "bash", IsDash: true, ReadsEscapes: true}, System{Sh: "sh", Bash: "bash"}
	onlyDash := System{Sh: "sh", IsDash: true, ReadsEscapes: true}
	for _, tt := range []struct {
		system     System
		text, want string
	}{
		{debian, "a", bash + "-e"},
		{debian, "#!/bin/bash -eu\na", "/bin/bash -eu"},
		{debian, "#!/bin/sh\na; b | grep -q c", "/bin/sh -e"},
		{debian, "#!/usr/bin/env sh\na | b", "/usr/bin/env " + bash + "+B -O inherit_errexit -O xpg_echo -e"},
		{fedora, "#!/bin/sh -u\nset -o pipefail", bash + "-o posix -u -e"},
		{debian, "#!/bin/sh\na &>log", errShebang.Error()},
		{debian, "#!/bin/sh\necho $'a'", errShebang.Error()},
		{onlyDash, "a; b", "sh -e"},
		{onlyDash, "a | b", errNoPipefail.Error()},
		{onlyDash, "list=(a)", errNoBash.Error()},
		{debian, "UID=1 a | head; b", "sh -e"},
	} {
		launch, err := tt.system.Prepare(tt.text, stops)
		got := strings.Join(launch.Words, " ")
		if err != nil {
			got = err.Error()
		}
		if got != tt.want {
			t.Errorf("%q on %+v: got %q, want %q", tt.text, tt.system, got, tt.want)
		}
	}
}

func TestATextInWhichNoCheckCanBePlacedGetsPipefail(t *testing.T) {
	t.Parallel()
	for name, text := range map[string]string{
		"a syntax error":    "a | b; if then",
		"a carriage return": "a | b\r\nc",
		"too long":          "a | b " + strings.Repeat("x", maxText-10),
		"too deep":          "a | " + strings.Repeat("(", maxDepth+1),
	} {
		launch, err := System{Bash: "bash"}.Prepare(text, stops)
		if err != nil || launch.Text != text || !slices.Contains(launch.Words, "pipefail") {
			t.Errorf("%s: got %q, %.80q, %v", name, launch.Words, launch.Text, err)
		}
	}
}

func TestAnInsertionInsideAWordIsRejected(t *testing.T) {
	t.Parallel()
	const text = "echo abc"
	if got, isPlaced := insert(text, parseText(text), []insertion{{6, " -e "}}); isPlaced || got != text {
		t.Errorf("insert = %q, %v", got, isPlaced)
	}
}

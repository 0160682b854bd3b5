package terminal

import (
	"strings"
	"testing"
)

// probe writes the exit code of a second run to the file "second": 75 while the lock is held.
const probe = `settle task other >/dev/null 2>&1; echo $? >>second`

func TestOnlyAnUnchangedLastNameRunsWithoutTheLock(t *testing.T) {
	d := startDesk(t, pair+`
- other: {command: "true"}
- shell: {command: sh probe, interactive: true, unchanged: true, require: exec#other}
- migrate: {command: sh probe, interactive: true}
- test: {command: sh probe, interactive: true, unchanged: true, inputs: probe}
- inside: {command: sh probe, interactive: true, unchanged: true, require: exec#open}`, "probe", probe)
	d.runs("settle task shell")
	if screen := d.sees("exit=0"); strings.Contains(screen, "1 unchanged") || strings.Contains(screen, "did not run") {
		t.Errorf("the report has the command:\n%s", screen)
	}
	d.has("second", "0\n")
	d.runs("rm second; settle task shell migrate test inside && settle apply --only shell && settle task shell shell")
	d.sees("exit=0")
	d.has("second", strings.Repeat("75\n", 6)+"0\n")
}

func TestExitCodeAfterTheLock(t *testing.T) {
	d := startDesk(t, `
- db: {command: 'sleep 600 >/dev/null 2>&1 & echo $! >db'}
- fails: {command: exit 7, interactive: true, unchanged: true}
- allowed: {command: exit 7, interactive: true, unchanged: true, returns: [7]}
- guarded: {command: exit 7, interactive: true, unchanged: true, onlyif: "false"}
- broken: {command: exit 3}
- server: {command: echo listening; exec sleep 600, interactive: true, unchanged: true, require: exec#db}
- repl: {command: "trap 'exit 0' INT; echo prompt; while :; do sleep 0.02; done", interactive: true, unchanged: true}`)
	d.runs(`for names in fails allowed guarded "broken fails"; do settle task -q $names; echo $? >>codes; done`)
	d.sees("exec#fails: exit 7", "exit=0")
	d.has("codes", "7\n0\n0\n1\n")
	d.runs("settle task server")
	d.sees("\nlistening")
	d.presses("C-c")
	d.sees("exit=130")
	if !d.isRunning("db") {
		t.Error("Ctrl-C has ended the server of a dependency")
	}
	d.runs("settle task repl")
	if screen := d.sees("\nprompt"); strings.Contains(screen, "no resources") || strings.Contains(screen, "nothing changed") {
		t.Errorf("a run without rows has a summary:\n%s", screen)
	}
	d.presses("C-c")
	d.sees("exit=0")
}

func TestOnlyANamedInteractiveCommandGetsStandardOutput(t *testing.T) {
	d := startDesk(t, `
- first: {command: echo dependency, interactive: true}
- login: {command: 'echo "token $WORD"', interactive: true, unchanged: true, require: exec#first, environment: {WORD: "${var.word}"}}`)
	d.runs("settle task login >log")
	d.sees("\ndependency", "has hidden a secret in its redirected output", "exit=1")
	d.has("log", "token ***\n")
}

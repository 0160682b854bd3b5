//go:build unix

package terminal

import (
	"strings"
	"syscall"
	"testing"
)

const askScript = `printf 'Drop %s? ' "$WORD"; read -r answer; echo "$answer" >got`

func TestATaskGetsTheTypedAnswer(t *testing.T) {
	d := startDesk(t, `
- ask: {command: sh ask, environment: {WORD: "${var.word}"}}
- seed: {command: "true", require: exec#ask}
- other: {command: "true"}
- both: {command: [], require: [exec#ask, exec#other]}
- tty: {command: sh ask </dev/tty, environment: {WORD: "${var.word}"}}`, "ask", askScript)
	for _, call := range []string{"ask", "-q seed", "tty", "--parallel 4 seed", "--parallel 1 both", "ask | cat"} {
		d.runs("settle task " + call)
		d.sees("Drop ***?")
		d.types("no " + call)
		d.sees("exit=0")
		d.has("got", "no "+call+"\n")
	}
}

func TestCommandsThatGetNoAnswer(t *testing.T) {
	d := startDesk(t, `
- plain: {command: sh probe}
- declined: {command: sh probe, interactive: false}
- fed: {command: sh probe, stdin: text}
- hidden: {command: sh probe, sensitive: true}
- silent: {command: sh probe, logoutput: false}
- guarded: {command: "false", unless: sh probe}
- other: {command: "true"}
- beside: {command: [], require: [exec#plain, exec#other]}`,
		"probe", `if test -t 0 || (: </dev/tty) 2>/dev/null; then echo terminal; else echo none; fi >got`)
	for _, line := range []string{
		"settle task declined", "settle task fed", "settle task hidden", "settle task silent", "settle task guarded",
		"settle task --parallel 2 beside", "settle task plain & wait $!", "echo | settle task plain",
		"CI=true settle task plain", "settle apply --only plain",
	} {
		d.runs("rm -f got; " + line)
		d.sees("exit=0")
		if got := d.read("got"); got != "none\n" {
			t.Errorf("%s: the command has found %q", line, got)
		}
	}
}

func TestARollbackCanAskForAPassword(t *testing.T) {
	d := startDesk(t, `
- good: {command: "true", undo: sh slow && sh password}
- bad: {command: touch broken, undo: sh password && rm broken}
- declined: {command: "true", undo: sh password, interactive: false}`,
		"password", `cat && printf 'Password: ' >/dev/tty && read -r word </dev/tty && echo "$word" >got`)
	writeFile(t, d.dir+"/slow", `printf 'Not erased. ' >/dev/tty && sleep 1`) // long enough for the status area to appear

	d.runs("settle task good && settle undo --yes")
	d.sees("Not erased. Password:")
	d.types("by hand")
	d.sees("exit=0")
	d.has("got", "by hand\n")

	d.runs("settle task declined && settle undo --yes")
	d.sees("not undone", "exit=1")

	writeFile(t, d.dir+"/settle.yaml", d.read("settle.yaml")+
		"checks: {up: {command: test ! -e broken, covers: exec#bad, patience: 0s}}\n")
	d.runs("settle task bad")
	d.sees("Password:")
	d.types("after a check")
	d.sees("exit=1")
	d.has("got", "after a check\n")
}

func TestRedirectedOutputOfATaskAtATerminal(t *testing.T) {
	d := startDesk(t, `
- dump: {command: 'echo "a $WORD"', environment: {WORD: "${var.word}"}, inputs: settle.yaml}
- purge: {command: echo yes >purged}`)
	for range 2 {
		d.runs("settle task dump purge >got")
		d.sees("settle: exec#dump: it ", "exit=1")
		d.has("purged", "")
	}
}

func TestCtrlCReachesATaskOnceAndEndsItsJobsAndTheCallingLoop(t *testing.T) {
	d := startDesk(t, pair+`
- dev: {command: 'stty -echo; sh job & exec sh server', require: exec#open}`,
		"job", `trap 'echo TERM >job-got; exit' TERM; touch ready; while :; do sleep 0.02; done`,
		"server", `trap 'echo INT >>server-got' INT; until test -e ready; do sleep 0.02; done; echo working
until test -e stop; do sleep 0.02; done`)
	d.runs("bash -c 'for n in 1 2; do settle task --grace 1h dev; echo $n >>rounds; done'")
	d.sees("\nworking")
	d.presses("C-c")
	d.sees("press Ctrl-C again")
	writeFile(t, d.dir+"/stop", "")
	d.sees("exit=130")
	d.has("server-got", "INT\n")
	d.has("job-got", "TERM\n")
	d.has("closed", "yes\n")
	d.has("rounds", "")
	d.runs("stty -a | grep -qw -- -echo")
	d.sees("exit=1")
}

func TestATaskThatSharesTheTerminalCanBeStopped(t *testing.T) {
	d := startDesk(t, `
- slow: {command: 'env -i sleep 600 & echo $! >child; read -r answer', timeout: 2s}
- ask: {command: 'echo $PPID >settle; echo asking; read -r answer; echo "$answer" >got'}
- raw: {command: exit 130, tries: 2, ignore_failure: true}
- allowed: {command: exit 130, returns: [130]}`)
	d.runs("settle task slow")
	d.sees("timed out", "exit=1")
	d.hasEnded("child")

	d.runs("settle task ask")
	d.sees("\nasking")
	if err := syscall.Kill(d.pid("settle"), syscall.SIGINT); err != nil {
		t.Fatal(err)
	}
	d.sees("SIGINT", "exit=130")

	d.runs("settle task ask")
	d.sees("\nasking")
	d.presses("C-z")
	d.sees("Stopped")
	d.runs("fg")
	d.sees("settle task ask")
	d.types("later")
	d.sees("exit=0")
	d.has("got", "later\n")

	d.runs("settle task allowed raw ask")
	if screen := d.sees("exec#raw started", "exit=130"); strings.Contains(screen, "asking") {
		t.Errorf("the call has gone on after exit 130:\n%s", screen)
	}
}

// With redirected output, sudo sets raw mode on settle's own terminal, and still passes the output to settle's pipe.
func TestLinesOfATaskBeginAtTheMarginInRawMode(t *testing.T) {
	d := startDesk(t, `
- raw: {command: 'stty -opost; echo one >&2; echo two >&2; until test -e seen; do sleep 0.02; done; stty opost'}`)
	d.runs("settle task raw >got")
	d.sees("\none\ntwo")
	writeFile(t, d.dir+"/seen", "")
	d.sees("exit=0")
}

package terminal

import (
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"
)

// desk is a terminal with a shell, in a directory with a manifest.
type desk struct {
	*terminals
	dir   string
	lines int // how often runs was called
}

// startDesk writes a manifest with these items under exec, and starts a terminal outside of CI. Each pair of files is a name
// and its content.
func startDesk(t *testing.T, commands string, files ...string) *desk {
	t.Helper()
	t.Parallel()
	dir := t.TempDir()
	const head = "vars: {word: {default: correct-horse, secret: true}}\ndefaults: {exec: {provider: shell}}\nresources:\n- exec:"
	writeFile(t, filepath.Join(dir, "settle.yaml"), head+strings.ReplaceAll(commands, "\n", "\n  ")+"\n")
	for i := 0; i < len(files); i += 2 {
		writeFile(t, filepath.Join(dir, files[i]), files[i+1])
	}
	d := &desk{terminals: startTerminal(t, 200, dir), dir: dir}
	// The trap keeps the shell from dropping the rest of a line after Ctrl-C.
	d.types("unset CI GITHUB_ACTIONS GITLAB_CI; trap : INT")
	return d
}

// runs clears the screen and types a command line, which ends with "exit=CODE" on the screen.
func (d *desk) runs(line string) {
	d.t.Helper()
	d.lines++
	d.types(`printf '\033[H\033[2Jline-%s\n' ` + strconv.Itoa(d.lines))
	d.sees("line-" + strconv.Itoa(d.lines) + "\nREADY>")
	d.do("clear-history")
	d.types(line + "; echo exit=$?")
}

func (d *desk) presses(key string) { d.do("send-keys", key) }

// read returns the content of a file, or "" if it is missing.
func (d *desk) read(name string) string {
	data, _ := os.ReadFile(filepath.Join(d.dir, name))
	return string(data)
}

func (d *desk) has(name, want string) {
	d.t.Helper()
	if got := d.read(name); got != want {
		d.t.Errorf("%s has %q, want %q; the screen is\n%s", name, got, want, d.text())
	}
}

// pid returns the process id in a file.
func (d *desk) pid(name string) int {
	d.t.Helper()
	pid, err := strconv.Atoi(strings.TrimSpace(d.read(name)))
	if err != nil {
		d.t.Fatal(err)
	}
	return pid
}

func (d *desk) isRunning(pidFile string) bool {
	d.t.Helper()
	command, _ := os.ReadFile("/proc/" + strconv.Itoa(d.pid(pidFile)) + "/cmdline") // empty for a zombie
	return len(command) > 0
}

func (d *desk) hasEnded(pidFile string) {
	d.t.Helper()
	if d.isRunning(pidFile) {
		d.t.Errorf("the process of the file %s still runs", pidFile)
	}
}

// The pair of the tests, whose closer writes the file "closed".
const pair = `
- open: {command: "true"}
- close: {command: echo yes >closed, closes: exec#open}`

func TestPasswordPrompt(t *testing.T) {
	d := startDesk(t, `
- login: {command: sh login, interactive: true, unless: "true </dev/tty"}`,
		"login", `stty -echo </dev/tty; printf 'Password: ' >/dev/tty; read -r word </dev/tty; echo "$word" >got; printf unfinished`)
	d.runs("settle plan")
	d.sees("interactive: true", "exit=0")
	d.runs("stty -g >before; settle apply && stty -g >after")
	d.sees("exec#login | on the terminal\nPassword:")
	d.types("sesame")
	if screen := d.sees("unfinished", "1 changed", "exit=0"); strings.Contains(screen, "sesame") {
		t.Errorf("the password is shown:\n%s", screen)
	}
	d.has("got", "sesame\n")
	d.has("after", d.read("before"))
	d.runs("! grep -r unfinished .state")
	d.sees("exit=0")
}

func TestREPLSurvivesCtrlC(t *testing.T) {
	d := startDesk(t, pair+`
- repl: {command: exec sh repl, interactive: true, creates: half, require: exec#open}
- later: {command: touch later, require: exec#close}`,
		"repl", `sleep 600 & echo $! >child; touch half; n=0
trap 'n=$((n+1)); echo "interrupt $n"' INT
echo prompt; until [ -e quit ]; do sleep 0.02; done`)
	d.runs("settle apply")
	d.sees("prompt")
	for n := range 3 {
		d.presses("C-c")
		d.sees("interrupt " + strconv.Itoa(n+1))
	}
	writeFile(t, filepath.Join(d.dir, "quit"), "")
	d.sees("exit=130")
	d.hasEnded("child")
	d.has("closed", "yes\n")
	if _, err := os.Stat(filepath.Join(d.dir, "later")); err == nil {
		t.Error("the run went on after Ctrl-C")
	}
	d.runs("settle apply") // the command exited 0, but its file is not trusted
	d.sees("prompt", "exit=0")
}

func TestExitCodeOfCtrlCInRawMode(t *testing.T) {
	d := startDesk(t, `
- allowed: {command: exit 130, interactive: true, returns: [130]}
- watch: {command: exit 130, interactive: true}`)
	d.runs("settle apply")
	d.sees("1 changed", "1 interrupted", "exit=130")
}

func TestCtrlZAndFg(t *testing.T) {
	d := startDesk(t, `
- ask: {command: 'echo prompt; read -r word; echo "$word" >got', interactive: true}`)
	d.types("settle apply")
	d.sees("\nprompt")
	d.presses("C-z")
	d.sees("Stopped")
	d.types("fg; echo exit=$?")
	d.types("answer")
	d.sees("1 changed", "exit=0")
	d.has("got", "answer\n")
}

// The shell takes the terminal for a group of its own, and ignores TERM. The rest of settle's pipeline has to survive.
func TestTimeoutEndsAShellAndRestoresTheTerminal(t *testing.T) {
	d := startDesk(t, `
- shell: {command: 'stty raw -echo; env -i sleep 600 & echo $! >child; exec sh -i', interactive: true, timeout: 3s, ignore_failure: true}
- next: {command: 'echo prompt; read -r word; echo "$word" >got', interactive: true}`)
	d.runs("stty -g >before; settle apply --grace 100ms -o json | cat >report; stty -g >after")
	d.sees("\nprompt")
	d.types("answer")
	d.sees("exit=0")
	d.has("got", "answer\n")
	d.has("after", d.read("before"))
	if report := d.read("report"); !strings.HasPrefix(report, "{") || !strings.Contains(report, "timed out after 3s") {
		t.Errorf("the report is %s", report)
	}
	if d.read("child") != "" { // a busy machine may not get that far
		d.hasEnded("child")
	}
}

func TestSignalToSettleAloneEndsTheCommand(t *testing.T) {
	for _, sig := range []syscall.Signal{syscall.SIGINT, syscall.SIGTERM} {
		t.Run(sig.String(), func(t *testing.T) {
			d := startDesk(t, pair+`
- ask: {command: 'echo $PPID >settle; stty -echo; echo prompt; read -r word', interactive: true, require: exec#open}`)
			d.runs("stty -g >before; settle apply; echo code=$?; stty -g >after")
			d.sees("\nprompt")
			process, _ := os.FindProcess(d.pid("settle")) // never fails on Unix
			if err := process.Signal(sig); err != nil {
				t.Fatal(err)
			}
			d.sees("code="+strconv.Itoa(128+int(sig)), "exit=0")
			d.has("closed", "yes\n")
			d.has("after", d.read("before"))
		})
	}
}

// The closer prompts only when its grace period of one second is over.
func TestInteractiveCloserWaitsAfterCtrlC(t *testing.T) {
	d := startDesk(t, `
- open: {command: "true"}
- work: {command: echo working; sleep 600, logoutput: true, require: exec#open}
- close: {command: exec sh close, closes: exec#open, interactive: true}`,
		"close", `trap '' INT; sleep 1.5; echo prompt; read -r word; echo "$word" >closed`)
	d.runs("settle apply --grace 0s")
	d.sees("| working")
	d.presses("C-c")
	d.sees("press Ctrl-C again to kill it\nprompt")
	d.types("answer")
	d.sees("exit=130")
	d.has("closed", "answer\n")

	d.runs("rm closed; settle apply")
	d.sees("| working")
	d.presses("C-c")
	d.sees("\nprompt")
	d.presses("C-c")
	d.sees("exit=130")
	d.has("closed", "")
}

// step writes its argument to the file "log" when it starts and when it ends.
const step = `echo "$1" >>log; for i in $(seq 20); do env true; done; echo "$1" >>log`

func TestInteractiveCommandRunsAlone(t *testing.T) {
	d := startDesk(t, `
- before: {command: sh step before}
- alone: {command: sh step alone, interactive: true}
- after: {command: sh step after}`, "step", step)
	d.runs("settle apply --parallel 3")
	d.sees("exit=0")
	d.has("log", "before\nbefore\nalone\nalone\nafter\nafter\n")
}

// An outstanding cleanup runs in the turn of its opener.
func TestOutstandingInteractiveCleanupRunsAlone(t *testing.T) {
	d := startDesk(t, `
- other: {command: sh step other}
- open: {command: "true"}
- work: {command: "true", require: exec#open}
- close: {command: test -e repaired && sh step close, closes: exec#open, interactive: true}`, "step", step)
	d.runs("settle apply; touch repaired; rm log; settle apply --parallel 3")
	d.sees("exit=0")
	d.has("log", "other\nother\nclose\nclose\nclose\nclose\n")
}

func TestUndoGetsTheTerminal(t *testing.T) {
	d := startDesk(t, `
- install: {command: "true", interactive: true, undo: 'echo prompt; read -r word </dev/tty; echo "$word" >got'}`)
	d.runs("settle apply -q && settle undo --yes")
	d.sees("exec#install | on the terminal\nprompt")
	d.types("answer")
	d.sees("exit=0")
	d.has("got", "answer\n")
}

func TestRedirectedOutputIsRedacted(t *testing.T) {
	d := startDesk(t, `
- login: {command: sh login, interactive: true, environment: {WORD: "${var.word}", API_TOKEN: from-the-manifest}}
- later: {command: echo later short-lived-token, logoutput: true}`,
		"login", `echo "out $WORD $API_TOKEN"; echo "err $WORD" >&2; echo ::add-mask::short-lived-token`)
	d.runs("settle apply -q >log")
	d.sees("err correct-horse", "exit=0")
	d.has("log", "out *** ***\n::add-mask::***\n")
	d.runs("settle apply >log 2>&1; echo finished")
	d.sees("\nfinished")
	if log := d.read("log"); !strings.Contains(log, "out *** ***\nerr ***\n") || !strings.Contains(log, "later ***") {
		t.Errorf("the log is\n%s", log)
	}
}

func TestNoTerminalInCI(t *testing.T) {
	d := startDesk(t, `
- ask: {command: 'echo live $WORD; true </dev/tty', interactive: true, environment: {WORD: "${var.word}"}}`)
	d.runs("CI=true settle apply")
	d.sees("live ***", "1 failed", "exit=1")
}

func TestAdviceForACommandThatNeedsTheTerminal(t *testing.T) {
	d := startDesk(t, `
- other: {command: echo broken; exit 1, ignore_failure: true}
- ask: {command: 'true </dev/tty'}`)
	d.runs("settle apply")
	if screen := d.sees("exec#ask failed", "exit=1"); strings.Count(screen, "write interactive: true") != 1 {
		t.Errorf("want the advice once:\n%s", screen)
	}
	d.runs("CI=true settle apply 2>&1 | grep -c interactive")
	d.sees("0\nexit=1")
}

func TestRefusalNamesTheInteractiveLockHolder(t *testing.T) {
	d := startDesk(t, `
- shell: {command: '(SETTLE_RUN_ID= sh second &); until test -e refused; do sleep 0.02; done', interactive: true}`,
		"second", `until settle apply 2>&1 | grep "a migration or deployment must not"; do sleep 0.02; done; touch refused`)
	d.runs("settle apply")
	d.sees("if exec#shell is a server or a test, give it concurrent: true", "exit=0")
}

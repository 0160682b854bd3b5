package terminal

import (
	"os"
	"os/exec"
	"strings"
	"syscall"
	"testing"
	"time"
)

const token = "madeup0123456789abcdefghij"

// showsNoToken fails if the screen has the start or the end of the token.
func (d *desk) showsNoToken(screen string) {
	d.t.Helper()
	if strings.Contains(screen, token[:8]) || strings.Contains(screen, token[len(token)-8:]) {
		d.t.Errorf("the screen has the token:\n%s", screen)
	}
}

// keepsMode runs steps, and fails if the terminal has another mode afterwards.
func (d *desk) keepsMode(steps func()) {
	d.t.Helper()
	d.runs("stty -g >mode")
	d.sees("exit=0")
	steps()
	d.runs("stty -g | cmp - mode")
	d.sees("exit=0")
}

func (d *desk) awaitEnd(pidFile string) {
	d.t.Helper()
	for deadline := time.Now().Add(time.Minute); d.isRunning(pidFile) && time.Now().Before(deadline); {
		time.Sleep(20 * time.Millisecond)
	}
	d.hasEnded(pidFile)
}

// awaitScript waits for the file that its argument names.
const awaitScript = `until test -e "$1"; do sleep 0.02; done`

// sudo with use_pty writes to /dev/tty if its output is a terminal.
func TestATaskHasATerminalThatHidesSecrets(t *testing.T) {
	d := startDesk(t, `
- show: {command: sh show, environment: {WORD: "${var.word}", API_TOKEN: `+token+`, LINES_SECRET: "a1b\nc2d\ne3f\ng4h"}}
- later: {command: "true", require: exec#show}`,
		"show", `test -t 0 && test -t 1 && test -t 2 && echo "size $(stty size)"
echo "declared $WORD" >&2; echo "direct $API_TOKEN" >/dev/tty; echo "lines $LINES_SECRET."`)
	for _, name := range []string{"show", "later"} {
		d.runs("settle task " + name)
		d.sees("\nsize 30 200\ndeclared ***\ndirect ***\nlines ***.\n", "exit=0")
	}
}

func TestRedirectedStreamsOfATaskStayPipes(t *testing.T) {
	d := startDesk(t, `
- dump: {command: 'test -p /dev/stdout && test -p /dev/stderr && printf "a\nb\r\n\0"'}`)
	for _, redirection := range []string{">got", "| cat >got", "2>/dev/null >got"} {
		d.runs("rm -f got; settle task dump " + redirection)
		d.sees("exit=0")
		d.has("got", "a\nb\r\n\x00")
	}
}

// The token is wrapped from the last row of the first page into a row that less draws later.
func TestAPagerGetsKeysAndShowsNoPartOfASecret(t *testing.T) {
	if _, err := exec.LookPath("less"); err != nil {
		t.Skip("needs less")
	}
	d := startDesk(t, `
- log: {command: sh log | less, environment: {API_TOKEN: `+token+`, LESS: "", LESSHISTFILE: "-"}}`,
		"log", `printf '%0188d%s first\n' 0 "$API_TOKEN"; seq 26; printf '%0188d%s second\n' 0 "$API_TOKEN"; seq 100`)
	d.keepsMode(func() {
		d.runs("settle task log")
		d.showsNoToken(d.sees("first", "\n26\n0"))
		d.presses("j")
		d.showsNoToken(d.sees("second"))
		d.presses("q")
		d.sees("exit=0")
	})
}

func TestAFullScreenTaskGetsSingleKeysAndTheNewSize(t *testing.T) {
	d := startDesk(t, `
- top: {command: exec sh top}`,
		"top", `stty raw -echo; printf 'one\ntwo\r\n'; echo "key $(head -c 1)"
trap 'echo "size $(stty size)"; exit' WINCH; echo resize; while :; do sleep 0.02; done`)
	d.keepsMode(func() {
		d.runs("settle task top")
		d.sees("\none\n   two")
		d.presses("x")
		d.sees("key x", "resize")
		d.do("resize-window", "-x", "120", "-y", "40")
		d.sees("size 40 120", "exit=0")
	})
}

// The query ends with c, the first letter of the secret.
func TestATaskGetsTheTerminalsAnswerToAQuery(t *testing.T) {
	d := startDesk(t, `
- query: {command: 'stty raw -echo; printf "\033[c"; head -c 2 >got; stty -raw', environment: {W: "${var.word}"}}`)
	d.runs("settle task query")
	d.sees("exit=0")
	d.has("got", "\x1b[")
}

// c is the first letter of the secret.
func TestATypedLetterAppearsAtOnceAndAPasswordDoesNot(t *testing.T) {
	d := startDesk(t, `
- ask: {command: 'printf "Name? "; read -r a; stty -echo; printf "Word? "; read -r b; echo "$a $b" >got', environment: {W: "${var.word}"}}`)
	d.keepsMode(func() {
		d.runs("settle task ask")
		d.sees("Name?")
		d.presses("c")
		d.sees("Name? c")
		d.presses("Enter")
		d.sees("Word?")
		d.types("unseen")
		if screen := d.sees("exit=0"); strings.Contains(screen, "unseen") {
			t.Errorf("the password is echoed:\n%s", screen)
		}
		d.has("got", "c unseen\n")
	})
}

func TestTypedAheadLinesReachTheNextCommandAndTheShell(t *testing.T) {
	d := startDesk(t, `
- build: {command: echo building; sh await built}
- ask: {command: 'cat >got'}`, "await", awaitScript)
	d.runs("echo waiting; sh await typed; settle task build ask")
	d.sees("\nwaiting")
	d.types("early")
	d.sees("early")
	writeFile(t, d.dir+"/typed", "")
	d.sees("\nbuilding")
	d.types("late")
	d.presses("C-d")
	d.types("echo shell-$((1 + 1))")
	d.sees("echo shell-")
	writeFile(t, d.dir+"/built", "")
	if screen := d.sees("exit=0"); strings.Count(screen, "early") != 1 {
		t.Errorf("want one echo of each line:\n%s", screen)
	}
	d.has("got", "early\nlate\n")
	if setting, _ := os.ReadFile("/proc/sys/dev/tty/legacy_tiocsti"); string(setting) != "0\n" {
		d.sees("shell-2")
	}
}

func TestAREPLInATaskSurvivesCtrlC(t *testing.T) {
	d := startDesk(t, `
- repl: {command: exec sh repl}
- next: {command: echo yes >next}`,
		"repl", `trap 'echo caught' INT; stty -icanon; echo prompt; head -c 1; stty icanon; echo evaluating
until read -r line; do :; done; echo "$line" >got`)
	d.runs("settle task --grace 0s repl next")
	d.sees("\nprompt")
	d.presses("x")
	d.sees("evaluating")
	d.presses("C-c")
	d.sees("caught")
	d.types("alive")
	d.sees("exit=130")
	d.has("got", "alive\n")
	d.has("next", "")
}

func TestCtrlCOvertakesInputThatATaskDoesNotRead(t *testing.T) {
	d := startDesk(t, `
- busy: {command: stty -echo; echo working; exec sleep 600}`, "pasted", strings.Repeat("\n", 20000))
	d.runs("settle task --grace 1h busy")
	d.sees("\nworking")
	d.do("load-buffer", d.dir+"/pasted", ";", "paste-buffer")
	d.presses("C-c")
	d.sees("exit=130")
}

func TestATaskContinuesInTheBackgroundAndReturns(t *testing.T) {
	d := startDesk(t, `
- ask: {command: 'echo working; sh await go; echo continued; stty -echo; read -r a; echo "$a" >got'}`, "await", awaitScript)
	d.keepsMode(func() {
		d.runs("settle task ask")
		d.sees("\nworking")
		d.presses("C-z")
		d.sees("Stopped")
		d.runs("stty -g | cmp - mode && bg && touch go")
		d.sees("exit=0", "continued")
		d.runs("fg")
		d.sees("settle task ask")
		d.types("later")
		d.sees("exit=0")
		d.has("got", "later\n")
	})
}

func TestBackgroundProcessesOutliveATask(t *testing.T) {
	d := startDesk(t, `
- quiet: {command: 'sh job quiet >/dev/null 2>&1 &'}
- reader: {command: 'exec 3<&0; sh job reader <&3 >/dev/null 2>&1 &'}
- writer: {command: 'sh job writer &'}`,
		"await", awaitScript, "job", `sh await go; seq 100000 && touch "$1"`)
	d.runs("settle task quiet reader")
	if screen := d.sees("exit=0"); strings.Contains(screen, "left running") {
		t.Errorf("want no warning:\n%s", screen)
	}
	d.runs("settle task writer quiet")
	d.sees("left running in the background: ", "sh (pid", "exit=0")
	d.runs("touch go; sh await quiet; sh await reader; sh await writer")
	d.sees("exit=0")
}

// sudo remembers a password for a terminal and its session. pinentry opens GPG_TTY.
func TestTheCommandsOfACallHaveOneSession(t *testing.T) {
	d := startDesk(t, `
- one: {command: sh probe >one}
- two: {command: sh probe >two}`,
		"probe", `test "$GPG_TTY" = "$(tty)" && tty && cut -d ' ' -f 6 /proc/$$/stat && grep SigIgn /proc/$$/status`)
	d.runs("GPG_TTY=$(tty) settle task one two")
	d.sees("exit=0")
	d.has("two", d.read("one"))
}

func TestATaskCanCallSettleAtATerminal(t *testing.T) {
	d := startDesk(t, `
- outer: {command: settle task inner, concurrent: true}
- inner: {command: 'test -t 1 && echo asking && read -r a && echo "got $a" && exec sleep 600', concurrent: true}`)
	d.keepsMode(func() {
		d.runs("settle task outer")
		d.sees("\nasking")
		d.types("yes")
		d.sees("\ngot yes")
		d.presses("C-c")
		d.sees("exit=130")
	})
}

func TestAllOutputOfATaskArrivesAndSettlesLinesBeginAtTheMargin(t *testing.T) {
	d := startDesk(t, `
- many: {command: seq 50000}
- stubborn: {command: "trap '' INT; echo working; sh await go"}
- missing: {command: ./await, provider: posix}`, "await", awaitScript)
	d.keepsMode(func() {
		d.runs("settle task many")
		d.sees("\n49999\n50000\nexit=0")
		d.runs("settle task missing")
		d.sees("not executable", "exit=1")
		d.runs("settle task --grace 1h stubborn")
		d.sees("\nworking")
		d.presses("C-c")
		d.sees("press Ctrl-C again")
		writeFile(t, d.dir+"/go", "")
		if screen := d.sees("exit=130"); strings.Contains(screen, "\n        ") {
			t.Errorf("a line begins inside a row:\n%s", screen)
		}
	})
}

func TestTheModeReturnsAfterASignalAndATaskEndsWithItsTerminal(t *testing.T) {
	d := startDesk(t, `
- server: {command: 'stty raw; echo $PPID >leader; echo $$ >server; echo listening; exec sleep 600'}`)
	for _, sig := range []syscall.Signal{syscall.SIGTERM, syscall.SIGKILL} {
		d.keepsMode(func() {
			d.runs("settle task server")
			d.sees("listening")
			if err := syscall.Kill(d.pid("leader"), sig); err != nil {
				t.Fatal(err)
			}
			d.sees("exit=1") // or 143
			d.awaitEnd("server")
		})
	}
	d.runs("settle task server")
	d.sees("listening")
	d.do("kill-server")
	d.awaitEnd("server")
	d.awaitEnd("leader")
}

func TestInteractiveUnderDefaultsSkipsACommandThatHidesItsOutput(t *testing.T) {
	d := startDesk(t, "", "settle.yaml", `
vars: {word: {default: correct-horse, secret: true}}
defaults: {exec: {interactive: true, environment: {WORD: "${var.word}"}}}
tasks:
  direct: echo "direct $WORD"
  declined: {command: echo "declined $WORD", interactive: false}
  fed: {command: cat, stdin: "fed\n"}
  hidden: {command: echo unseen, sensitive: true}
  silent: {command: echo unseen, logoutput: false}
`)
	d.runs("settle task direct declined fed hidden silent")
	if screen := d.sees("direct correct-horse", "declined ***", "\nfed", "exit=0"); strings.Contains(screen, "unseen") {
		t.Errorf("a default has shown hidden output:\n%s", screen)
	}
}

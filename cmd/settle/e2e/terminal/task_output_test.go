package terminal

import (
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// The command waits for a file after each step, so the screen shows what settle has passed on by then.
func TestTaskPassesOutputThrough(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	writeFile(t, filepath.Join(dir, "settle.yaml"), "resources:\n  - exec:\n      - build: {command: sh build.sh}\n")
	writeFile(t, filepath.Join(dir, "build.sh"), `await() { until test -e "$1"; do sleep 0.05; done; }
printf '\033[31mred\033[0m\n'; echo warning >&2; printf 'at 10%%'
await first
sleep 0.5 # long enough for a status area to appear
printf '\rat 90%%'
await second
exit 3
`)
	x := startTerminal(t, 100, dir)
	x.do("pipe-pane", "cat >"+filepath.Join(dir, "bytes"))
	x.types("env -u CI -u GITHUB_ACTIONS -u GITLAB_CI -u NO_COLOR settle task build; echo exit=$?")
	x.sees("exec#build started\nred\nwarning\nat 10%")
	writeFile(t, filepath.Join(dir, "first"), "")
	x.sees("warning\nat 90%")
	writeFile(t, filepath.Join(dir, "second"), "")
	screen := x.sees("at 90%\n! exec#build", "exit=1")
	if strings.Count(screen, "warning") != 1 {
		t.Errorf("the output is repeated:\n%s", screen)
	}
	if colored := x.do("capture-pane", "-p", "-e"); !regexp.MustCompile(`\[31m(.\[49m)?red`).MatchString(colored) {
		t.Errorf("the colour is lost: %q", colored)
	}
	x.types(`echo areas=$(grep -c '\[?7[l]' bytes)`)
	x.sees("areas=0")
}

func TestNoteBeforeAPromptWithoutATerminal(t *testing.T) {
	const note = "note: exec#ask: it calls read or select, but has no terminal"
	d := startDesk(t, `
- ask: {command: 'echo asking; read -r name || true; test -e tried || ! touch tried', tries: 2}
- batch: {command: 'read -r name || true', interactive: false}
- fed: {command: read -r name, stdin: "text\n"}
- loop: {command: 'while read -r line; do :; done'}
- typed: {command: 'true || read -r name', interactive: true}`)
	d.runs("timeout 5m sh -c 'settle task -q ask' & wait $!") // a background job
	screen := d.sees("exit=0")
	if at := strings.Index(screen, note); at < 0 || at > strings.Index(screen, "asking") || strings.Count(screen, note) > 1 {
		t.Errorf("want one note before the output:\n%s", screen)
	}
	d.runs("settle apply -q --only ask")
	d.sees(note, "interactive: true", "or give the answer under stdin", "exit=0")
	d.runs("settle task batch fed typed && settle task loop </dev/null && settle apply --only loop && echo x | settle task ask && CI=true settle task ask && settle plan")
	if screen := d.sees("exit=0"); strings.Contains(screen, "calls read") {
		t.Errorf("want no note:\n%s", screen)
	}
}

func TestRedirectedOutputOfAnInteractiveTask(t *testing.T) {
	d := startDesk(t, `
- text: {command: 'echo "a $WORD"', interactive: true, environment: {WORD: "${var.word}"}, inputs: settle.yaml}
- binary: {command: 'printf "\0%s" "$WORD"', interactive: true, unchanged: true, environment: {WORD: "${var.word}"}}`)
	d.runs("settle task -q text >got")
	d.sees("settle: exec#text: it has run, but settle has hidden a secret", "exit=1")
	d.has("got", "a ***\n")
	d.runs("settle task -q text >got")
	d.sees("settle: exec#text: it is not due", "exit=1")
	d.runs("settle task binary >got")
	d.sees("settle: exec#binary: it has run, but", "exit=1")
	d.runs("settle task --raw binary >got")
	d.sees("exit=0")
	d.has("got", "\x00correct-horse")
}

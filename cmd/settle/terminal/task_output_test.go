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
	writeFile(t, filepath.Join(dir, "settle.yaml"), "edition: 3\nresources:\n  - exec:\n      - build: {command: sh build.sh}\n")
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

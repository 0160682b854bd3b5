package terminal

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/settle-cm/settle/testdata/tier"
)

// The first command fills the screen a little: tmux scrolls what it has to wrap,
// and what has left the screen at the top nobody can erase.
const watched = `
parallel: 2
resources:
  - exec:
      - first: {provider: shell, command: "printf '1\\n2\\n3\\n4\\n5\\n6\\nof the first\\n'", logoutput: true}
      - a command with a long name that needs most of a line: {provider: shell, command: "until [ -e go ]; do sleep 0.02; done; echo in between; until [ -e on ]; do sleep 0.02; done", logoutput: true}
      - another: {provider: shell, command: "until [ -e on ]; do sleep 0.02; done"}
`

// The status area is there while something runs, and fits. It never mixes with other
// output, and leaves nothing behind, also when the terminal becomes narrower.
func TestStatusAreaOnATerminal(t *testing.T) {
	tier.RequireLong(t, "it takes ten seconds")
	t.Parallel()
	for _, columns := range []int{80, 20} {
		t.Run(fmt.Sprint(columns), func(t *testing.T) {
			t.Parallel()
			dir := t.TempDir()
			writeFile(t, filepath.Join(dir, "settle.yaml"), watched)
			x := startTerminal(t, columns, dir)
			x.types("settle apply; echo exit $?")
			status := map[int]string{80: "  exec#a command with a long name that needs most of a line", 20: "  exec#a…a line"}[columns]
			x.sees("exec#first | of the first", "1/3\n"+status, "\n  exec#another")
			x.do("resize-window", "-x", "40")
			x.sees("1/3\n  exec#a")
			x.do("resize-window", "-x", "20")
			x.sees("1/3\n  exec#a…a line", "\n  exec#another")
			writeFile(t, filepath.Join(dir, "go"), "")
			x.sees("in between", "1/3\n  exec#a…a line", "\n  exec#another")
			writeFile(t, filepath.Join(dir, "on"), "")
			last := x.sees("3 changed", "exit 0")
			if strings.Contains(last, "1/3") || strings.Contains(last, "2/3") || strings.Contains(last, "\n  exec#a") {
				t.Errorf("the area is still there:\n%s", last)
			}
			for _, line := range strings.Split(last, "\n") {
				if strings.Contains(line, "in between") && !strings.HasSuffix(strings.TrimSpace(line), "| in between") {
					t.Errorf("mixed: %q", line)
				}
			}
		})
	}
}

// A download that takes long says how far it is, above the status area.
func TestLongDownloadShowsItsProgress(t *testing.T) {
	tier.RequireLong(t, "a download shows its progress only after seconds")
	t.Parallel()
	seen := make(chan struct{})
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		for {
			_, _ = w.Write(make([]byte, 64<<10)) // the client notices
			select {
			case <-seen:
				return
			case <-r.Context().Done():
				return
			case <-time.After(20 * time.Millisecond): // the pace of a slow line
			}
		}
	}))
	defer server.Close()
	dir := t.TempDir()
	manifest := fmt.Sprintf("- archive:\n    - tool: {url: %q, path: tool.zip}\n", server.URL+"/tool.zip")
	writeFile(t, filepath.Join(dir, "settle.yaml"), manifest)
	x := startTerminal(t, 80, dir)
	x.types("settle apply; echo exit $?")
	x.sees("archive#tool | downloaded ", "0/1 archive#tool")
	close(seen)
	if last := x.sees("1 changed", "exit 0"); strings.Contains(last, "0/1") {
		t.Errorf("the status area is still there:\n%s", last)
	}
}

func TestNoStatusAreaWithoutATerminal(t *testing.T) {
	tier.RequireLong(t, "it waits for four slow applies")
	t.Parallel()
	dir := t.TempDir()
	writeFile(t, filepath.Join(dir, "settle.yaml"), "- exec: {name: x, command: sleep 0.7}\n")
	x := startTerminal(t, 80, dir)
	for _, command := range []string{
		"TERM=dumb settle apply 2>&1 | cat -v", "settle apply -q", "settle apply 2>err; cat -v err", "TERM=dumb settle apply",
	} {
		x.types("clear; " + command + "; echo 'exit' $?")
		last := x.sees("exit 0\nREADY>")
		if strings.Contains(last, "0/1") || strings.Contains(last, "^[") {
			t.Errorf("%s: there was a line:\n%s", command, last)
		}
	}
}

// Ctrl-C ends the run and removes the status area.
func TestStatusAreaEndsWithAnInterrupt(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	writeFile(t, filepath.Join(dir, "settle.yaml"), "- exec: {name: x, provider: shell, command: \"trap 'sleep 0.1; exit 1' INT; while :; do sleep 0.01; done\"}\n")
	x := startTerminal(t, 80, dir)
	x.types("trap : INT; settle apply; echo exit $?")
	x.sees("0/1 exec#x")
	x.do("send-keys", "C-c")
	if last := x.sees("interrupted: waiting up to 10s for exec#x to end; press Ctrl-C again to kill it", "exit 130"); strings.Contains(last, "0/1") {
		t.Errorf("the line is still there:\n%s", last)
	}
}

func TestStatusAreaInTheFirstRowStaysOutOfTheHistory(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	writeFile(t, filepath.Join(dir, "settle.yaml"), "- exec: {name: x, command: timeout 120 sh -c 'until test -e go; do sleep 0.02; done'}\n")
	x := startTerminal(t, 80, dir)
	x.types("clear; settle apply; echo exit $?")
	x.sees("0/1 exec#x")
	writeFile(t, filepath.Join(dir, "go"), "")
	x.sees("1 changed", "exit 0")
	if history := x.do("capture-pane", "-p", "-S", "-"); strings.Contains(history, "0/1") {
		t.Errorf("the history has the status area:\n%s", history)
	}
}

package main

import (
	"bytes"
	"encoding/json"
	"io"
	"os"
	"strings"
	"syscall"
	"testing"

	"github.com/settle-cm/settle/cmd/internal/exit"
	"github.com/settle-cm/settle/cmd/internal/report/terminal"
	"github.com/settle-cm/settle/cmd/internal/settletest"
	"github.com/settle-cm/settle/providers/proc"
)

var update = settletest.Update

// TestMain prepares this program to start commands, as main does.
func TestMain(m *testing.M) {
	proc.Main()
	os.Exit(settletest.RunIsolated(m))
}

type crashing struct{}

func (crashing) run(*app) []exit.Ending { panic("no such row") }

// A bug is said to be one, is exit 70, and whoever reads JSON gets a document.
func TestABugIsSaidToBeOne(t *testing.T) {
	var out, log bytes.Buffer
	a := &app{out: terminal.NewStream(&out), err: terminal.NewConsole(&log, terminal.Options{Color: "never"})}
	if code := exit.Code(a.runCommand([]string{"apply", "-o", "json"}, crashing{})...); code != exit.Bug {
		t.Errorf("exit %d", code)
	}
	if !strings.HasPrefix(log.String(), "settle: this is a bug in settle "+version+": no such row: please report it") || strings.Contains(log.String(), "main_test.go") {
		t.Errorf("said: %s", &log)
	}
	t.Setenv("SETTLE_DEBUG", "1")
	log.Reset()
	if a.runCommand(nil, crashing{}); !strings.Contains(log.String(), "main_test.go") {
		t.Errorf("for those who look for it: %s", &log)
	}
	var r struct {
		ExitCode int    `json:"exit_code"`
		Error    string `json:"error"`
	}
	if err := json.Unmarshal(out.Bytes(), &r); err != nil || r.ExitCode != exit.Bug || r.Error == "" {
		t.Errorf("%v: %s", err, &out)
	}
}

// A reader of events gets the first and the last one, also when a signal precedes the command.
func TestEventsEndWithoutACommand(t *testing.T) {
	var out bytes.Buffer
	a := &app{out: terminal.NewStream(&out), err: terminal.NewConsole(io.Discard, terminal.Options{Color: "never"})}
	for range 2 { // the second call finds that events have begun
		a.reportWithoutCommand([]string{"apply", "-o", "jsonl"}, []exit.Ending{{Refused: &exit.Refusal{Code: exit.Failed, Err: &proc.Signalled{Signal: syscall.SIGTERM}}}})
	}
	lines := strings.Split(strings.TrimSpace(out.String()), "\n")
	if len(lines) != 3 || !strings.Contains(lines[0], `"type":"version"`) ||
		!strings.Contains(lines[2], `"type":"run_finished"`) || !strings.Contains(lines[2], `"exit_code":143`) {
		t.Errorf("the events are\n%s", &out)
	}
}

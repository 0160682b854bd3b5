package publish

import (
	"io"
	"testing"

	"github.com/settle-cm/settle/cmd/internal/report/terminal"
	"github.com/settle-cm/settle/cmd/internal/runinfo"
)

func TestAHostIsLabelledWithItsLongestRunningCheck(t *testing.T) {
	console := terminal.NewConsole(io.Discard, terminal.Options{Color: "never"})
	h := NewHosts(Options{Out: terminal.NewStream(io.Discard), Err: console}, []string{"web1"})
	for _, step := range []struct{ event, id, want string }{
		{runinfo.EventResourceStarted, "file#a", "web1 file#a"},
		{runinfo.EventCheckStarted, "check:slow", "web1 check:slow"},
		{runinfo.EventCheckStarted, "check:fast", "web1 check:slow"},
		{runinfo.EventCheckFinished, "check:fast", "web1 check:slow"},
		{runinfo.EventCheckFinished, "check:slow", "web1 file#a"},
	} {
		h.Event(0, runinfo.Event{Type: step.event, ID: step.id})
		if got := h.describeWork(0); got != step.want {
			t.Errorf("after %s of %s: got %q, want %q", step.event, step.id, got, step.want)
		}
	}
}

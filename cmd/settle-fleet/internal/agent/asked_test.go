package agent

import (
	"encoding/json"
	"io"
	"testing"
	"time"

	"github.com/settle-cm/settle/cmd/settle-fleet/internal/config"
	"github.com/settle-cm/settle/cmd/settle-fleet/internal/machine"
	"github.com/settle-cm/settle/cmd/settle-fleet/internal/runner"
	"github.com/settle-cm/settle/cmd/settle-fleet/internal/status"
)

// quiet drops the messages of an agent.
type quiet struct{}

func (quiet) Info(any, ...any)  {}
func (quiet) Warn(any, ...any)  {}
func (quiet) Error(any, ...any) {}

func TestOnlyARunThatAppliedIsNotRepeated(t *testing.T) {
	t.Parallel()
	state, identity, err := machine.Open(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	a := &Agent{
		Config: &config.Config{Machine: "web1"}, State: state, Identity: identity, Log: quiet{}, Now: time.Now,
		Settle: &runner.Settle{Path: "/no/settle", Out: io.Discard, Err: io.Discard},
	}
	for name, c := range map[string]struct {
		last func(*Desk)
		want string
	}{
		"a run":                       {func(d *Desk) { d.Ended(runner.ExitOK) }, status.Recent},
		"a run that failed":           {func(d *Desk) { d.Ended(1) }, status.Accepted},
		"a run while paused":          {func(d *Desk) { d.Ended(runner.ExitLater) }, status.Accepted},
		"a plan":                      {func(d *Desk) { d.Ended(a.Do(t.Context(), status.Request{Op: status.OpPlan})) }, status.Accepted},
		"a run of the release before": {func(d *Desk) { d.Ended(runner.ExitOK); d.Outdate() }, status.Accepted},
		"a round that still goes on":  {func(*Desk) {}, status.Busy},
	} {
		desk := NewDesk(a)
		desk.Began()
		c.last(desk)
		var answer status.Answer
		if err := json.Unmarshal(desk.Answer([]byte(`{"op": "run"}`)), &answer); err != nil || answer.State != c.want {
			t.Errorf("after %s a run is %s, not %s (%v)", name, answer.State, c.want, err)
		}
	}
}

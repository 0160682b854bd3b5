package examine

import (
	"testing"
	"time"

	"github.com/settle-cm/settle/cmd/internal/exit"
	"github.com/settle-cm/settle/cmd/internal/health"
	"github.com/settle-cm/settle/cmd/internal/health/timer"
	"github.com/settle-cm/settle/model"
)

func TestHowATimerIsDoing(t *testing.T) {
	ended := func(code int) model.RunRecord { return model.RunRecord{Started: noon, ExitCode: &code} }
	later := noon.Add(time.Hour)
	for _, c := range []struct {
		rule     string
		found    timer.State
		heard    model.RunRecord
		rejected *model.RefusedRun
		want     health.TimerState
	}{
		{"an apply has followed its last try", timer.State{Tried: noon}, ended(exit.OK), nil, health.TimerOK},
		{"it was not due since the boot", timer.State{}, model.RunRecord{}, nil, health.TimerOK},
		{"it is enabled, but stopped", timer.State{IsStopped: true, HasFailed: true}, ended(exit.OK), nil, health.TimerStopped},
		{"the last run of its service has failed", timer.State{Tried: noon, HasFailed: true}, ended(exit.Failed), nil, health.TimerFailed},
		{"it was due, but no apply has run", timer.State{Tried: later}, ended(exit.OK), nil, health.TimerSilent},
		{"its service is still at work", timer.State{Tried: later, IsRunning: true}, ended(exit.OK), nil, health.TimerOK},
		{"its apply was rejected", timer.State{Tried: noon, HasFailed: true}, ended(exit.Stale), &model.RefusedRun{}, health.TimerFailed},
		{"an apply has followed that rejection", timer.State{Tried: noon, HasFailed: true}, ended(exit.Stale), nil, health.TimerOK},
		{"its service has failed again before it started settle", timer.State{Tried: later, HasFailed: true}, ended(exit.Stale), nil, health.TimerFailed},
	} {
		if got := chooseTimerState(&c.found, &c.heard, c.rejected); got != c.want {
			t.Errorf("%s: got %s, want %s", c.rule, got, c.want)
		}
	}
}

func TestWhichRunTellsOfTheTimer(t *testing.T) {
	overSSH := applied{origin: model.RunOrigin{Operator: "ana@laptop"}}
	for _, c := range []struct {
		rule string
		past events
		want string
	}{
		{"the last run of a timer", events{applied{ago: day, origin: byTimer}, applied{ago: time.Hour, origin: byTimer}, applied{}}, "2"},
		{"also one that was refused", events{applied{ago: day, origin: byTimer}, refused{code: exit.Stale, origin: byTimer}}, "2"},
		{"but no earlier refusal", events{refused{ago: day, code: exit.Stale, origin: byTimer}, applied{origin: byTimer}}, "2"},
		{"if no run names a timer, the last local run", events{applied{ago: day}, applied{ago: time.Hour}, overSSH}, "2"},
		{"never a run over ssh", events{overSSH}, ""},
	} {
		_, p := readRuns(newState(t, c.past...).Store, noon)
		if heard := p.findTimerRun(); numberRun(&heard) != c.want {
			t.Errorf("%s: got run %q, want %q", c.rule, numberRun(&heard), c.want)
		}
	}
}

package examine

import (
	"context"
	"os"
	"slices"
	"strings"

	"github.com/settle-cm/settle/cmd/internal/bounded"
	"github.com/settle-cm/settle/cmd/internal/exit"
	"github.com/settle-cm/settle/cmd/internal/health"
	"github.com/settle-cm/settle/cmd/internal/health/timer"
	"github.com/settle-cm/settle/cmd/internal/project"
	"github.com/settle-cm/settle/manifests"
	"github.com/settle-cm/settle/model"
)

// judgeTimer returns how the timer of the manifest is doing, or nil if none is enabled. rejected is as in health.Status.
func (p *past) judgeTimer(ctx context.Context, identity string, rejected *model.RefusedRun) *health.TimerStatus {
	heard := p.findTimerRun()
	unit := heard.Timer
	found := timer.Ask(ctx, unit)
	if unit == "" {
		unit, found = timer.Packaged, askPackaged(ctx, identity)
	}
	if found == nil {
		unit, found = p.askPulling(ctx)
	}
	if found == nil {
		return nil
	}
	return &health.TimerStatus{Unit: unit, Service: found.Service, State: chooseTimerState(found, &heard, rejected)}
}

// chooseTimerState compares what systemd knows of a timer with the last run that was heard of it.
func chooseTimerState(found *timer.State, heard *model.RunRecord, rejected *model.RefusedRun) health.TimerState {
	isHeard := !heard.Started.Before(found.Tried) // else the last try has not come as far as settle
	// During a rollout, a timer has an older checkout. That is past when an apply has followed.
	isPastRejection := rejected == nil && heard.ExitCode != nil && *heard.ExitCode == exit.Stale
	switch {
	case found.IsStopped:
		return health.TimerStopped
	case isHeard && isPastRejection: // systemd keeps the failure until the next try
	case found.HasFailed:
		return health.TimerFailed
	case !found.IsRunning && !isHeard:
		return health.TimerSilent
	}
	return health.TimerOK
}

// findTimerRun returns the last run of a timer. If no run names a timer,
// it returns the last local run: the timer may start a release that does not record it.
func (p *past) findTimerRun() (heard model.RunRecord) {
	runs := slices.Clone(p.runs)
	for i := range p.refused {
		runs = append(runs, p.refused[i].RunRecord)
	}
	slices.SortStableFunc(runs, func(a, b model.RunRecord) int { return a.Started.Compare(b.Started) })
	for i := range runs {
		if run := &runs[i]; run.Timer != "" || heard.Timer == "" && run.Operator == "" {
			heard = *run
		}
	}
	return heard
}

// askPackaged returns the packaged timer if it may be meant for a manifest that it has never applied, and else nil.
func askPackaged(ctx context.Context, identity string) *timer.State {
	text, err := bounded.ReadFile(timer.PackagedManifest, bounded.Text)
	name := project.RecoverHead(manifests.Source{Bytes: text}).PlainName
	if err == nil && identity != name && identity != timer.PackagedManifest {
		return nil
	}
	found := timer.Ask(ctx, timer.Packaged)
	if os.IsNotExist(err) && found != nil && found.HasStarted { // a drop-in has given it another manifest
		return nil
	}
	return found
}

// pullPrefix begins the name of a timer of the role pull.
const pullPrefix = "job-settle-pull-"

// isPullTimer reports whether an id is that of the timer of the role pull.
func isPullTimer(id string) bool { return strings.HasPrefix(id, "service#"+pullPrefix) }

// askPulling returns the timer of the role pull that the manifest has enabled, or nil. No run names that timer
// until one of its fetches has succeeded.
func (p *past) askPulling(ctx context.Context) (string, *timer.State) {
	for _, created := range p.snap.Memory().Creations {
		unit := strings.TrimPrefix(created.ID, "service#")
		if !isPullTimer(created.ID) {
			continue
		}
		if found := timer.Ask(ctx, unit); found != nil {
			return unit, found
		}
	}
	return "", nil
}

package examine

import (
	"context"
	"os"
	"slices"
	"strings"

	"github.com/settle-cm/settle/cmd/internal/exit"
	"github.com/settle-cm/settle/cmd/internal/health"
	"github.com/settle-cm/settle/cmd/internal/health/timer"
	"github.com/settle-cm/settle/cmd/internal/project"
	"github.com/settle-cm/settle/manifests"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/providers/bounded"
)

// readTimerStatus returns the status of the timer that applies the manifest, or nil if none is enabled. rejected is
// health.Status.Rejected.
func (p *runHistory) readTimerStatus(ctx context.Context, identity string, rejected *model.RefusedRun) *health.TimerStatus {
	heard := p.findTimerRun()
	unit := heard.Timer
	found := timer.ReadState(ctx, unit)
	if unit == "" {
		unit, found = timer.Packaged, readPackagedTimer(ctx, identity)
	}
	if found == nil {
		unit, found = p.findPullTimer(ctx)
	}
	if found == nil {
		return nil
	}
	return &health.TimerStatus{Unit: unit, Service: found.Service, State: chooseTimerState(found, &heard, rejected)}
}

// chooseTimerState compares systemd's view of a timer with heard, the timer's last recorded run.
func chooseTimerState(found *timer.State, heard *model.RunRecord, rejected *model.RefusedRun) health.TimerState {
	isHeard := !heard.Started.Before(found.Tried) // otherwise the last activation never reached settle
	// During a rollout, a timer's run may be rejected for its older checkout. That no longer matters once another apply has
	// followed.
	isPastRejection := rejected == nil && heard.ExitCode != nil && *heard.ExitCode == exit.Stale
	switch {
	case found.IsStopped:
		return health.TimerStopped
	case isHeard && isPastRejection: // systemd shows the failure until the next activation
	case found.HasFailed:
		return health.TimerFailed
	case !found.IsRunning && !isHeard:
		return health.TimerSilent
	}
	return health.TimerOK
}

// findTimerRun returns the last run started by a timer. If there is none, it returns the last local run, because the timer
// may start a settle version that does not record timers.
func (p *runHistory) findTimerRun() (heard model.RunRecord) {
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

// readPackagedTimer returns the state of the packaged settle.timer if it may be meant for this manifest, which it has never
// applied. Otherwise it returns nil.
func readPackagedTimer(ctx context.Context, identity string) *timer.State {
	text, err := bounded.ReadFile(timer.PackagedManifest, bounded.Text)
	name := project.RecoverHead(manifests.Source{Bytes: text}).PlainName
	if err == nil && identity != name && identity != timer.PackagedManifest {
		return nil
	}
	found := timer.ReadState(ctx, timer.Packaged)
	if os.IsNotExist(err) && found != nil && found.HasStarted { // a systemd drop-in points it at another manifest
		return nil
	}
	return found
}

// pullPrefix begins the names of the `pull` role's timers.
const pullPrefix = "job-settle-pull-"

// isPullTimer reports whether resource id is a timer of the `pull` role.
func isPullTimer(id string) bool { return strings.HasPrefix(id, "service#"+pullPrefix) }

// findPullTimer returns the manifest's enabled `pull` timer, or nil. No run records that timer until one of its fetches
// succeeds.
func (p *runHistory) findPullTimer(ctx context.Context) (string, *timer.State) {
	for _, created := range p.snap.Memory().Creations {
		unit := strings.TrimPrefix(created.ID, "service#")
		if !isPullTimer(created.ID) {
			continue
		}
		if found := timer.ReadState(ctx, unit); found != nil {
			return unit, found
		}
	}
	return "", nil
}

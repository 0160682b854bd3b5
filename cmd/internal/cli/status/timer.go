package status

import (
	"context"
	"os"
	"slices"
	"time"

	"github.com/settle-cm/settle/cmd/internal/report/render"
	"github.com/settle-cm/settle/cmd/internal/run/source"
	"github.com/settle-cm/settle/cmd/internal/run/timer"
	"github.com/settle-cm/settle/model"
)

// judgeTimer returns how the timer of the manifest is doing, or nil if none is enabled.
func (p *past) judgeTimer(ctx context.Context, identity string) *render.TimerStatus {
	unit, heard := p.findTimer()
	found := timer.Ask(ctx, unit)
	if unit == "" {
		unit, found = timer.Packaged, askPackaged(ctx, identity)
	}
	if found == nil {
		return nil
	}
	status := &render.TimerStatus{Unit: unit, Service: found.Service, State: render.TimerOK}
	switch {
	case found.IsStopped:
		status.State = render.TimerStopped
	case found.HasFailed:
		status.State = render.TimerFailed
	case !found.IsRunning && heard.Before(found.Tried):
		status.State = render.TimerSilent
	}
	return status
}

// findTimer returns the timer that has last applied the manifest, and when that was. If no run names a timer,
// it returns the time of the last local run: the timer may start a release that does not record it.
func (p *past) findTimer() (unit string, heard time.Time) {
	runs := slices.Clone(p.runs)
	for i := range p.refused {
		runs = append(runs, p.refused[i].RunRecord)
	}
	slices.SortStableFunc(runs, func(a, b model.RunRecord) int { return a.Started.Compare(b.Started) })
	for i := range runs {
		if run := &runs[i]; run.Timer != "" || unit == "" && run.Operator == "" {
			unit, heard = run.Timer, run.Started
		}
	}
	return unit, heard
}

// askPackaged returns the packaged timer if it may be meant for a manifest that it has never applied, and else nil.
func askPackaged(ctx context.Context, identity string) *timer.State {
	text, err := os.ReadFile(timer.PackagedManifest)
	if name, _ := source.ReadPlainName(text); err == nil && identity != name && identity != timer.PackagedManifest {
		return nil
	}
	found := timer.Ask(ctx, timer.Packaged)
	if os.IsNotExist(err) && found != nil && found.HasStarted { // a drop-in has given it another manifest
		return nil
	}
	return found
}

package examine

import (
	"context"
	"os"
	"slices"
	"time"

	"github.com/settle-cm/settle/cmd/internal/exit"
	"github.com/settle-cm/settle/cmd/internal/health"
	"github.com/settle-cm/settle/cmd/internal/run/undo"
	"github.com/settle-cm/settle/cmd/internal/runinfo"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/providers/journal"
)

// rebootFlag is the file by which the packages of Debian and Ubuntu ask for a reboot.
const rebootFlag = "/run/reboot-required"

// StatusOptions say what ReadStatus cannot find in the state.
type StatusOptions struct {
	Now            time.Time
	IsOutOfService bool // the command after of a rollout is owed
	WithRuns       bool // add the history with its reports, for the page
}

// past is what the state has of earlier runs.
type past struct {
	snap    *journal.Snapshot
	runs    []model.RunRecord  // oldest first
	refused []model.RefusedRun // oldest first
	holds   undo.Holds
}

// ReadStatus returns the status of this machine for one manifest, without the name of the host.
func ReadStatus(ctx context.Context, store journal.Store, o StatusOptions) health.Status {
	h, p := readRuns(store, o.Now)
	if p == nil {
		return h
	}
	h.IsOutOfService = o.IsOutOfService
	addDueWork(&h, p.snap.Memory())
	p.addDeviations(&h, store)
	h.Repaired = p.listRepaired(o.Now.Add(-24 * time.Hour))
	h.Timer = p.judgeTimer(ctx, store.Identity, h.Rejected)
	addFaults(ctx, &h, store)
	h.ExitCode = chooseExitCode(&h)
	if o.WithRuns {
		h.Runs = p.listRuns()
	}
	return h
}

// readRuns returns what the state says of the applies. past is nil for a state that cannot be read.
func readRuns(store journal.Store, now time.Time) (health.Status, *past) {
	snap, err := store.Read()
	if err != nil {
		return health.NewUnknown(err.Error()), nil
	}
	if snap.Lost {
		return health.NewUnknown("the journal in " + store.Dir + " is empty or gone"), nil
	}
	h := health.Status{Time: now}
	if h.Pause, err = store.Paused(now); err != nil {
		return health.NewUnknown(err.Error()), nil
	}
	p := &past{snap: snap, runs: snap.Runs(), refused: store.ReadRefused()}
	p.addLastApply(&h)
	p.addLaterRun(&h)
	p.holds = undo.DecodeHolds(store.ReadHold())
	addHolds(&h, p.holds)
	return h, p
}

// addLastApply sets the state by the last apply without a selection.
func (p *past) addLastApply(h *health.Status) {
	h.Last = p.snap.LastWhole()
	h.Rejected = p.findRefusedAfter(h.Last, isRejection)
	if refused := p.findRefusedAfter(h.Last, isFailure); refused != nil {
		h.State, h.Last, h.IsRefused = health.HostFailed, &refused.RunRecord, true
		h.Error, h.Problem = refused.Error, refused.Problem
		return
	}
	h.State = judgeRun(h.Last)
	if report := p.readReport(h.Last); report != nil {
		addReport(h, report)
	}
}

func judgeRun(run *model.RunRecord) health.HostState {
	switch {
	case run == nil:
		return health.HostNew
	case run.ExitCode == nil:
		return health.HostFailed
	case exit.IsSuccess(*run.ExitCode):
		return health.HostOK
	case *run.ExitCode == exit.Later:
		return health.HostDeferred
	}
	return health.HostFailed
}

// isRejection reports whether the caller was at fault: by an older checkout or plan, or by a command line that a person has typed.
func isRejection(r *model.RefusedRun) bool {
	if !r.WaitsSince.IsZero() {
		return true
	}
	return *r.ExitCode == exit.Stale || *r.ExitCode == exit.Usage && r.Timer == ""
}

// isFailure reports whether a refusal says something about the host. Meeting a lock or a pause does not.
func isFailure(r *model.RefusedRun) bool { return *r.ExitCode != exit.Later && !isRejection(r) }

// findRefusedAfter returns the newest whole apply of a kind that was refused after a run, which may be nil.
func (p *past) findRefusedAfter(last *model.RunRecord, isOfKind func(*model.RefusedRun) bool) *model.RefusedRun {
	id := ""
	if last != nil {
		id = last.Run
	}
	for _, r := range slices.Backward(p.refused) {
		if r.Follows == id && r.IsWhole() && isOfKind(&r) {
			return &r
		}
	}
	return nil
}

// readReport returns the stored report of a run, or nil. A converged run has none. The run may be nil.
func (p *past) readReport(run *model.RunRecord) *model.Report {
	if run == nil || run.Converged() {
		return nil
	}
	_, report, _ := p.snap.Report(run.Run) // the journal has the result, and a report adds only details
	return report
}

// addReport adds what only the report of the last apply has.
func addReport(h *health.Status, report *model.Report) {
	h.Error = report.Error
	for i := range report.Resources {
		if r := &report.Resources[i]; r.Status == model.Failed && !r.Ignored {
			h.Failed = append(h.Failed, r.ID)
		}
	}
	for _, check := range report.Checks {
		if check.Status == model.CheckFailed && check.AfterUndo != model.CheckPassed {
			h.Failed = append(h.Failed, check.ID)
		}
	}
}

// addLaterRun adds the newest run, if that is still running or had a selection. The hold tells of an undo.
func (p *past) addLaterRun(h *health.Status) {
	if len(p.runs) == 0 {
		return
	}
	switch newest := &p.runs[len(p.runs)-1]; {
	case newest.Running:
		h.Running = newest
	case newest.IsPartial && newest.Outcome.UndoOf == "":
		h.Partial = newest
	}
}

// addHolds adds what undos have taken back. The host is held if the next whole apply would skip that.
func addHolds(h *health.Status, holds undo.Holds) {
	var all []model.SingleHold
	for _, hold := range holds {
		held := hold.Describe(hold.ListHeld())
		held.Again = 0 // the status does not tell how a hold ends
		if hold.IsOfLockOut {
			held.Worse = []string{model.CheckLogin}
		}
		all = append(all, held)
	}
	h.Held = model.JoinHolds(all)
	if holds.HoldWholeRuns() && !h.IsRefused {
		h.State = health.HostHeld
	}
}

func addDueWork(h *health.Status, memory model.Memory) {
	for _, owed := range memory.Owed {
		h.Owed = append(h.Owed, owed.ID)
	}
	slices.Sort(h.Owed)
	h.Owed = slices.Compact(h.Owed)
	_, err := os.Stat(rebootFlag)
	h.NeedsReboot = err == nil || len(memory.Reboots) > 0
}

// chooseExitCode returns 1 for a host that needs a person, and 75 for one on which an apply has to wait.
func chooseExitCode(h *health.Status) int {
	switch {
	case h.State == health.HostFailed, h.State == health.HostHeld:
		return exit.Failed
	case h.Running != nil:
		return exit.Later
	case h.State == health.HostNew, h.IsOutOfService:
		return exit.Failed
	case h.State == health.HostDeferred, h.Pause != nil:
		return exit.Later
	}
	return exit.OK
}

// maxResources bounds the reports that one host sends for the page. Older runs have only their summary.
const maxResources = 20_000

// listRuns returns the history with its reports, newest run first.
func (p *past) listRuns() (runs []runinfo.PastRun) {
	resources := 0
	for _, record := range slices.Backward(p.runs) {
		run := runinfo.PastRun{RunRecord: record}
		if resources < maxResources {
			run.Report = p.readReport(&record)
		}
		if run.Report != nil {
			resources += len(run.Report.Resources)
		}
		runs = append(runs, run)
	}
	return runinfo.AddRefused(runs, p.refused)
}

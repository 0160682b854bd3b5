package agent

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"strconv"
	"time"

	"github.com/settle-cm/settle/cmd/settle-fleet/internal/machine"
	"github.com/settle-cm/settle/cmd/settle-fleet/internal/release"
	"github.com/settle-cm/settle/cmd/settle-fleet/internal/runner"
	"github.com/settle-cm/settle/cmd/settle-fleet/internal/spool"
	"github.com/settle-cm/settle/cmd/settle-fleet/internal/status"
	"github.com/settle-cm/settle/model"
)

// apply has settle apply, or plan, the release in force and puts the end into
// the status. It returns settle's exit code.
func (a *Agent) apply(ctx context.Context, in *machine.InForce, s *status.Release) int {
	r := in.Release
	isNew := s.Version != r.Version || s.Digest != r.Digest
	if isNew {
		*s = status.Release{State: status.Applying, Refused: s.Refused, News: s.News, N: s.N, Since: a.Now().UTC().Truncate(time.Second)}
	}
	s.Version, s.Digest, s.Signer, s.Stale = r.Version, r.Digest, in.Signer, r.Expired(a.Now())
	m, err := a.manifest(in.Dir)
	if err != nil {
		return a.notStarted(s, err)
	}
	if isNew || a.back {
		a.announce(ctx, r.Name, *s)
	}
	end := a.walk(ctx, r, m, a.Listens && s.Interrupted())
	switch {
	case errors.Is(end.err, errLeftRunning):
		a.Log.Warn(end.err, "release", r.String())
		s.State, s.Why, s.Failure, s.More = status.Applying, end.err.Error(), nil, 0
		return runner.ExitLater
	case end.err != nil && ctx.Err() != nil:
		return runner.ExitLater // the run has not begun
	case end.err != nil:
		return a.notStarted(s, end.err)
	case end.report == nil && ctx.Err() != nil && end.code > 128:
		end.report = &runner.Report{Error: "the agent was stopped during the run"}
	}
	code := end.code
	a.note(s, code, end.report)
	if s.State != status.OK && s.State != status.Planned {
		a.Log.Warn("applied", "release", r.String(), "state", s.State, "exit", code, "why", s.Why)
	} else {
		a.Log.Info("applied", "release", r.String(), "state", s.State, "exit", code)
	}
	return code
}

// walk runs settle. With toTheEnd, the run goes on when the agent has to end.
func (a *Agent) walk(ctx context.Context, r *release.Release, m runner.Manifest, toTheEnd bool) walkEnd {
	walk := func(ctx context.Context) (end walkEnd) {
		end.code, end.report, end.err = a.Settle.Walk(ctx, a.Config.Mode, m, a.reportFile(r.Name), a.flags(r.String())...)
		return end
	}
	if toTheEnd && ctx.Err() == nil {
		return outlive(ctx, walk)
	}
	return walk(ctx)
}

// reportFile returns where settle writes the report of the last run of a release name.
func (a *Agent) reportFile(name string) string {
	return filepath.Join(a.State.Dir, "releases", name, "report.json")
}

// flags returns the flags of settle apply. The label is how a report finds its release
// later: the journal may hold runs of several versions when the network comes back. --adopt is not
// among them: refreshes that another manifest owes would be lost.
func (a *Agent) flags(label string) []string {
	var flags []string
	if a.Config.Mode == "apply" {
		flags = append(flags, "--keep", strconv.Itoa(spool.Keep), "--label", "release="+label)
	}
	if a.again {
		flags = append(flags, "--again")
	}
	if a.Quiet {
		flags = append(flags, "--quiet")
	}
	if a.Quiet && a.Config.Mode == "apply" { // the run of a killed agent may still go on
		flags = append(flags, "--lock-timeout", a.Config.Interval.String())
	}
	return flags
}

// notStarted notes that settle could not be started. That is a failure of this machine,
// such as a missing program, and not of the release.
func (a *Agent) notStarted(s *status.Release, err error) int {
	a.Log.Error(err)
	s.State, s.Why, s.Run = status.Failed, shorten(err.Error()), nil
	return 1
}

// note puts the end of a run into the status.
func (a *Agent) note(s *status.Release, code int, report *runner.Report) {
	s.Failure, s.More, s.Why = nil, 0, ""
	s.State = a.stateOf(code)
	s.Run = &status.Run{Exit: code}
	if report == nil && code > 128 { // in the words of the report that settle shows of such a run
		s.Run.Exit, s.Why = 1, "the run was killed and left no report"
	}
	if report != nil {
		a.settle = report.Version
		s.Run.ID, s.Run.Started, s.Run.Summary = report.Run, report.Started, counted(report.Summary)
		s.Why, s.Run.IsOnlyUnmet = shorten(report.Error), report.IsOnlyUnmet() && a.Config.Mode == "apply"
		if s.State == status.Later && model.HasCause(report.Causes, model.CausePaused) {
			s.State = status.Paused
		}
		all := failures(report)
		s.Failure, s.More = all[:min(len(all), maxListed)], max(len(all)-maxListed, 0)
	}
	if code != runner.ExitOK && s.Why == "" {
		s.Why = fmt.Sprintf("settle exited with %d", code)
	}
	if code != runner.ExitOK && !s.IsOnlyUnmet() {
		if code != runner.ExitLater {
			s.Good = time.Time{}
		}
		return
	}
	if a.Config.Mode != "apply" || report == nil {
		return
	}
	if s.Good.IsZero() {
		s.Good = a.Now().UTC().Truncate(time.Second)
	}
	if s.Applied && report.Summary["changed"] > 0 {
		s.Drift = drift(report)
	}
	s.Applied = true
}

// stateOf turns an exit code of settle into a state. Later and Blocked are apart from
// Failed, because a rollout must not halt when a machine was paused by its owner.
func (a *Agent) stateOf(code int) string {
	switch {
	case code == runner.ExitOK && a.Config.Mode != "apply":
		return status.Planned
	case code == runner.ExitOK:
		return status.OK
	case code == runner.ExitLater:
		return status.Later
	case code == runner.ExitBlocked:
		return status.Blocked
	}
	return status.Failed
}

// counted drops the statuses that no resource has: a status is small.
func counted(summary runner.Summary) map[string]int {
	counts := map[string]int{}
	for key, n := range summary {
		if n > 0 {
			counts[key] = n
		}
	}
	return counts
}

// maxListed bounds how many resources a status lists.
const maxListed = 5

// failures lists what failed, as `id failed: reason`, so that machines can be
// grouped by it.
func failures(report *runner.Report) (all []string) {
	for _, problem := range report.Problems { // such as an encrypted file that no key opens
		all = append(all, shorten(filepath.Base(problem.File)+": "+problem.Message))
	}
	for _, line := range report.ListVerdicts() {
		all = append(all, shorten(line))
	}
	for _, outcome := range report.Resources {
		if (outcome.Status == "failed" || outcome.Status == "interrupted") && !outcome.Ignored {
			all = append(all, shorten(outcome.ID+" "+outcome.Status+": "+outcome.Reason))
		}
	}
	return all
}

// drift lists the resources that a run had to change although the release was the same:
// another program or a person changes them.
func drift(report *runner.Report) *status.Drift {
	d := &status.Drift{Run: report.Run, At: report.Started, Count: report.Summary["changed"]}
	for _, outcome := range report.Resources {
		if outcome.Status == "changed" && len(d.Resources) < maxListed {
			d.Resources = append(d.Resources, outcome.ID)
		}
	}
	return d
}

package rollout

import (
	"cmp"
	"context"
	"errors"
	"time"

	"github.com/settle-cm/settle/cmd/internal/exit"
	"github.com/settle-cm/settle/cmd/internal/mode"
	"github.com/settle-cm/settle/cmd/internal/runinfo"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/client"
	"github.com/settle-cm/settle/model"
)

// outcome returns the result for host n: its report, or the reason why it sent none.
func (r *Run) outcome(ctx context.Context, n int, report *model.Report, err error) runinfo.HostRun {
	if err == nil {
		r.adopt(ctx, report)
		report.Host = r.Hosts[n].Name
		return runinfo.HostRun{Report: *report}
	}
	failure, ok := errors.AsType[*client.Error](err)
	if !ok {
		failure = &client.Error{Stage: client.Unusable, Message: err.Error()}
	}
	if ctx.Err() != nil && (failure.Stage == client.Unreachable || !ok) {
		return r.notStarted(n, context.Cause(ctx))
	}
	o := runinfo.HostRun{Report: r.Blank(), Said: failure.Said}
	o.Host, o.Error, o.ExitCode = r.Hosts[n].Name, failure.Message, exit.Failed
	switch failure.Stage {
	case client.Unreachable:
		o.Connection, o.Error, o.ExitCode = runinfo.Unreachable, "unreachable: "+failure.Message, exit.Later
	case client.Stopped:
		o.ExitCode = exit.Invalid
	case client.Broken:
		o.Connection, o.Error, o.ExitCode = runinfo.Broken, "the connection broke, and a run that has begun goes on without it: "+failure.Message, exit.Later
	}
	o.Error, o.Said = r.Hosts[n].Redact(o.Error), r.Hosts[n].Redact(o.Said)
	return o
}

func (r *Run) notStarted(n int, cause error) runinfo.HostRun {
	o := runinfo.HostRun{Report: r.Blank()}
	o.Host, o.Error, o.ExitCode = r.Hosts[n].Name, "not started: "+cause.Error(), exit.Later
	return o
}

// adopt normalizes a host's report. It maps file paths to the controller's paths, and clamps values that the output formats
// cannot represent.
func (r *Run) adopt(ctx context.Context, report *model.Report) {
	const longest = int64(365 * 24 * time.Hour / time.Millisecond)
	bound := func(ms int64) int64 { return min(max(ms, 0), longest) }
	blank := r.Blank()
	report.Schema, report.Manifest, report.DurationMS = blank.Schema, blank.Manifest, bound(report.DurationMS)
	if mode.Parse(report.Mode) != mode.Plan {
		report.Mode = blank.Mode
	}
	if report.Started = report.Started.UTC(); report.Started.Year() < 1970 || report.Started.Year() > 9000 {
		report.Started = blank.Started
	}
	if ctx.Err() == nil || report.ExitCode <= 128 {
		report.ExitCode = exit.OfHost(report.ExitCode)
	}
	r.locateAll(report.Problems)
	r.locateAll(report.Warnings)
	for i := range report.Checks {
		report.Checks[i].File, report.Checks[i].DurationMS = r.Locate(report.Checks[i].File), bound(report.Checks[i].DurationMS)
	}
	for i := 0; report.Undo != nil && i < len(report.Undo.Resources); i++ {
		r.adoptResource(&report.Undo.Resources[i])
	}
	for i := range report.Resources {
		r.adoptResource(&report.Resources[i])
		report.Resources[i].DurationMS = bound(report.Resources[i].DurationMS)
		report.Resources[i].CheckMS = bound(report.Resources[i].CheckMS)
		report.Times[i] = model.Times{FromMS: bound(report.Times[i].FromMS), ToMS: bound(report.Times[i].ToMS)}
	}
}

func (r *Run) adoptEvent(e runinfo.Event) runinfo.Event {
	if e.Resource != nil {
		r.adoptResource(e.Resource)
	}
	if e.Manifest != "" {
		e.Manifest = r.Locate(e.Manifest)
	}
	return e
}

func (r *Run) adoptResource(o *model.ResourceReport) {
	o.File = r.Locate(o.File)
	r.locateAll(o.Warnings)
	for i := range o.Values {
		o.Values[i].File = r.Locate(o.Values[i].File)
	}
}

func (r *Run) locateAll(problems []model.Problem) {
	for i := range problems {
		problems[i].File = r.Locate(problems[i].File)
	}
}

// Ending combines the outcomes of all hosts into the command's exit status.
func Ending(outcomes []runinfo.HostRun) exit.Ending {
	codes, unreached, topic := make([]int, len(outcomes)), false, ""
	for i := range outcomes {
		codes[i], unreached = outcomes[i].ExitCode, unreached || outcomes[i].Connection != ""
		topic = cmp.Or(topic, findTopic(&outcomes[i]))
	}
	e := exit.OfHosts(codes, unreached)
	e.Refused.Topic = cmp.Or(topic, "ssh")
	return e
}

// findTopic returns the `settle help` topic for a host's failure, or "".
func findTopic(o *runinfo.HostRun) string {
	switch {
	case exit.IsSuccess(o.ExitCode):
		return ""
	case o.Connection != "" || o.ExitCode == exit.Denied:
		return "ssh"
	case o.Error != "" && o.ExitCode == exit.Later && o.State.Dir != "":
		return "daily"
	}
	return exit.TopicOf(&o.Report)
}

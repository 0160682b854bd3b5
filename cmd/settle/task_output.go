package main

import (
	"os"
	"slices"

	"github.com/settle-cm/settle/cmd/internal/exit"
	"github.com/settle-cm/settle/cmd/internal/mode"
	"github.com/settle-cm/settle/cmd/internal/report/joblog"
	"github.com/settle-cm/settle/cmd/internal/report/publish"
	"github.com/settle-cm/settle/cmd/internal/report/terminal"
	"github.com/settle-cm/settle/cmd/internal/run/scope"
	"github.com/settle-cm/settle/cmd/internal/run/task"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/providers/proc"
)

// directTaskOutput reserves standard output for the named commands of settle task, and sends the report to standard error.
// It leaves o as it is for other commands, and for --dry-run.
func (a *app) directTaskOutput(o *publish.Options, call *task.Call) {
	if call == nil || o.Mode == mode.Plan {
		return
	}
	p := &joblog.Passthrough{
		Console: a.err, Stdout: a.out, IsOneFile: isSameFile(os.Stdout, os.Stderr), IsNamed: call.IsNamed,
		IsRaw: call.IsRaw, InCI: o.JobLog.InCI, Quiet: a.Quiet, StripColors: o.StripColors, Secrets: a.environSecrets,
	}
	p.Target, p.HasUndoCommand = classifyStdout(p.InCI), call.HasUndoCommand
	if p.Target == joblog.Redirected {
		call.FindLoss = p.FindLoss
	} else if p.InCI {
		p.Escaper = &joblog.CommandEscaper{}
	}
	a.taskOutput, o.Task, o.IsSummedUp = p, p, call.IsSummedUp
	o.Out, o.Color, o.Columns = a.err.Stream, a.err.Color, a.err.Columns
}

// classifyStdout returns whether standard output is a log or redirected. A runner gives a step two pipes, and a
// pipeline inside the step replaces only the first. With --ci none, inCI is false, but the pipe may still be
// a runner's.
func classifyStdout(inCI bool) joblog.Target {
	stdout, _ := os.Stdout.Stat() // SameFile is false for nil
	null, _ := os.Stat(os.DevNull)
	if terminal.IsTerminal(os.Stdout) || os.SameFile(stdout, null) || isSameFile(os.Stdout, os.Stderr) {
		return joblog.ToPerson
	}
	isJob, hasPipes := inCI || publish.IsCI("auto"), isPipe(os.Stdout) && isPipe(os.Stderr)
	switch {
	case proc.IsStdoutLogPipe():
		return joblog.ToLogPipe
	case task.MayBeNested(): // its two pipes are not the runner's
		return joblog.Redirected
	case isJob && hasPipes && !proc.HasOwnStdout():
		return joblog.ToLogPipe
	}
	return joblog.Redirected
}

// isPipe reports whether f is a pipe, or a socket, which Node.js uses in its place.
func isPipe(f *os.File) bool {
	info, err := f.Stat()
	return err == nil && info.Mode()&(os.ModeNamedPipe|os.ModeSocket) != 0
}

// findLostOutput returns the failure of a task whose redirected output has not arrived whole, or nil. call may be nil.
func (a *app) findLostOutput(call *task.Call) *exit.Refusal {
	switch err := call.OutputErr(); {
	case err == nil:
		return nil
	case a.out.Err() != nil:
		return &exit.Refusal{Code: exit.Unwritten, Err: err}
	default:
		return &exit.Refusal{Code: exit.Failed, Err: err}
	}
}

// isAboutUnselected reports whether w is a warning of the loader about a resource that the task has not selected.
func isAboutUnselected(l *scope.Project, w model.Problem) bool {
	isSame := func(other model.Problem) bool { return other.ID == w.ID && other.Pos == w.Pos }
	if l.Refused != nil || !slices.ContainsFunc(l.Warnings, isSame) {
		return false
	}
	at := slices.IndexFunc(l.Whole.Resources, func(r model.Resource) bool { return r.ID() == w.ID })
	if at < 0 {
		return false
	}
	// The copies that for_each makes share their position, and the warning names only one of them.
	return !slices.ContainsFunc(l.Manifest.Resources, func(r model.Resource) bool { return r.Pos == l.Whole.Resources[at].Pos })
}

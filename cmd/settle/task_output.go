package main

import (
	"os"
	"slices"

	"github.com/settle-cm/settle/cmd/internal/exit"
	"github.com/settle-cm/settle/cmd/internal/mode"
	"github.com/settle-cm/settle/cmd/internal/report/joblog"
	"github.com/settle-cm/settle/cmd/internal/report/publish"
	"github.com/settle-cm/settle/cmd/internal/run/scope"
	"github.com/settle-cm/settle/cmd/internal/run/task"
	"github.com/settle-cm/settle/model"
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
	isData, isFile := false, false
	if info, err := os.Stdout.Stat(); err == nil && !p.IsOneFile {
		isData, isFile = info.Mode()&os.ModeCharDevice == 0, info.Mode().IsRegular()
	}
	if isData {
		isJob := p.InCI || publish.IsCI("auto") // with --ci none, the pipe may still be a runner's
		p.Alterations = &joblog.AlterationReporter{Console: a.err, MayBeLog: isJob && !isFile, IsFile: isFile}
	}
	if p.InCI && !isFile {
		p.Escaper = &joblog.CommandEscaper{}
	}
	a.taskOutput, o.Task, o.IsSummedUp = p, p, call.IsSummedUp
	call.HasDamagedOutput = func() bool { return p.Alterations.Err() != nil }
	o.Out, o.Color, o.Columns = a.err.Stream, a.err.Color, a.err.Columns
}

// findDamagedOutput returns the failure of a task whose binary output settle has altered, or nil. It is the failure of the
// call and not of the command, so that the next call does not repeat a deployment.
func (a *app) findDamagedOutput() *exit.Refusal {
	if a.taskOutput == nil || a.taskOutput.Alterations.Err() == nil {
		return nil
	}
	return &exit.Refusal{Code: exit.Failed, Err: a.taskOutput.Alterations.Err()}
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

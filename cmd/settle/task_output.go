package main

import (
	"os"

	"github.com/settle-cm/settle/cmd/internal/report/joblog"
	"github.com/settle-cm/settle/cmd/internal/report/publish"
	"github.com/settle-cm/settle/cmd/internal/run"
)

// directTaskOutput reserves standard output for the named commands of settle task, and sends the report to standard error.
// It leaves o as it is for other commands, and in CI, where output without a prefix could be read as a workflow command.
func (a *app) directTaskOutput(o *publish.Options, task *run.Task) {
	if task == nil || o.JobLog.InCI {
		return
	}
	o.Task = &joblog.Passthrough{
		Console: a.err, Stdout: a.out, IsOneFile: isSameFile(os.Stdout, os.Stderr), IsNamed: task.IsNamed,
		Quiet: a.Quiet, StripColors: o.StripColors, Secrets: a.environSecrets,
	}
	o.Out, o.Color, o.Columns = a.err.Stream, a.err.Color, a.err.Columns
}

package main

import (
	"github.com/settle-cm/settle/cmd/internal/exit"
	"github.com/settle-cm/settle/cmd/internal/mode"
	"github.com/settle-cm/settle/cmd/internal/report/publish"
	"github.com/settle-cm/settle/cmd/internal/report/render"
	"github.com/settle-cm/settle/cmd/internal/run"
	"github.com/settle-cm/settle/cmd/internal/run/scope"
	"github.com/settle-cm/settle/model"
)

// newPublisher returns the publisher for a command that makes reports. titled
// says that it makes several.
func (a *app) newPublisher(m mode.Mode, f reportFlags, titled bool) *publish.Publisher {
	o := a.publishOptions(m, f)
	o.Titled = titled
	return publish.New(o)
}

func (a *app) publishOptions(m mode.Mode, f reportFlags) publish.Options {
	return publish.Options{
		Out: a.out, Err: a.err, Version: version, Mode: m, Output: f.Output, CI: f.CI, Files: f.Report,
		Quiet: a.Quiet, Verbose: a.Verbose, Color: a.color, Columns: a.columns, EnvironSecrets: a.environSecrets,
	}
}

// published returns the manifest as a publisher needs it.
func published(l *scope.Project) publish.Run {
	return publish.Run{Manifest: l.Manifest, Report: &l.Report, Redact: l.Redactor.RedactPaths, Secrets: l.Secrets}
}

// closeReports writes the report files and all output that needs every report.
// A file that cannot be written changes how each manifest ended. It returns
// whether all files were written.
func (a *app) closeReports(show *publish.Publisher, j *run.Request, all []*scope.Project, endings []exit.Ending) bool {
	var families []render.Family
	if show.Wants("metrics") {
		families = render.HelperFamilies(j.ListHelperCounts(all))
	}
	a.caller.sendHelperCounts(j, all)
	err := show.WriteFiles(families)
	if err != nil {
		a.err.PrintError(err.Error())
		for i := range endings {
			endings[i].AddUnwritten(err)
		}
	}
	show.Close()
	return err == nil
}

// writeReports writes the report of one ending to files, without a publisher. A file
// that cannot be written changes the ending.
func (a *app) writeReports(to []publish.File, e *exit.Ending) {
	if err := publish.WriteFiles(to, []model.Report{*e.Report}, a.environSecrets); err != nil {
		a.err.PrintError(err.Error())
		e.AddUnwritten(err)
	}
}

package main

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/settle-cm/settle/cmd/internal/exit"
	"github.com/settle-cm/settle/cmd/internal/mode"
	"github.com/settle-cm/settle/cmd/internal/project"
	"github.com/settle-cm/settle/cmd/internal/project/argfiles"
	"github.com/settle-cm/settle/cmd/internal/project/state"
	"github.com/settle-cm/settle/cmd/internal/report/publish"
	"github.com/settle-cm/settle/cmd/internal/report/render"
	"github.com/settle-cm/settle/cmd/internal/report/terminal"
	"github.com/settle-cm/settle/cmd/internal/runinfo"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/providers/journal"
)

// Validate knows the formats from their table. kong calls it.
func (c *showCommand) Validate() error {
	if _, ok := render.FindFormat(c.Output); !ok {
		return fmt.Errorf("--output must be one of %s but got %q", strings.Join(render.FormatNames(nil), ", "), c.Output)
	}
	return nil
}

type historyCommand struct {
	manifestArg
	valueFlags
	stateFlags
	Since  string `placeholder:"RUN" help:"List only the runs after this one, or since a time, such as 12h or 2026-01-02. A date or a time, such as '2026-01-02 18:00', is in UTC."`
	Output string `short:"o" enum:"text,json,html" default:"text" placeholder:"FORMAT" help:"Output format: text, json or html."`
	hostFlags
}

// Help is shown by settle history --help.
func (*historyCommand) Help() string {
	return `The newest run comes first. settle keeps the last 50 runs that changed something, failed or were stopped, and the last 50 runs without changes (see settle apply --keep). For one page with the runs of several hosts, use settle status -o html.

Examples:

    settle history
    settle history --since 20260102T030405Z-k3pd7q   runs after this one
    settle history --since 12h                       the runs of the night
    settle history -o html site.yaml > runs.html     trends and the report of each run
    settle history -o json site.yaml | jq -r '.runs[0].run'`
}

func (c *historyCommand) run(a *app) []exit.Ending {
	if endings := a.relay(c.hostFlags, relayed{mode: mode.History, manifest: c.Manifest, values: c.valueFlags, format: c.Output}); endings != nil {
		return endings
	}
	o := a.openState(stateQuery{mode: mode.History, path: c.Manifest, needs: project.NeedsName, format: c.Output, dir: c.StateDir}, c.valueFlags)
	snap, _, _ := a.readState(o)
	if snap == nil {
		return []exit.Ending{o.end}
	}
	runs, refused, err := selectRuns(snap, o.Store.ReadRefused(), c.Since)
	if err != nil {
		return a.refuseState(o, exit.Refuse(exit.Usage, "%s: %w", o.Report.Manifest, err))
	}
	slices.Reverse(runs) // people look for the last one
	a.environSecrets.RedactData(&runs)
	a.environSecrets.RedactData(&refused)
	switch {
	case c.Output == "html":
		past, err := publish.PastRuns(snap, runs)
		if err != nil {
			return a.refuseState(o, state.Refuse(err))
		}
		a.environSecrets.RedactData(&past)
		a.print(render.HistoryPage(cmp.Or(o.Report.Name, o.Report.Manifest), o.Report.Manifest, runinfo.AddRefused(past, refused)))
	case c.Output == "json":
		slices.Reverse(refused)
		a.print(render.Document(struct {
			Runs    []model.RunRecord  `json:"runs"`
			Refused []model.RefusedRun `json:"refused,omitempty"`
		}{append([]model.RunRecord{}, runs...), refused}))
	case a.Verbose:
		a.print(render.VerboseHistory(runs, refused, a.columns))
	default:
		a.print(render.History(runs, a.columns))
	}
	return []exit.Ending{o.end}
}

type showCommand struct {
	Run      string `arg:"" optional:"" default:"last" help:"The run: an id from settle history, or last. Default: last."`
	Manifest string `arg:"" optional:"" help:"The manifest. Default: settle.yaml."`
	valueFlags
	stateFlags
	Output string `short:"o" default:"text" placeholder:"FORMAT" help:"Output format: text, json, jsonl, html, junit, markdown or metrics."`
	hostFlags
}

// Help is shown by settle show --help.
func (*showCommand) Help() string {
	return `Examples:

    settle show                                     the last run of settle.yaml
    settle show site.yaml                           the last run of another manifest
    settle show 20260102T030405Z-k3pd7q site.yaml   an id from settle history
    settle show last -o markdown site.yaml          the same report in another format`
}

func (c *showCommand) run(a *app) []exit.Ending {
	if c.Manifest == "" && slices.Contains(argfiles.Extensions, filepath.Ext(c.Run)) { // the only argument is a manifest
		c.Run, c.Manifest = "last", c.Run
	}
	if endings := a.relay(c.hostFlags, relayed{mode: mode.Show, manifest: c.Manifest, values: c.valueFlags, format: c.Output, words: []string{c.Run}}); endings != nil {
		return endings
	}
	o := a.openState(stateQuery{mode: mode.Show, path: c.Manifest, needs: project.NeedsName, format: c.Output, dir: c.StateDir}, c.valueFlags)
	if o.end.Refused != nil {
		return []exit.Ending{o.end}
	}
	snap, err := o.Store.Read()
	if err != nil {
		return a.refuseState(o, state.Refuse(err))
	}
	past, report, err := snap.Report(c.Run)
	var missing *journal.UnknownRun
	switch {
	case errors.As(err, &missing):
		return a.refuseState(o, exit.Refuse(exit.Usage, "%s: %w", o.Report.Manifest, err))
	case err != nil:
		return a.refuseState(o, state.Refuse(err))
	case report == nil:
		report = publish.ReportFromRecord(&past, &o.Report)
	}
	if c.Output == "text" {
		a.environSecrets.RedactData(&past)
		a.print(render.RunHeader(&past))
		if past.ExitCode == nil {
			return []exit.Ending{o.end}
		}
	}
	format, _ := render.FindFormat(c.Output) // Validate has checked it
	options := render.Options{Verbose: a.Verbose, Color: a.color, Columns: a.columns, ASCII: terminal.IsASCII(os.Getenv)}
	a.print(format.Render([]model.Report{a.environSecrets.RedactReport(*report)}, options))
	return []exit.Ending{o.end}
}

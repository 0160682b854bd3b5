package main

import (
	"github.com/settle-cm/settle/cmd/internal/exit"
	"github.com/settle-cm/settle/cmd/internal/mode"
	"github.com/settle-cm/settle/cmd/internal/project"
	"github.com/settle-cm/settle/cmd/internal/report/publish"
	"github.com/settle-cm/settle/cmd/internal/report/render"
	"github.com/settle-cm/settle/cmd/internal/run"
	"github.com/settle-cm/settle/cmd/internal/run/scope"
)

type listCommand struct {
	manifestArg
	selectFlags
	valueFlags
	Output string `short:"o" enum:"text,json" default:"text" placeholder:"FORMAT" help:"Output format: text or json."`
}

// Help is shown by settle list --help.
func (*listCommand) Help() string {
	return `Examples:

    settle list site.yaml
    settle list --tags web site.yaml     the resources that a selection contains
    settle list -o json site.yaml | jq -r '.resources[].id'`
}

func (c *listCommand) run(a *app) []exit.Ending {
	l := a.loadAlone(c.Manifest, project.LoadOptions{Mode: mode.List}, c.valueFlags)
	run.SelectResources([]*scope.Project{l}, c.selection())
	if l.Refused != nil {
		return []exit.Ending{a.reportRefusal(l, c.Output)}
	}
	rows := make([]publish.Listed, len(l.Manifest.Resources))
	for i := range l.Manifest.Resources {
		r := &l.Manifest.Resources[i]
		// a copy of no tags is [] in JSON, and not null
		rows[i] = publish.Listed{ID: r.ID(), Alias: r.Alias, Description: l.Redactor.Redact(r.Description), Tags: append([]string{}, r.Tags...), File: r.File, Line: r.Line}
		rows[i].Instances, rows[i].OnRequest = r.Origin.Instances, r.OnRequest
	}
	a.environSecrets.RedactData(&rows)
	if c.Output == "json" {
		a.print(render.Document(map[string][]publish.Listed{"resources": rows}))
	} else {
		a.print(publish.ListText(rows))
	}
	return []exit.Ending{{Report: &l.Report}}
}

package main

import (
	"github.com/settle-cm/settle/cmd/internal/exit"
	"github.com/settle-cm/settle/cmd/internal/health"
	"github.com/settle-cm/settle/cmd/internal/mode"
	"github.com/settle-cm/settle/cmd/internal/project"
	"github.com/settle-cm/settle/cmd/internal/project/state"
	"github.com/settle-cm/settle/cmd/internal/report/render"
)

type owedCommand struct {
	manifestArg
	valueFlags
	stateFlags
	Output string `short:"o" enum:"text,json" default:"text" placeholder:"FORMAT" help:"Output format: text or json."`
	hostFlags
}

// Help is shown by settle owed --help.
func (*owedCommand) Help() string {
	return `A subscriber is owed a refresh when a resource that it subscribes to changed, or may have changed, and the subscriber has not run successfully since. The next apply delivers the refresh.

Examples:

    settle owed
    settle owed -o json site.yaml | jq -r '.owed[].id'`
}

func (c *owedCommand) run(a *app) []exit.Ending {
	if endings := a.relay(c.hostFlags, relayed{mode: mode.Owed, manifest: c.Manifest, values: c.valueFlags, format: c.Output}); endings != nil {
		return endings
	}
	o := a.openState(stateQuery{mode: mode.Owed, path: c.Manifest, needs: project.NeedsResourcesOrName, format: c.Output, dir: c.StateDir}, c.valueFlags)
	whole := o.ToleratedError == nil && !o.IsIncomplete
	snap, memory, others := a.readState(o)
	if snap == nil {
		return []exit.Ending{o.end}
	}
	if snap.Active != nil {
		a.err.Info("an apply is running: what is owed may change")
	}
	if snap.Outdated != nil {
		a.err.Warn(health.OutdatedState + ": any subscriber may be owed a refresh; apply with --on-missing-state refresh")
	}
	isKnown := !snap.Lost && snap.Outdated == nil
	if whole {
		state.FollowRenames(o.Manifest, o.Manifest, &memory)
	}
	refreshes, unfinished := render.ListOwed(&memory, o.Manifest, whole)
	if c.Output == "json" {
		document := map[string]any{"owed": refreshes}
		if snap.Outdated != nil {
			document["outdated"] = true
		}
		a.print(render.Document(document))
	} else if len(refreshes)+len(unfinished) > 0 || !others && isKnown {
		a.print(render.Owed(refreshes, unfinished, a.columns))
	} else if isKnown {
		a.say("nothing is owed in " + o.Report.State.Dir)
	}
	return []exit.Ending{o.end}
}

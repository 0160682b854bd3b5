package main

import (
	"cmp"
	"context"
	"os"
	"path/filepath"
	"time"

	"github.com/settle-cm/settle/cmd/internal/cli/examine"
	"github.com/settle-cm/settle/cmd/internal/exit"
	"github.com/settle-cm/settle/cmd/internal/health"
	"github.com/settle-cm/settle/cmd/internal/mode"
	"github.com/settle-cm/settle/cmd/internal/project"
	"github.com/settle-cm/settle/cmd/internal/project/argfiles"
	"github.com/settle-cm/settle/cmd/internal/report/escape"
	"github.com/settle-cm/settle/cmd/internal/report/render"
	"github.com/settle-cm/settle/cmd/internal/run/identity"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/operator"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/server"
)

type statusCommand struct {
	manifestArg
	valueFlags
	stateFlags
	Name   string `placeholder:"NAME" help:"The name of the manifest, on a machine that does not have its file."`
	Output string `short:"o" enum:"text,json,html" default:"text" placeholder:"FORMAT" help:"Output format: text, json or html."`
	hostFlags
}

// Help is shown by settle status --help.
func (*statusCommand) Help() string {
	return `Shows how the last apply without a selection has ended on each host, when, by whom and from which commit, and what needs attention. A later settle task counts if it has run a check, or if its deployment was interrupted. status reads only the state, so it runs no guard, and works while the resources of the manifest are broken. Without hosts it shows this machine.

A task whose checks pass replaces the result of the last apply if there was no such apply, or if that apply has failed only by a rollback, a hold or those checks.

--quiet shows only the hosts that are faulty, have a nonzero exit code, or have a remark about a name, a timer, an outdated state or outdated facts.

A host keeps its previous result if an apply finds it paused or busy, is refused, waits, or fails before it connects. But if a timer's apply exits 69 two hours or more after the last apply, the host is failed. A manifest with a syntax error leaves no record if its name contains an expression, because settle cannot find its state.

Examples:

    settle status
    settle status --limit web
    settle status -o html > site.html   one page, with the runs of each host
    settle status -o json | jq -r '.hosts[] | select(.state != "ok") | .host'

Exits 1 when a host has failed, is held, is out of service or has never been applied, and else 75 when a host is unreachable, paused or busy.`
}

func (c *statusCommand) run(a *app) []exit.Ending {
	path := cmp.Or(c.Manifest, argfiles.DefaultManifest)
	c.Remote.AllowBroken()
	if err := c.Remote.Resolve(path); err != nil {
		return a.printRefusal(&exit.Refusal{Code: exit.Usage, Err: err})
	}
	ask := c.askMachine
	if c.Remote.IsRemote() {
		ask = c.askHosts
	}
	site, end := ask(a, path)
	if len(site.Hosts) == 0 || end.Cause != nil {
		return []exit.Ending{end}
	}
	examine.CompareCommits(context.Background(), site.Hosts, filepath.Dir(path))
	a.environSecrets.RedactData(&site)
	switch c.Output {
	case "json":
		a.print(escape.Invisible(render.Document(site)))
	case "html":
		a.print(render.StatusPage(cmp.Or(c.Name, operator.PeekName(path), path), time.Now(), site.Hosts))
	default:
		a.print(render.StatusText(site.Hosts, render.Options{Quiet: a.Quiet, Color: a.color, Columns: a.columns}))
	}
	return []exit.Ending{site.Ending()}
}

// askHosts collects the status of each host. A host normally needs only the manifest's name. The manifest is loaded and
// uploaded only if that name varies by host, or for HTML output, which must redact the manifest's secrets.
func (c *statusCommand) askHosts(a *app, path string) (site health.SiteStatus, end exit.Ending) {
	name := cmp.Or(c.Name, operator.PeekName(path))
	_, missing := os.Stat(path)
	needsManifest := name == "" || c.Output == "html" && missing == nil
	r := relayed{mode: mode.Status, manifest: path, values: c.valueFlags, format: c.Output, noManifest: !needsManifest}
	end = a.runRelayed(c.hostFlags, r, func(remote *operator.Command) {
		remote.Collect = operator.CollectStatus(&site)
		remote.Payload.Args = append(remote.Payload.Args, "--name="+name)
	})
	return site, end
}

// askMachine reads the status of this machine. If the command is refused, the result has no hosts.
func (c *statusCommand) askMachine(a *app, path string) (health.SiteStatus, exit.Ending) {
	o := c.openState(a, path)
	if o.end.Refused != nil {
		return health.SiteStatus{}, o.end
	}
	return health.SiteStatus{Hosts: []health.Status{c.readStatus(a, o, false)}}, o.end
}

// runOnTarget prints a target host's status as JSON. The controller chooses the format and the exit code.
func (c *statusCommand) runOnTarget(a *app, g *server.Guest) []exit.Ending {
	o := c.openState(a, cmp.Or(c.Manifest, argfiles.DefaultManifest))
	if o.end.Refused != nil {
		return []exit.Ending{o.end}
	}
	h := c.readStatus(a, o, g.IsOutOfService(c.Name))
	if visit := identity.DecodeVisit(o.Store.ReadVisit()); visit.OwnName() != g.Host {
		h.KnownAs = visit.OwnName()
		h.IsMistaken = visit.IsWrongMachine(g.Host, g.NewMachineFinder(c.StateDir, o.Store.Identity))
	}
	a.print(render.Document(h))
	return nil
}

func (c *statusCommand) openState(a *app, path string) *manifestState {
	return a.openState(stateQuery{
		mode: mode.Status, path: path, name: c.Name, needs: project.NeedsPlainName, format: c.Output, dir: c.StateDir, isLocal: c.Remote.Local,
	}, c.valueFlags)
}

func (c *statusCommand) readStatus(a *app, o *manifestState, isOutOfService bool) health.Status {
	h := examine.ReadStatus(context.Background(), o.Store, examine.StatusOptions{
		Now: o.Report.Started, WithRuns: c.Output == "html", IsOutOfService: isOutOfService,
	})
	h.Host = cmp.Or(c.Remote.Self(), o.Report.Host)
	if h.State == health.HostNew { // the user may have forgotten sudo
		for _, message := range o.Store.OtherUsers(os.Getenv, os.Geteuid()) {
			a.err.Warn(message)
		}
	}
	return h
}

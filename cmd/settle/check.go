package main

import (
	"cmp"
	"context"
	"errors"
	"os"

	"github.com/settle-cm/settle/cmd/internal/cli/examine"
	"github.com/settle-cm/settle/cmd/internal/exit"
	"github.com/settle-cm/settle/cmd/internal/health"
	"github.com/settle-cm/settle/cmd/internal/mode"
	"github.com/settle-cm/settle/cmd/internal/project"
	"github.com/settle-cm/settle/cmd/internal/project/argfiles"
	"github.com/settle-cm/settle/cmd/internal/report/escape"
	"github.com/settle-cm/settle/cmd/internal/report/publish"
	"github.com/settle-cm/settle/cmd/internal/report/render"
	"github.com/settle-cm/settle/cmd/internal/run/scope"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/operator"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/server"
	"github.com/settle-cm/settle/model"
)

type checkCommand struct {
	manifestArg
	valueFlags
	stateFlags
	Name      string         `xor:"name" placeholder:"NAME" help:"The name of the manifest, on a machine that does not have its file."`
	Declaring string         `xor:"name" placeholder:"ID" help:"In place of --name: the manifest that has this service, check or alert. Among several, the one that was applied last."`
	Output    string         `short:"o" enum:"text,json" default:"text" placeholder:"FORMAT" help:"Output format: text or json."`
	Report    []publish.File `sep:"none" placeholder:"FORMAT=FILE" help:"Write the faults to a file for Prometheus: metrics=FILE."`
	hostFlags
}

// Help is shown by settle check --help.
func (*checkCommand) Help() string {
	return `Tests the checks, alerts, services and access that the last apply has stored, and inspects the run history. It prints a line for each fault. It takes no lock, and writes only its results into the state. Without hosts it checks this machine. If the state directory is unusable, or another user may write to it, it runs no test and exits 1. To find mistakes in a manifest, use settle validate or settle plan.

Up to 32 tests run at once. The checks of a type without parallel_checks run one after the other, sorted by id. A command that cannot start fails its test. If its directory is gone, it starts in /.

A failing check or alert is no separate fault if it covers a service that is down, an object whose health fails, or a resource that directly requires one of them. It stays separate if it begins to fail over ten minutes later, or if that service or object has also failed in the last apply. A failure or a skip in an apply explains no other fault, because the previous version may still run.

Examples:

    settle check
    settle check -q --limit web         only the faults
    sudo settle check --name shop       on a host, without the project
    settle check --report metrics=/var/lib/prometheus/node-exporter/faults.prom

Exits 1 when a host has a fault, and else 75 when a host is unreachable.`
}

func (c *checkCommand) run(a *app) []exit.Ending {
	path := cmp.Or(c.Manifest, argfiles.DefaultManifest)
	c.Remote.AllowBroken()
	if err := cmp.Or(c.Remote.Resolve(path), c.checkReports(path)); err != nil {
		return a.printRefusal(&exit.Refusal{Code: exit.Usage, Err: err})
	}
	ask := c.askMachine
	if c.Remote.IsRemote() {
		ask = c.askHosts
	}
	site, end := ask(a, path)
	a.environSecrets.RedactData(&site)
	switch {
	case len(site.Hosts) == 0 || end.Cause != nil:
		return []exit.Ending{end}
	case c.Output == "json":
		a.print(escape.Invisible(render.Document(site)))
	default:
		a.print(render.FaultsText(site.Hosts, render.Options{Quiet: a.Quiet, Color: a.color}))
	}
	for _, file := range c.Report {
		name := cmp.Or(c.Name, operator.PeekName(path), site.Hosts[0].Manifest, path)
		if err := publish.ReplaceFile(file.Path, render.FaultMetrics(site.Hosts, name, c.Remote.IsRemote())); err != nil {
			return a.printRefusal(exit.Refuse(exit.Unwritten, "%w", err))
		}
	}
	return []exit.Ending{site.Ending()}
}

// runOnTarget prints a target host's faults as JSON. The controller chooses the format and the exit code.
func (c *checkCommand) runOnTarget(a *app, _ *server.Guest) []exit.Ending {
	site, end := c.askMachine(a, cmp.Or(c.Manifest, argfiles.DefaultManifest))
	if len(site.Hosts) == 0 || end.Cause != nil {
		return []exit.Ending{end}
	}
	a.print(render.Document(site.Hosts[0]))
	return nil
}

func (c *checkCommand) checkReports(path string) error {
	for _, file := range c.Report {
		if file.Format != "metrics" {
			return errors.New("--report: settle check writes only metrics; for JSON, use -o json")
		}
	}
	files := reportFlags{CI: "none", Report: c.Report}
	return cmp.Or(files.checkFiles([]string{path}), files.checkOutsideState(c.StateDir))
}

// askHosts runs `settle check` on each host and collects the faults. The manifest is loaded and uploaded only if its name
// varies by host.
func (c *checkCommand) askHosts(a *app, path string) (site health.SiteFaults, end exit.Ending) {
	name := cmp.Or(c.Name, operator.PeekName(path))
	r := relayed{mode: mode.Check, manifest: path, values: c.valueFlags, format: c.Output, noManifest: name != "" || c.Declaring != ""}
	end = a.runRelayed(c.hostFlags, r, func(remote *operator.Command) {
		remote.Collect = operator.CollectFaults(&site)
		if c.Name == "" && c.Declaring == "" {
			remote.Payload.Args = append(remote.Payload.Args, "--name="+name)
		}
	})
	return site, end
}

// askMachine runs the stored health checks on this machine. If the command is refused, the result has no hosts.
func (c *checkCommand) askMachine(a *app, path string) (health.SiteFaults, exit.Ending) {
	world, name := scope.NewWorld(scope.WorldOptions{StateDir: c.StateDir, EnvironSecrets: a.environSecrets}), c.Name
	if c.Declaring != "" {
		name = examine.FindDeclaring(world.StateDir, c.Declaring)
	}
	if c.Declaring != "" && name == "" {
		report := newReport(mode.Check, path)
		fault := examine.NewNoChecksFault(report.Started, "no manifest in "+world.StateDir+" has "+c.Declaring)
		h := health.Faults{Host: report.Host, Time: report.Started, ExitCode: exit.Failed, Faults: []model.Fault{fault}}
		return health.SiteFaults{Hosts: []health.Faults{h}}, exit.Ending{}
	}
	o := a.openState(stateQuery{mode: mode.Check, path: path, name: name, needs: project.NeedsPlainName, format: c.Output, dir: c.StateDir, isLocal: c.Remote.Local}, c.valueFlags)
	if o.end.Refused != nil {
		return health.SiteFaults{}, o.end
	}
	ctx, stop := a.signals.Watch(context.Background(), 0)
	defer stop()
	world.Run, world.Redact = o.Report.Run, a.environSecrets.Stream // the state stores the output of a failed check
	h := examine.FindFaults(ctx, o.Store, world, o.Report.Started, func(err error) { a.err.Warn("the age of new faults is not saved: " + err.Error()) })
	if ctx.Err() != nil {
		return health.SiteFaults{}, exit.Ending{Cause: context.Cause(ctx)}
	}
	if !o.Store.Exists() { // the user may have forgotten sudo
		for _, message := range o.Store.OtherUsers(os.Getenv, os.Geteuid()) {
			a.err.Warn(message)
		}
	}
	h.Host = cmp.Or(c.Remote.Self(), o.Report.Host)
	return health.SiteFaults{Hosts: []health.Faults{h}}, o.end
}

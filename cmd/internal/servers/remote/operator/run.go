// Package operator is the controller's side of a command with --ssh or --hosts. The controller, or operator, is the machine
// where the user starts settle. The package selects the hosts, validates the manifest locally, runs the command on the
// hosts through package rollout, and prints their reports.
//
// cmd/settle calls it. Start at Command.Run; Targets contains the flags that select hosts.
package operator

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"sync"
	"syscall"
	"time"

	"github.com/settle-cm/settle/cmd/internal/exit"
	"github.com/settle-cm/settle/cmd/internal/mode"
	"github.com/settle-cm/settle/cmd/internal/report/publish"
	"github.com/settle-cm/settle/cmd/internal/report/render"
	"github.com/settle-cm/settle/cmd/internal/runinfo"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/client"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/hosts"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/payload"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/rollout"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/wire"
	"github.com/settle-cm/settle/cmd/internal/signals"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/providers/proc"
)

// Command is a settle command to run on other machines over ssh.
type Command struct {
	Flags      *Flags
	Confirm    bool
	Format     string // output format; "" for plan, apply and undo
	NoManifest bool   // the command covers all manifests on a host
	Shell      string // the shell command of `settle run`
	UndoesLast bool   // the command is an undo without a run id
	Payload    payload.Options
	Refused    *exit.Refusal // error from reading files named on the command line, or nil

	// Receive, if set, is called with the single host's output instead of printing it.
	Receive func(host, out string)
	// Collect, if set, is called with each host's output, for commands that print one combined result.
	Collect Collector

	Gather *Gather // nil except for `settle gather`

	PlanFile string // value of --out or --plan
	Plan     *Plan  // the saved plan to apply, or nil

	In      io.Reader
	CanAsk  bool // the user can be prompted
	Publish publish.Options
	Signals *signals.Handler
	Blank   func() model.Report // returns an empty report

	names   []string // names of the selected hosts
	known   inventory
	finding sync.Mutex // locked by findLogin
	batches rollout.Batches
	hooks   rollout.Hooks
	pace    rollout.Batches // the batches that an apply would use, even in a plan
}

// Run runs the command. ctx is canceled by the first signal.
func (c *Command) Run(ctx context.Context) exit.Ending {
	c.Flags.vault, c.Flags.gathers = c.Payload.Vault, c.Gather != nil && !c.Flags.ListHosts
	if c.Flags.ListHosts {
		return c.listHosts(ctx)
	}
	report := c.Blank()
	selected, load, refused := c.prepare(ctx, &report)
	dialer := &client.Dialer{Command: os.Getenv("SETTLE_SSH"), Alone: len(selected) == 1, Beat: readBeat()}
	if refused == nil && c.Flags.AskSudo && c.Flags.password == nil {
		password, err := c.Publish.Err.AskPassword(ctx, c.In, "password for sudo on the hosts: ")
		c.Flags.password = &password
		if err != nil {
			refused = exit.Refuse(exit.Usage, "--ask-sudo: read the password from standard input: %w", err)
		}
	}
	if refused != nil {
		return c.refuseAll(exit.Ending{Refused: refused, Report: &report})
	}
	dialer.Password = c.Flags.password
	dialer.Programs = client.NewPrograms(c.Publish.Version, os.Getenv(client.DistVariable), filepath.Dir(c.Payload.Path))
	run := &rollout.Run{Hosts: selected, Dialer: dialer, Hooks: c.hooks, Prepare: c.prepareBare, Blank: c.Blank, Locate: func(file string) string { return file }}
	run.Project, run.FindLogin = peekProject(c.Payload.Path), c.findLogin
	run.JobLog, run.ListHostFlags = c.Publish.JobLog, c.listHostFlags
	run.RebootTimeout, _ = c.Flags.rebootTimeout() // validated by Flags.Check
	terminal := func() func() { return run.Show.Hide() }
	if load != nil {
		run.Prepare, run.Locate, load.Terminal = load.Prepare, load.Locate, terminal
	}
	if c.CanAsk {
		dialer.Terminal = terminal
		run.Ask = func(ctx context.Context, question string) (string, error) {
			defer terminal()()
			return c.Publish.Err.Ask(ctx, c.In, question)
		}
	}
	if c.Gather != nil {
		return c.gather(ctx, run, load)
	}
	if c.Shell != "" {
		return c.execute(ctx, run)
	}
	if c.Format != "" {
		return c.relay(ctx, run, load)
	}
	if refused = c.keepLastRollout(ctx, run); refused != nil {
		return c.refuseAll(exit.Ending{Refused: refused, Report: &report, Cause: context.Cause(ctx)})
	}
	c.printManifestWarnings(load)
	return c.drive(ctx, run, load)
}

// printManifestWarnings prints the manifest's warnings before any host starts. With --confirm, the plan shows them.
func (c *Command) printManifestWarnings(load *payload.Payload) {
	if load != nil && !c.Payload.IsLenient && !c.Confirm {
		c.Publish.Printed = map[string]bool{}
		c.Publish.PrintEarly(load.ListCommonWarnings())
	}
}

// findLogin returns the login of any inventory host, selected or not, or nil.
func (c *Command) findLogin(id string) *hosts.Login {
	c.finding.Lock()
	defer c.finding.Unlock()
	at := slices.IndexFunc(c.known.Hosts, func(h hosts.Host) bool { return h.ID == id })
	if at < 0 {
		return nil
	}
	found := []hosts.Host{c.known.Hosts[at]}
	c.known.FindLogins(found)
	c.known.FindSudo(found, c.Flags.Sudo, c.Flags.AskSudo)
	if found[0].Stopped != nil {
		return nil
	}
	return &found[0].Login
}

// prepareBare returns the request for a command that takes no manifest.
func (c *Command) prepareBare(context.Context, *hosts.Host, *client.Session) (*wire.Request, client.Partner, error) {
	return &wire.Request{Args: c.Payload.Args, Words: c.Payload.Words}, client.Partner{}, nil
}

// prepare does all the work that needs no connection. It stores the manifest's validation errors in report.
func (c *Command) prepare(ctx context.Context, report *model.Report) ([]hosts.Host, *payload.Payload, *exit.Refusal) {
	if runtime.GOOS == "windows" {
		return nil, nil, exit.Refuse(exit.Usage, "settle %s does not work on Windows, also not over ssh: use WSL", c.Publish.Mode)
	}
	if c.Flags.AskSudo && !c.CanAsk && slices.Contains(slices.Concat(c.Payload.Private, c.Flags.Hosts), "-") {
		return nil, nil, exit.Refuse(exit.Usage, "--ask-sudo reads the password from standard input, so no file can be -: name the file")
	}
	inv, refused := c.arrangeHosts(ctx)
	c.known = inv
	for i := range inv.selected {
		c.names = append(c.names, inv.selected[i].Name)
		if c.Flags.NextLogin != nil {
			inv.selected[i].Next = *c.Flags.NextLogin
		}
	}
	c.noteVaults(inv.selected)
	if refused == nil && c.Shell != "" {
		_, _ = c.warn(inv.Notes, false) // cannot fail when isStrict is false
	}
	if refused = cmp.Or(c.compareHosts(refused), c.Refused, c.checkRelayed(len(c.names))); refused != nil || c.NoManifest {
		return inv.selected, nil, refused
	}
	c.completePayload(inv)
	load, refused := payload.Open(ctx, c.Payload, inv.Inventory, inv.selected)
	if refused == nil {
		report.Problems, refused = c.check(ctx, load)
	}
	return inv.selected, load, refused
}

// completePayload adds what the flags, the inventory and a saved plan decide to c.Payload.
func (c *Command) completePayload(inv inventory) {
	c.Payload.AllowRelative, c.Payload.Sources, c.Payload.IsLenient = c.Flags.AllowRelative, c.Flags.Hosts, c.Payload.IsLenient || c.Format != ""
	c.Payload.Private = slices.Concat(c.Payload.Private, inv.files, inv.Files)
	for _, file := range c.Publish.Files { // report files contain data about all hosts
		c.Payload.Private = append(c.Payload.Private, file.Path)
	}
	if c.PlanFile != "" {
		c.Payload.Private = append(c.Payload.Private, c.PlanFile)
	}
	if c.Plan != nil && len(c.Plan.Hosts) > 0 && c.Payload.Calls.Selection.SelectsAll() {
		c.Payload.Calls.Selection = c.Plan.Hosts[0].Plan.Selection // all hosts have saved the same selection
	}
}

// check returns the validation errors in the manifest and inventory, and prints the warnings.
func (c *Command) check(ctx context.Context, load *payload.Payload) (model.Problems, *exit.Refusal) {
	problems, refused := load.Check(ctx)
	if len(problems) > 0 {
		_, _ = c.warn(load.WarnOfVaults(), false) // undecrypted vaults may explain missing values
	}
	if refused == nil && !c.Payload.IsLenient {
		problems, refused = c.warn(load.FindDoubles(), true)
		load.StopForVaults()
	}
	if refused == nil && (!c.Payload.IsLenient || c.Publish.Mode == mode.Render) {
		problems, refused = c.warn(slices.Concat(load.WarnOfInventory(), load.WarnOfHelpers(), load.NoteSubmodules(ctx)), c.Payload.Strict)
	}
	return problems, refused
}

// warn prints inventory warnings. If isStrict is set, it returns any that are not notes as errors instead.
func (c *Command) warn(warnings model.Problems, isStrict bool) (model.Problems, *exit.Refusal) {
	problems := slices.DeleteFunc(slices.Clone(warnings), func(w model.Problem) bool { return w.Note })
	if isStrict && len(problems) > 0 {
		return problems, exit.Refuse(exit.Invalid, "%s: %s", cmp.Or(c.Flags.Hosts...), model.CountNoun(len(problems), "problem"))
	}
	for _, w := range warnings {
		if w.IsAlert || !c.Publish.Quiet {
			c.Publish.Err.PrintText(render.WarningText(w, render.Options{Color: c.Publish.Err.Color}))
		}
	}
	return nil, nil
}

// newShow returns a publisher for the hosts' output that also writes the given --report files.
func (c *Command) newShow(files []publish.File) *publish.Hosts {
	o := c.Publish
	o.Files = files
	return publish.NewHosts(o, c.names)
}

// newUnheardShow returns a publisher that shows only progress, for preliminary plans.
func (c *Command) newUnheardShow() *publish.Hosts {
	o := c.Publish
	o.Files, o.Output, o.CI = nil, "text", "none"
	return publish.NewHosts(o, c.names)
}

// refuseAll ends a run before any change. The error is printed once, and repeated for each host in machine-readable output.
// If the hosts are unknown, there is one unnamed entry.
func (c *Command) refuseAll(e exit.Ending) exit.Ending {
	e.Finish()
	e.Refused = e.Refused.See(cmp.Or(exit.TopicOf(e.Report), "ssh"))
	if len(c.names) == 0 {
		c.names = []string{""}
	}
	show := c.newShow(c.Publish.Files)
	publish.PrintProblems(c.Publish.Err, new(c.Publish.EnvironSecrets.RedactReport(*e.Report)), c.Publish.Quiet)
	outcomes := make([]runinfo.HostRun, len(c.names))
	for n, name := range c.names {
		outcomes[n].Report = *e.Report
		outcomes[n].Host = name
		show.Report(n, outcomes[n])
	}
	return c.end(show, outcomes, e)
}

func (c *Command) end(show *publish.Hosts, outcomes []runinfo.HostRun, e exit.Ending) exit.Ending {
	e.Unwritten = errors.Join(e.Unwritten, show.Close(outcomes))
	if e.Unwritten != nil {
		c.Publish.Err.PrintError(e.Unwritten.Error())
		if e.Refused.Code == exit.Pending { // this exit code would imply that nothing failed
			e.Refused = nil
		}
	}
	return e
}

func (c *Command) drive(ctx context.Context, run *rollout.Run, load *payload.Payload) exit.Ending {
	defer c.passSignals(ctx, run)()
	var parts []plannedHost
	if c.PlanFile != "" {
		parts = c.attachPlans(run, load)
	}
	var stale *exit.Refusal
	switch {
	case c.Plan != nil:
		stale = c.applyPlan(ctx, run)
	case c.Confirm:
		c.planAndAsk(ctx, run, c.batches)
	default:
		run.Show = c.newShow(c.Publish.Files)
		run.Start(ctx, c.batches)
		run.Show.PrintText(run.Outcomes)
	}
	run.Close()
	for n := range run.Outcomes {
		if run.Outcomes[n].ExitCode == exit.Denied && !run.Dialer.UsesSudo(run.Hosts[n].Login) {
			c.Publish.Err.PrintError("permission was denied on a host: --sudo runs as root there")
			break
		}
	}
	e := rollout.Ending(run.Outcomes)
	e.Refused, e.Cause = cmp.Or(stale, e.Refused), context.Cause(ctx)
	e.Declined = c.Publish.Err.IsDeclined
	if parts != nil && c.Plan == nil && e.Cause == nil {
		e.Unwritten = c.savePlan(parts, run.Outcomes)
	}
	return c.end(run.Show, run.Outcomes, e)
}

// askAbout returns the question whether to apply the plans of the waiting hosts.
func askAbout(waiting []int, plans []runinfo.HostRun) string {
	count := model.CountNoun(len(waiting), "host")
	if slices.ContainsFunc(waiting, func(n int) bool { return plans[n].Undo == nil || len(plans[n].Resources) > 0 }) {
		return "apply to " + count + "?"
	}
	return "mark the run as undone on " + count + ", so that the next settle undo takes the run before it?"
}

// planAndAsk shows all hosts' plans, prompts once, and applies them. Each host checks its apply against the plan that it
// sent.
func (c *Command) planAndAsk(ctx context.Context, run *rollout.Run, batches rollout.Batches) {
	run.Show = c.newShow(nil)
	run.Start(ctx, rollout.Batches{})
	run.Show.PrintText(run.Outcomes)
	if slices.ContainsFunc(run.Outcomes, func(o runinfo.HostRun) bool { return o.ExitCode == exit.Failed && !o.IsOnlyUnmet() }) {
		c.Publish.Err.PrintText("nothing is applied to a host whose plan has a failure")
	}
	waiting := run.Waiting()
	switch {
	case len(waiting) == 0 || ctx.Err() != nil:
		waiting = nil
	case run.StopsBeforeFirst(batches): // Confirm only reports the hosts as not started
	case !c.Publish.Err.AskToApply(ctx, c.In, askAbout(waiting, run.Outcomes)):
		for _, n := range waiting {
			run.Outcomes[n].ExitCode = exit.Failed
		}
		waiting = nil
	}
	run.Show = c.newShow(c.Publish.Files)
	for n := range run.Outcomes {
		if !slices.Contains(waiting, n) {
			run.Show.Report(n, run.Outcomes[n])
		}
	}
	if len(waiting) > 0 {
		run.Confirm(ctx, batches)
		run.Show.PrintText(run.Outcomes)
	}
}

// lastWait is how long to wait for reports after the second signal, which kills the hosts' commands.
const lastWait = 5 * time.Second

// passSignals forwards the first two signals to the hosts, until stop is called. On SIGHUP it only disconnects, and the
// runs continue on the hosts.
func (c *Command) passSignals(first context.Context, run *rollout.Run) (stop func()) {
	over, stop := context.WithCancel(context.WithoutCancel(first))
	await := func(ctx context.Context) syscall.Signal {
		select {
		case <-ctx.Done():
		case <-over.Done():
		}
		if by, ok := errors.AsType[*proc.Signalled](context.Cause(ctx)); ok {
			return by.Signal
		}
		return 0
	}
	go func() {
		defer run.Abandon()
		by := await(first)
		if by == 0 || by == syscall.SIGHUP {
			return
		}
		second, release := c.Signals.Watch(over, 0)
		defer release()
		if n := run.Signal(by); n > 0 {
			c.Publish.Err.Warn(fmt.Sprintf("interrupted: waiting for %s to end; interrupt again to kill the commands there", model.CountNoun(n, "host")))
		}
		if by = await(second); by != 0 {
			run.Signal(by)
			limited, cancel := context.WithTimeout(over, lastWait)
			defer cancel()
			<-limited.Done()
		}
	}()
	return stop
}

package main

import (
	"errors"

	"github.com/settle-cm/settle/cmd/internal/exit"
	"github.com/settle-cm/settle/cmd/internal/mode"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/operator"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/server"
)

type planCommand struct {
	manifestArgs
	reportFlags
	runFlags
	selectFlags
	valueFlags
	NoGuards   bool   `help:"Start no process at all, not even guards."`
	AskHelpers bool   `help:"Run the helpers of provision resources too, and show what their answers would change. Secrets are hidden. It excludes --out."`
	Out        string `placeholder:"FILE" help:"Save the plan for settle apply --plan."`

	Remote operator.Flags `embed:"" group:"ssh"`
}

// Validate refuses flags that exclude each other. kong calls it.
func (c *planCommand) Validate() error {
	if err := errors.Join(c.manifestArgs.Validate(), c.runFlags.Validate(), c.selectFlags.Validate(), c.Remote.Check(c.Manifests, c.StateDir), c.checkFiles(append(defaultToSettleYAML(c.Manifests), append(c.files(), c.Remote.Hosts...)...), c.Out), c.checkOutsideState(c.StateDir, c.Out)); err != nil {
		return err
	}
	switch {
	case c.Out == "-":
		return errors.New("--out: - is not a file: name one, or print the plan with -o json")
	case c.Out != "" && len(c.Manifests) > 1:
		return errSeveral
	case c.Out != "" && c.NoState:
		return errors.New("--out and --no-state exclude each other: a saved plan rests on the state")
	case c.Out != "" && c.NoGuards:
		return errors.New("--out and --no-guards exclude each other: a plan without guards decides too little")
	case c.Out != "" && c.AskHelpers:
		return errors.New("--out and --ask-helpers exclude each other: what a helper will answer cannot be saved")
	case c.NoGuards && c.AskHelpers:
		return errors.New("--no-guards and --ask-helpers exclude each other: to ask is to start a process")
	}
	return nil
}

// run walks the manifests as apply does. Only the act differs, so a plan and its apply
// decide alike.
func (c *planCommand) run(a *app) []exit.Ending {
	j := c.newJob(a)
	if c.Remote.IsRemote() {
		return a.runRemote(j, &c.Remote, c.Manifests, false)
	}
	return a.walk(j, c.Manifests)
}

func (c *planCommand) runOnTarget(a *app, g *server.Guest) []exit.Ending {
	j := c.newJob(a)
	j.addController(g)
	if g.Saved != nil {
		return a.planForOperator(g, j, c.Manifests)
	}
	return a.walk(j, c.Manifests)
}

func (c *planCommand) newJob(a *app) *job {
	j := a.newJob(mode.Plan, c.reportFlags, c.runFlags, c.selectFlags, c.valueFlags)
	j.SkipGuards, j.AskHelpers, j.Out = c.NoGuards, c.AskHelpers, c.Out
	return j
}

// Help is shown by settle plan --help.
func (*planCommand) Help() string {
	return `Examples:

    settle plan                              settle.yaml in this directory
    settle plan --out plan.json site.yaml    save it for settle apply --plan
    settle plan --detailed-exitcode          exit 2 when there is something to do
    settle plan --ask-helpers                see what a provision would change
    settle plan --ssh web1,web2 --sudo       on two other machines
    settle plan --no-guards site.yaml        start no process at all
    settle plan -v site.yaml                 list unchanged resources too, with the reason
    settle plan --tags web site.yaml         tagged resources and their dependencies
    settle plan --var-file test.yaml         set ${var.…} from a file

Exits 0, or 1 when a guard cannot be evaluated. A plan without changes also exits 1 for a failed check or an unmet difference. With --detailed-exitcode it exits 2 when there is something to do.`
}

package exec

import (
	"cmp"
	"context"
	"slices"

	"github.com/settle-cm/settle/model"
)

// Site is the manifest's directory on a host of a run over ssh. A plan may see it at another path
// than an apply, and other users cannot enter it.
type Site interface {
	// Settled returns the path by which the state knows a directory.
	Settled(dir string) string
	// Lend returns a command that its user can run, and a function to call after it.
	Lend(cmd model.Command, inputs []string) (lent model.Command, done func(), err error)
	// HasRun reports whether a command has run in this apply, before a reboot.
	HasRun(id string) bool
	// WatchReboot is called before a command that reboots, and the function that it returns after the command.
	WatchReboot(id string, edition int) (ended func(ctx context.Context, isComing bool) error)
}

func (c *command) settled(dir string) string {
	if c.w.Site == nil {
		return dir
	}
	return c.w.Site.Settled(dir)
}

// start runs the command or one of its guards.
func (c *command) start(ctx context.Context, cmd model.Command) (model.Exit, error) {
	if c.w.Site != nil {
		lent, done, err := c.w.Site.Lend(cmd, c.inputs.patterns)
		if err != nil {
			return model.Exit{}, err
		}
		defer done()
		cmd = lent
	}
	return c.w.Run(ctx, cmd)
}

// hasRun reports whether the command is done, because the apply goes on after a reboot.
func (c *command) hasRun(ask model.Ask) bool {
	return c.w.Site != nil && (c.reboots || ask.Refresh == model.No) && c.w.Site.HasRun(ask.ID)
}

// startOwn runs the command itself.
func (c *command) startOwn(ctx context.Context, cmd model.Command) (model.Exit, error) {
	if c.w.Site == nil || !c.reboots {
		return c.start(ctx, cmd)
	}
	ended := c.w.Site.WatchReboot(c.inputs.ref.String(), c.base.Edition)
	exit, err := c.start(ctx, cmd)
	isEnded := exit.Began && (exit.Signal != "" || ctx.Err() != nil) // as by the reboot
	isComing := isEnded || c.verdict(exit, err) == nil && !slices.Contains(c.unchanged, exit.Code)
	return exit, cmp.Or(err, ended(ctx, isComing))
}

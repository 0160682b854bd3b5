package exec

import (
	"context"

	"github.com/settle-cm/settle/model"
)

// Site is the manifest's directory on a host of a run over ssh. A plan may see it at another path
// than an apply, and other users cannot enter it.
type Site interface {
	// Settled returns the path by which the state knows a directory.
	Settled(dir string) string
	// Lend returns a command that its user can run, and a function to call after it.
	Lend(cmd model.Command, inputs []string) (lent model.Command, done func(), err error)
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

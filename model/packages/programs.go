package packages

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/settle-cm/settle/model"
)

// QueryLimit is how long a program that changes nothing may take.
const QueryLimit = 2 * time.Minute

// MinGrace is how long an interrupted program may take to finish the package that it works on,
// also when --grace is shorter.
const MinGrace = time.Minute

const replyLimit = 64 << 20 // output of a query, in bytes

// Programs runs the programs of a package manager. Run runs a command to its end. Command
// builds it from its words and extra environment variables. Explain returns the line of a
// program's output that says why it failed.
type Programs struct {
	Run     func(context.Context, model.Command) (model.Exit, error)
	Command func(argv []string, extra ...string) model.Command
	Explain func(output string) string
}

// Query runs a program that changes nothing, and returns its standard output.
func (p Programs) Query(ctx context.Context, argv ...string) (string, error) {
	exit, err := p.Ask(ctx, p.Command(argv))
	switch {
	case err != nil:
		return "", err
	case exit.Code != 0 || exit.Signal != "":
		return "", fmt.Errorf("%s: %s: %s", argv[0], exit, p.Explain(exit.Output))
	}
	return string(exit.Reply), nil
}

// Ask runs a command that changes nothing. Its standard output is the reply of the exit,
// whatever the exit code is.
func (p Programs) Ask(ctx context.Context, c model.Command) (model.Exit, error) {
	c.Reply, c.Timeout = replyLimit, QueryLimit
	exit, err := p.Run(ctx, c)
	if err != nil {
		return exit, fmt.Errorf("%s: %w", c.Argv[0], err)
	}
	return exit, nil
}

// Change runs a command that changes the machine. Cancelled, its program gets INT first,
// alone, and at least a minute: apt-get and dnf then finish the package that they work on.
func (p Programs) Change(ctx context.Context, c model.Command, stage model.Stage) (model.Exit, error) {
	c.Grace, c.InterruptLeader = max(c.Grace, MinGrace), true
	exit, err := stage.Record(p.Run)(ctx, c)
	switch {
	case err != nil:
		return exit, err
	case exit.Signal != "" && exit.Signal != "SIGPIPE":
		return exit, fmt.Errorf("%s was %s", c.Argv[0], exit)
	case exit.Code != 0 || exit.Signal != "": // apt-mark ends by SIGPIPE when the dpkg that it started fails
		return exit, errors.New(p.Explain(exit.Output))
	}
	return exit, nil
}

package main

import (
	"context"
	"io"
	"os"
	"slices"
	"syscall"

	"github.com/settle-cm/settle/cmd/internal/redact"
	"github.com/settle-cm/settle/cmd/internal/report/publish"
	"github.com/settle-cm/settle/cmd/internal/report/terminal"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/providers/proc"
	"github.com/settle-cm/settle/resources/exec"
)

// lender gives settle's terminal to interactive commands.
type lender struct {
	app *app
	// ownsStdout reports whether a command may write to settle's standard output. Otherwise it gets standard error.
	ownsStdout func(id string) bool
}

// newTerminal returns the function that runs interactive commands, or nil if settle has no terminal for them.
func (a *app) newTerminal(f reportFlags) exec.Terminal {
	if !a.hasTerminal(f.CI) {
		return nil
	}
	isText := f.Output == "text" // a program reads the other formats
	return (&lender{app: a, ownsStdout: func(string) bool { return isText }}).run
}

// hasTerminal reports whether a person can answer a command. Some CI systems give a job a terminal that nobody watches. ci is
// the value of --ci.
func (a *app) hasTerminal(ci string) bool {
	_, isLocal := a.caller.(localUser)
	isCI := publish.IsCI(ci) || publish.IsCI("auto")
	return isLocal && !isCI && proc.HasTerminal()
}

// run implements exec.Terminal. If Ctrl-C was pressed, the run stops when the command has ended, even after exit 0, because
// the command may have left its work half done.
func (l *lender) run(ctx context.Context, id string, cmd model.Command, returns []int) (model.Exit, error) {
	a := l.app
	keys := a.signals.LendKeys()
	heading := "on the terminal"
	if keys.FollowsCtrlC() && ctx.Err() == nil { // a closer, which may wait for its answer beyond the grace period
		ctx = context.WithoutCancel(ctx)
		heading += "; press Ctrl-C again to kill it"
	}
	a.out.Flush()
	defer a.err.Lend()()
	if !a.Quiet {
		a.err.PrintText(a.err.LinePrefix(id) + heading)
	}
	a.environSecrets.Add(redact.ListEnvironSecrets(cmd.Env)...)
	cmd.Redact = chainRedactors(cmd.Redact, a.environSecrets.Stream)
	findInterrupt := func(exit model.Exit) *proc.Signalled {
		by := &proc.Signalled{Signal: keys.TakeBack()}
		if by.Signal == 0 && showsCtrlC(exit, returns) {
			by.Signal = syscall.SIGINT
		}
		if by.Signal == 0 {
			return nil
		}
		keys.Interrupt(by)
		return by
	}
	stdout, stderr := l.chooseOutputs(id)
	exit, err := proc.Terminal{Stdout: stdout, Stderr: stderr, FindInterrupt: findInterrupt}.Run(ctx, cmd)
	findInterrupt(model.Exit{}) // Run does not call it if the command has not started, or settle has ended it
	return exit, err
}

// showsCtrlC reports whether a command has ended as after Ctrl-C. If a program has set the terminal to raw mode, the key sends
// no signal, so only the exit status shows it.
func showsCtrlC(exit model.Exit, returns []int) bool {
	const code = 128 + int(syscall.SIGINT)
	return exit.Signal == "SIGINT" || exit.Code == code && !slices.Contains(returns, code)
}

// chooseOutputs returns a file for each stream that is a terminal, and settle's own writer for each redirected stream.
func (l *lender) chooseOutputs(id string) (stdout, stderr io.Writer) {
	stdout, stderr = l.app.out, l.app.err.Stream
	if l.app.err.Terminal {
		stderr = os.Stderr
	}
	switch {
	case !l.ownsStdout(id):
		return stderr, stderr
	case terminal.IsTerminal(os.Stdout):
		return os.Stdout, stderr
	case isSameFile(os.Stdout, os.Stderr): // one pipe keeps the order of the lines
		return stdout, stdout
	}
	return stdout, stderr
}

func isSameFile(a, b *os.File) bool {
	first, _ := a.Stat() // SameFile is false for nil
	second, _ := b.Stat()
	return os.SameFile(first, second)
}

// chainRedactors returns a redactor that applies first, which may be nil, and then second.
func chainRedactors(first, second model.Redactor) model.Redactor {
	if first == nil {
		return second
	}
	return func() func([]byte, bool) []byte {
		inner, outer := first(), second()
		return func(chunk []byte, end bool) []byte { return outer(inner(chunk, end), end) }
	}
}

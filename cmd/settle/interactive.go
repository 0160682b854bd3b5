package main

import (
	"context"
	"io"
	"os"
	"syscall"

	"github.com/settle-cm/settle/cmd/internal/redact"
	"github.com/settle-cm/settle/cmd/internal/report/publish"
	"github.com/settle-cm/settle/cmd/internal/report/terminal"
	"github.com/settle-cm/settle/cmd/internal/run"
	"github.com/settle-cm/settle/cmd/internal/signals"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/providers/proc"
	"github.com/settle-cm/settle/resources/exec"
)

// lender gives settle's terminal to interactive commands.
type lender struct {
	app     *app
	request *run.Request
	stdout  *terminal.Stream // nil if a program reads a report there
}

// newTerminal returns the function that runs interactive commands, or nil if settle has no terminal for them.
func (a *app) newTerminal(j *run.Request, f reportFlags) exec.Terminal {
	if !a.hasTerminal(f.CI) {
		return nil
	}
	l := &lender{app: a, request: j}
	if f.Output == "text" {
		l.stdout = a.out
	}
	return l.run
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
	defer func() { _ = takeKeysBack(keys, false) }() // also if the command does not start, or settle ends it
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
	var key *proc.Signalled
	t := proc.Terminal{FindInterrupt: func(exit model.Exit) *proc.Signalled {
		key = takeKeysBack(keys, proc.ShowsCtrlC(exit, returns))
		return key
	}}
	t.Stdout, t.Stderr = l.chooseOutputs(id)
	if p := a.taskOutput; p != nil && t.Stdout == io.Writer(p.Stdout) {
		var finish func()
		t.Stdout, finish = p.ConnectInteractive(id, &cmd)
		defer finish()
	}
	exit, err := t.Run(ctx, cmd)
	if key != nil && l.request.Task.RunsServer(id) {
		return exit, nil // it changes nothing, so its exit status decides
	}
	return exit, err
}

// takeKeysBack makes settle handle Ctrl-C and Ctrl-\ again. If either was pressed, or assumesCtrlC is set, it interrupts the
// run and returns the signal. It may be called again.
func takeKeysBack(keys *signals.Keys, assumesCtrlC bool) *proc.Signalled {
	by := &proc.Signalled{Signal: keys.TakeBack()}
	if by.Signal == 0 && assumesCtrlC {
		by.Signal = syscall.SIGINT
	}
	if by.Signal == 0 {
		return nil
	}
	keys.Interrupt(by)
	return by
}

// chooseOutputs returns a file for each stream that is a terminal, and settle's own writer for each redirected stream. With
// settle task, only a named command gets standard output.
func (l *lender) chooseOutputs(id string) (stdout, stderr io.Writer) {
	stdout, stderr = l.stdout, l.app.err.Stream
	if l.app.err.Terminal {
		stderr = os.Stderr
	}
	switch task := l.request.Task; {
	case l.stdout == nil, task != nil && !task.IsNamed(id):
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

package main

import (
	"io"

	"github.com/alecthomas/kong"

	"github.com/settle-cm/settle/cmd/internal/exit"
	"github.com/settle-cm/settle/cmd/internal/redact"
	"github.com/settle-cm/settle/cmd/internal/report/escape"
	"github.com/settle-cm/settle/cmd/internal/report/joblog"
	"github.com/settle-cm/settle/cmd/internal/report/terminal"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/operator"
	"github.com/settle-cm/settle/cmd/internal/signals"
)

// generalFlags are the flags of every command.
type generalFlags struct {
	Color   string `enum:"auto,always,never" default:"auto" placeholder:"WHEN" help:"Colour: auto (on a terminal, unless NO_COLOR or TERM=dumb), always or never."`
	Verbose bool   `short:"v" help:"List every resource with details. Report progress while running. After more than a second, also list the five slowest resources."`
	Quiet   bool   `short:"q" help:"Print only failures and urgent notes, such as a firewall rule that pruning has to keep. A failed check, an undo, a held change and a refresh that a guard blocks count as failures."`
}

// app is the environment of a command: its general flags and its streams. It does
// not know the commands themselves, so that each of them can use it.
type app struct {
	generalFlags
	in      io.Reader
	out     *terminal.Stream
	err     *terminal.Console
	color   bool // write colour to out
	columns int  // the width of out; 0 when it is no terminal
	canAsk  bool // a person can read a question and answer it

	environSecrets *redact.Set // the values of variables such as NPM_TOKEN

	logging *joblog.LoggingCommands // nil unless settle disables the logging commands of Azure or TeamCity

	taskOutput *joblog.Passthrough // nil except during settle task

	signals  signals.Handler
	host     func() (map[string]any, error) // the facts of this machine, found once
	commands func() *kong.Node              // the whole grammar, for man and completion
	args     []string                       // the command line

	caller caller
	self   *operator.Targets // set with --as

	previewed *string // the host of validate --as
}

// command is implemented by every command of the grammar.
type command interface {
	run(a *app) []exit.Ending
}

// print writes a result to standard output. It flushes standard error first,
// because both may be the same terminal.
func (a *app) print(result []byte) {
	a.err.Flush()
	_, _ = a.out.Write(result) // a Stream never fails
}

// printRefusal ends a command without a report.
func (a *app) printRefusal(r *exit.Refusal) []exit.Ending {
	a.err.PrintError(r.Error())
	return []exit.Ending{{Refused: r}}
}

// say prints one line of a result, unless --quiet is given.
func (a *app) say(line string) {
	if !a.Quiet {
		a.print([]byte(escape.Text(line) + "\n"))
	}
}

// canAsk reports whether a person can read a question and answer it.
func canAsk(stdin io.Reader, stderr io.Writer) bool {
	input, ok := stdin.(io.Writer)
	return ok && terminal.IsTerminal(input) && terminal.IsTerminal(stderr)
}

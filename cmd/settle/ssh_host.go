package main

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/settle-cm/settle/cmd/internal/exit"
	"github.com/settle-cm/settle/cmd/internal/mode"
	"github.com/settle-cm/settle/cmd/internal/report/terminal"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/locale"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/payload"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/server"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/wire"
	"github.com/settle-cm/settle/cmd/internal/signals/early"
	"github.com/settle-cm/settle/providers/proc"
)

// hostCommand holds the arguments of the hidden command that the controller starts on a target host over ssh.
type hostCommand []string

func (c hostCommand) run(a *app) []exit.Ending {
	err := fmt.Errorf("%s is started by settle plan --ssh and settle apply --ssh", wire.Command)
	switch {
	case len(c) == 1 && c[0] == "identity":
		a.print([]byte(wire.Identity(version) + "\n"))
		return nil
	case len(c) == 3 && c[0] == "install":
		err = server.Install(c[1], c[2])
	case len(c) > 2 && c[0] == "files":
		err = a.listRelease(c[1], c[2:])
	case len(c) == 2 && c[0] == "deadline":
		err = server.EnforceDeadline(c[1])
	case len(c) == 1 && c[0] == "serve":
		err = a.serve()
	}
	if err != nil {
		return a.printRefusal(exit.Refuse(exit.Failed, "%w", err))
	}
	return nil
}

// listRelease prints, for settle-fleet, the files that a release of the manifest needs. Each element of lists is one
// variant of the release: a newline-separated list of variable files.
func (a *app) listRelease(path string, lists []string) error {
	ctx, stop := a.signals.Watch(context.Background(), 0)
	defer stop()
	variants := make([][]string, len(lists))
	for i, list := range lists {
		variants[i] = strings.FieldsFunc(list, func(r rune) bool { return r == '\n' })
	}
	in := a.inputs(ctx, valueFlags{}, path)
	in.AllowMissingKey()
	listing, err := payload.ListRelease(ctx, payload.Options{Path: path, Inputs: in.Inputs, Vault: in.Vault}, variants)
	if err != nil {
		listing.Error = err.Error()
	}
	return json.NewEncoder(a.out).Encode(listing)
}

// serve runs on a target host. It executes the command line that the controller sends, and returns the output as protocol
// messages.
func (a *app) serve() error {
	ctx, stop := a.signals.Watch(context.Background(), time.Hour) // long grace period, so that the report is sent even after a signal
	defer stop()
	locale.ReplaceMissing(ctx)
	link := server.Open(a.in, a.out, func(number int) { early.Signals <- syscall.Signal(number) })
	defer a.signals.StopWaiting() // do not block on a write to a dead connection
	defer link.Close()
	g, err := server.Accept(ctx, link, a.host, proc.BootID())
	if g == nil || err != nil {
		return err
	}
	args := slices.Concat(g.Args, []string{"--local", "--"}, g.Words)
	if g.Site.Manifest != "" {
		args = append(args, g.Site.Manifest)
	}
	_ = os.Unsetenv(streamVariable) // the controller decides on streaming; cannot fail for a valid name
	general, c, err := parseCommand(args, io.Discard)
	if err != nil {
		return err
	}
	b := a.newGuestApp(link, g)
	var values valueFlags
	switch c := c.(type) {
	case *planCommand:
		c.Output, c.CI, values = "jsonl", "none", c.valueFlags
	case *applyCommand:
		c.Output, c.CI, values, g.Wait = "jsonl", "none", c.valueFlags, time.Duration(c.LockTimeout)
		g.Applies = !c.Confirm && g.Saved == nil
	case *undoCommand:
		c.Output = "jsonl"
	default:
		b.serveRelayed(ctx, g, general, c)
		return nil
	}
	report := newReport(mode.Parse(g.Args[0]), g.Site.Manifest)
	var e exit.Ending
	if e.Refused = g.Enter(b.inputs(ctx, values).Inputs); e.Refused == nil {
		e = b.runCommand(nil, onTarget{c, g})[0]
	}
	if e.Report == nil {
		e.Report = &report
		e.Finish()
	}
	b.out.Flush()
	g.Finish(e.Report)
	return nil
}

// newGuestApp returns the app that runs the controller's command on a target host. Its output is sent over link.
func (a *app) newGuestApp(link *server.Link, g *server.Guest) *app {
	b := &app{
		in: strings.NewReader(""), out: terminal.NewStream(link.Events()), err: terminal.NewConsole(io.Discard, terminal.Options{Color: "never", Quiet: true}),
		canAsk: true, host: a.host, commands: a.commands, caller: controller{g},
	}
	b.err.SetOutput(link.Log())
	b.err.SetLevel(a.err.GetLevel())  // Quiet above only turns off progress, which the controller shows
	b.signals.StopWaiting = func() {} // writes to link never block a run for long
	b.findEnvironSecrets(g.SendEnvironSecrets)
	b.environSecrets.Add(g.EnvironSecrets...)
	return b
}

// serveRelayed runs a command other than plan, apply or undo on a target host, and sends its stdout and stderr to the
// controller.
func (a *app) serveRelayed(ctx context.Context, g *server.Guest, general generalFlags, c command) {
	var out, said strings.Builder
	a.generalFlags, a.out = general, terminal.NewStream(&out)
	a.err = terminal.NewConsole(&said, terminal.Options{Color: "never", Quiet: general.Quiet, Verbose: general.Verbose})
	report := newReport(mode.Parse(g.Args[0]), g.Site.Manifest)
	e := exit.Ending{Report: &report}
	if e.Refused = g.Enter(a.inputs(ctx, valueFlags{}).Inputs); e.Refused == nil {
		e = append(a.runCommand(nil, onTarget{c, g}), e)[0]
	}
	e.Report = &report
	e.Finish()
	a.out.Flush()
	a.err.Flush()
	g.Print(out.String(), said.String())
	g.Finish(&report)
}

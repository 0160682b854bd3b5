package main

import (
	"bytes"
	"context"
	"os"
	"time"

	"github.com/settle-cm/settle/cmd/internal/cli/helpertest"
	"github.com/settle-cm/settle/cmd/internal/exit"
	"github.com/settle-cm/settle/cmd/internal/mode"
	"github.com/settle-cm/settle/cmd/internal/project"
	"github.com/settle-cm/settle/cmd/internal/project/argfiles"
	"github.com/settle-cm/settle/cmd/internal/report/escape"
	"github.com/settle-cm/settle/cmd/internal/report/publish"
	"github.com/settle-cm/settle/cmd/internal/run/scope"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/providers/journal"
	"github.com/settle-cm/settle/resources/provision"
	"github.com/settle-cm/settle/resources/provision/contract"
)

// helperCommands are for people who write helpers.
type helperCommands struct {
	Input helperInputCommand `cmd:"" help:"Print the exact input that a helper would get now. It contains secrets."`
	Run   helperRunCommand   `cmd:"" help:"Run a helper once and show how settle reads its answer. Writes nothing."`
	Test  helperTestCommand  `cmd:"" help:"Test a helper with servers of every kind, and with cases from a directory."`
}

type helperInputCommand struct {
	manifestArg
	valueFlags
	Only string `placeholder:"REF" help:"The resource (provision#name). Default: the only provision resource."`
}

// trialFlags say how to ask.
type trialFlags struct {
	Helper   string `required:"" placeholder:"CMD" help:"The helper command with its arguments. It runs without a shell."`
	Timeout  span   `default:"10s" placeholder:"TIME" help:"Time limit of the helper. Default: 10s."`
	Upgrades bool   `help:"Test with the feature upgrades enabled."`
}

type helperRunCommand struct {
	trialFlags
	Input string `required:"" placeholder:"FILE" help:"The input of the helper; - is standard input. settle helper input prints one."`
}

type helperTestCommand struct {
	trialFlags
	Dir    string         `arg:"" optional:"" help:"A directory of cases: NAME.input.json is the input, and the answer must contain everything in NAME.expect.json."`
	Report []publish.File `sep:"none" placeholder:"FORMAT=FILE" help:"Write the result to a file, such as junit=FILE. Repeatable."`
}

// Help is shown by settle helper input --help.
func (*helperInputCommand) Help() string {
	return `Example:

    settle helper input >node1.json`
}

// Help is shown by settle helper run --help.
func (*helperRunCommand) Help() string {
	return `Example:

    settle helper run --helper ./helper.py --input node1.json

Exits 0 when settle would accept the reply, 75 when the helper defers, and 1 otherwise.`
}

// Help is shown by settle helper test --help.
func (*helperTestCommand) Help() string {
	return `Examples:

    settle helper test --helper ./helper.py
    settle helper test --helper ./helper.py cases   also with your own cases`
}

func (c *helperInputCommand) run(a *app) []exit.Ending {
	l := a.loadAlone(c.Manifest, project.LoadOptions{Mode: mode.Helper, World: scope.NewWorld(scope.WorldOptions{})}, c.valueFlags)
	if l.Refused == nil {
		r, refused := findProvision(l.Manifest, c.Only)
		if refused == nil {
			var input []byte
			var err error
			if input, err = provision.Prepare(context.Background(), r); err == nil {
				a.print(input)
				return nil
			}
			refused = exit.Refuse(exit.Failed, "%s: %w", r.ID(), err)
		}
		l.Refuse(refused)
	}
	return []exit.Ending{a.reportRefusal(l, "text")}
}

// findProvision returns the named provision, or the only one.
func findProvision(m *model.Manifest, only string) (*model.Resource, *exit.Refusal) {
	var found *model.Resource
	for i := range m.Resources {
		switch r := &m.Resources[i]; {
		case only != "" && (r.ID() == only || r.AliasID() == only):
			if r.Type != "provision" {
				return nil, exit.Refuse(exit.Usage, "%s is no provision: settle list names those", only)
			}
			return r, nil
		case only != "" || r.Type != "provision":
		case found != nil:
			return nil, exit.Refuse(exit.Usage, "%s has several provisions: name one with --only", m.Path)
		default:
			found = r
		}
	}
	switch {
	case only != "":
		return nil, exit.Refuse(exit.Usage, "%s has no %s: settle list names its provisions", m.Path, only)
	case found == nil:
		return nil, exit.Refuse(exit.Usage, "%s has no provision: settle explain provision says how to write one", m.Path)
	}
	return found, nil
}

// helper returns the helper that the flags name.
func (f *trialFlags) helper(run string) (*helpertest.Helper, *exit.Refusal) {
	h, err := helpertest.New(f.Helper, time.Duration(f.Timeout), f.Upgrades, run)
	if err != nil {
		return nil, exit.Refuse(exit.Usage, "--helper: %w", err)
	}
	return h, nil
}

func (c *helperRunCommand) run(a *app) []exit.Ending {
	h, refused := c.helper(scope.NewID(time.Now().UTC()))
	if refused != nil {
		return a.printRefusal(refused)
	}
	data, err := argfiles.ReadFile(context.Background(), c.Input, a.in)
	if err != nil {
		return a.printRefusal(exit.Refuse(exit.Unreadable, "%s: %w", c.Input, argfiles.ExplainError(err, ": settle helper input makes one")))
	}
	data = bytes.TrimSuffix(data, []byte("\n")) // editors add one, and the contract has none
	in, err := contract.ParseInput(data)
	if err != nil {
		return a.printRefusal(exit.Refuse(exit.Invalid, "%s: %w: settle helper input makes one that is right", c.Input, err))
	}
	ctx, stop := a.signals.Watch(context.Background(), time.Second)
	defer stop()
	t, _, err := h.Ask(ctx, in, data, func(line []byte) { a.err.PrintText(string(line)) })
	if ctx.Err() != nil {
		return []exit.Ending{{Cause: context.Cause(ctx)}}
	}
	if err != nil {
		a.print([]byte("decision  none\nerror     " + escape.Text(err.Error()) + "\n"))
		return []exit.Ending{{Refused: &exit.Refusal{Code: exit.Failed, Err: err}}}
	}
	if !a.Quiet || t.Action == contract.Refuse { // only this text has the reason of a refusal
		a.print(helpertest.Text(t))
	}
	switch t.Action {
	case contract.Refuse:
		return []exit.Ending{{Refused: exit.Refuse(exit.Failed, "refused")}}
	case contract.Defer:
		return []exit.Ending{{Refused: exit.Refuse(exit.Later, "deferred")}}
	}
	return nil
}

// Validate refuses a report in the state directory. kong calls it.
func (c *helperTestCommand) Validate() error {
	if dir, err := journal.Dir("", os.Getenv, os.Geteuid()); err == nil {
		return publish.CheckOutsideState(dir, c.Report)
	}
	return nil
}

func (c *helperTestCommand) run(a *app) []exit.Ending {
	r := newReport(mode.HelperTest, c.Helper)
	h, refused := c.helper(r.Run)
	if refused != nil {
		return a.printRefusal(refused)
	}
	cases := helpertest.Samples()
	if c.Dir != "" {
		own, err := helpertest.ReadCases(c.Dir)
		if err != nil {
			return a.printRefusal(exit.Refuse(exit.Unreadable, "%s: %w", c.Dir, err))
		}
		cases = append(cases, own...)
	}
	ctx, stop := a.signals.Watch(context.Background(), time.Second)
	defer stop()
	if h.Test(ctx, cases, &r); ctx.Err() != nil {
		return []exit.Ending{{Cause: context.Cause(ctx)}}
	}
	if !a.Quiet || r.Summary.Count[model.Failed] > 0 {
		a.print(helpertest.Table(&r))
	} else {
		a.print(helpertest.Notes(&r))
	}
	e := exit.Ending{Report: &r}
	e.Finish()
	a.writeReports(c.Report, &e)
	return []exit.Ending{e}
}

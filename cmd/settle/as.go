package main

import (
	"context"

	"github.com/settle-cm/settle/cmd/internal/exit"
	"github.com/settle-cm/settle/cmd/internal/project"
	"github.com/settle-cm/settle/cmd/internal/report/render"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/operator"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/payload"
	"github.com/settle-cm/settle/manifests"
	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/manifests/parse"
	"github.com/settle-cm/settle/model"
)

// targeted is a command that accepts the --as flag.
type targeted interface{ targets() *operator.Targets }

func (f *hostFlags) targets() *operator.Targets    { return &f.Remote }
func (c *planCommand) targets() *operator.Targets  { return &c.Remote.Targets }
func (c *applyCommand) targets() *operator.Targets { return &c.Remote.Targets }

// findSelf returns the host flags of c if --as or SETTLE_AS gives this machine's inventory name, and nil otherwise.
func (a *app) findSelf(c command) *operator.Targets {
	t, ok := c.(targeted)
	if !ok || t.targets().Self() == "" {
		return nil
	}
	return t.targets()
}

// supplySelf adds this machine's inventory groups and variables to the manifest inputs, for a run with --as.
func (a *app) supplySelf(ctx context.Context, src manifests.Source, o *project.LoadOptions, in *manifests.Inputs) *exit.Refusal {
	printNote := func(note model.Problem) {
		if !a.Quiet && !o.Needs.IsName() {
			a.err.PrintText(render.WarningText(note, render.Options{Color: a.err.Color}))
		}
	}
	refused := a.self.SupplySelf(ctx, payload.Options{Path: src.Path, Inputs: *in, Identities: o.Identities, Vault: o.Vault}, in, printNote)
	if refused == nil || o.Needs.IsName() { // commands that only read the state work with a broken inventory
		return nil
	}
	if !isYAML(src) { // the syntax error hides `hosts`; loading reports its position
		return nil
	}
	return refused.See("rollouts#a-timer-says-who-it-is")
}

func isYAML(src manifests.Source) bool {
	sink := entry.NewSink(src.Path)
	if f := parse.Parse(src.Path, src.Bytes, sink); f.Root != nil {
		f.Check(parse.Counts{}, sink)
	}
	return sink.Count() == 0
}

// refuseWithoutSelf rejects a local run without --as if `settle gather` has stored host facts for the manifest.
func refuseWithoutSelf(src manifests.Source) *exit.Refusal {
	head, hasHosts := operator.ReadHosts(src)
	if !hasHosts {
		return nil
	}
	if problems := payload.CheckWithoutHosts(src.Path, head); problems != nil {
		return exit.Refuse(exit.Invalid, "%w", problems).See("rollouts#a-timer-says-who-it-is")
	}
	return nil
}

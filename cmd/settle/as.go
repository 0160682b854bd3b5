package main

import (
	"context"

	"github.com/settle-cm/settle/cmd/internal/exit"
	"github.com/settle-cm/settle/cmd/internal/project"
	"github.com/settle-cm/settle/cmd/internal/remote/operator"
	"github.com/settle-cm/settle/cmd/internal/remote/payload"
	"github.com/settle-cm/settle/manifests"
	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/manifests/parse"
)

// targeted is a command with the flag --as.
type targeted interface{ targets() *operator.Targets }

func (f *hostFlags) targets() *operator.Targets    { return &f.Remote }
func (c *planCommand) targets() *operator.Targets  { return &c.Remote.Targets }
func (c *applyCommand) targets() *operator.Targets { return &c.Remote.Targets }

// findSelf returns the flags of a command that says which host this machine is, and else nil. Over ssh the operator says that.
func (a *app) findSelf(c command) *operator.Targets {
	t, ok := c.(targeted)
	if !ok || a.guest != nil || t.targets().Self() == "" {
		return nil
	}
	return t.targets()
}

// supplySelf gives a manifest the groups and values of the host that this machine is.
func (a *app) supplySelf(ctx context.Context, src manifests.Source, o *project.LoadOptions, in *manifests.Inputs) *exit.Refusal {
	refused := a.self.SupplySelf(ctx, payload.Options{Path: src.Path, Inputs: *in, Identities: o.Identities, Vault: o.Vault}, in)
	if refused == nil || o.Needs.IsName() { // the state can be read while the inventory is broken
		return nil
	}
	if !isYAML(src) { // so its hosts are not known; the load names the place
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

// refuseWithoutSelf refuses a local run without --as, if facts have been gathered for its manifest.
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

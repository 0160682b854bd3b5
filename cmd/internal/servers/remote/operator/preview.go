package operator

import (
	"context"
	"errors"
	"strings"

	"github.com/settle-cm/settle/cmd/internal/exit"
	"github.com/settle-cm/settle/cmd/internal/project"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/payload"
	"github.com/settle-cm/settle/manifests"
	"github.com/settle-cm/settle/model"
)

// Preview is a manifest with `hosts`, loaded for a command that does not connect to any host.
type Preview struct {
	*payload.Payload
	Files    []string       // inventory and variable files
	Problems model.Problems // errors that at least one host would report
	Warnings model.Problems // warnings about the inventory, and the alerts of every host
}

// Supply sets the inputs of a local load to the first host's variables and gathered facts.
func (p Preview) Supply(in *manifests.Inputs) {
	p.Payload.Supply(in)
	in.Inventory().IsPreview = true
}

// OpenPreview validates a manifest with each host's variables. If as is set, it validates only for that host.
func OpenPreview(ctx context.Context, head project.Head, as *string, o payload.Options) (p Preview, refused *exit.Refusal) {
	t := Targets{Hosts: append([]string{}, head.Hosts...), As: as, isOfManifest: true, runsNothing: true, vault: o.Vault}
	o.Vault.StopAsking()
	o.Vault.SpareUnnamed()
	if len(t.Hosts)+len(head.Rollout.Problems) == 0 {
		return p, nil // the loader reports the invalid `hosts` key
	}
	inv, refused := t.readHosts(ctx, o.Path, strings.NewReader(""))
	if refused != nil && errors.Is(refused.Err, errNotRun) {
		p.Warnings = model.Problems{{File: o.Path, Note: true, Message: refused.Error(), Suggestion: "give values with --var-file, or use settle plan"}}
		p.Files = t.Hosts
		return p, nil
	}
	if refused == nil {
		_, refused = new(Pace).arrange(&inv)
	}
	if refused != nil {
		return p, refused
	}
	o.Sources, o.Private, o.AllowRelative = t.Hosts, append(append(o.Private, inv.files...), inv.Files...), true
	p.Files = o.Private
	o.CheckSelection = func(*model.Manifest) *exit.Refusal { return nil }
	if p.Payload, refused = payload.Open(ctx, o, inv.Inventory, inv.selected); refused != nil {
		return p, refused
	}
	if f := p.Facts(); f.IsOurs && len(f.Problems) > 0 {
		return p, exit.Refuse(exit.Invalid, "%w", f.Problems)
	}
	if p.Problems, refused = p.Check(ctx); len(p.Problems) > 0 {
		refused = nil
	}
	p.Problems, p.Files = append(p.Problems, p.ListMissingFacts()...), append(p.Files, p.Facts().Path)
	p.Warnings = append(p.ListAlerts(), p.WarnOfInventory()...)
	if len(p.Problems) == 0 { // an invalid property counts as unknown too
		p.Warnings = append(p.Warnings, p.NoteDelegated()...)
	}
	for _, h := range inv.selected {
		if h.Stopped != nil {
			p.Warnings = append(p.Warnings, model.Problem{Pos: h.Pos, Note: h.IsSpared, Message: h.Name + " has no login: " + h.Stopped.Error()})
		}
	}
	return p, refused
}

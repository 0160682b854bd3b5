package payload

import (
	"context"

	"github.com/settle-cm/settle/cmd/internal/checkout"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/site"
	"github.com/settle-cm/settle/model"
)

// NoteSubmodules returns a note for each outdated git submodule whose files are sent to a host.
func (p *Payload) NoteSubmodules(ctx context.Context) model.Problems {
	if p.IsLocal { // a local run produces these notes when it loads the manifest
		return nil
	}
	return checkout.NoteSubmodules(ctx, p.Path, p.joinNeeds().Named)
}

// joinNeeds returns the paths that the manifest needs on any host.
func (p *Payload) joinNeeds() (needs site.Needs) {
	for _, found := range p.checked {
		needs = needs.Join(found.Needs)
	}
	return needs
}

package payload

import (
	"context"

	"github.com/settle-cm/settle/cmd/internal/remote/site"
	"github.com/settle-cm/settle/cmd/internal/run/checkout"
	"github.com/settle-cm/settle/model"
)

// NoteSubmodules returns a note for each outdated submodule that a checked host gets files from.
func (p *Payload) NoteSubmodules(ctx context.Context) model.Problems {
	if p.IsLocal { // the load of the run gives these notes
		return nil
	}
	var needs site.Needs
	for _, found := range p.checked {
		needs = needs.Join(found.Needs)
	}
	return checkout.NoteSubmodules(ctx, p.Path, needs.Named)
}

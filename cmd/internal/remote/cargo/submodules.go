package cargo

import (
	"context"

	"github.com/settle-cm/settle/cmd/internal/remote/site"
	"github.com/settle-cm/settle/cmd/internal/run/checkout"
	"github.com/settle-cm/settle/model"
)

// NoteSubmodules returns a note for each outdated submodule that a checked host gets files from.
func (c *Cargo) NoteSubmodules(ctx context.Context) model.Problems {
	if c.IsLocal { // the load of the run gives these notes
		return nil
	}
	var needs site.Needs
	for _, found := range c.checked {
		needs = needs.Join(found.Needs)
	}
	return checkout.NoteSubmodules(ctx, c.Path, needs.Named)
}

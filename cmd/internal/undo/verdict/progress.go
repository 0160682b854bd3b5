package verdict

import (
	"context"

	"github.com/settle-cm/settle/model"
)

// await shows check id in the progress display while ask runs.
func (j *Judge) await(id string, ask func()) {
	defer j.run.Progress.Await(id)()
	ask()
}

// passes reports whether form, the previous version of c, passes c.Passes times in a row.
func (j *Judge) passes(ctx context.Context, c model.Check, form model.FactReader) bool {
	c.Spec = form
	former := Answer{Check: c}
	j.await(c.ID, func() { former.ask(ctx) })
	return former.Err == nil
}

package verdict

import (
	"context"

	"github.com/settle-cm/settle/model"
)

// await tells the progress that the run waits for a check while ask runs.
func (j *Judge) await(id string, ask func()) {
	defer j.run.Progress.Await(id)()
	ask()
}

// passes asks the former form of a check, for as many good answers as the check needs.
func (j *Judge) passes(ctx context.Context, c model.Check, form model.FactReader) bool {
	c.Spec = form
	former := Answer{Check: c}
	j.await(c.ID, func() { former.ask(ctx) })
	return former.Err == nil
}

package verdict

import (
	"context"

	"github.com/settle-cm/settle/model"
)

// await tells the progress that the run waits for a check while ask runs.
func (j *Judge) await(id string, ask func()) {
	if j.opts.Await != nil {
		defer j.opts.Await(id)()
	}
	ask()
}

// passes asks the former form of a check once.
func (j *Judge) passes(ctx context.Context, id string, form model.FactReader) (passes bool) {
	j.await(id, func() { passes = form.Read(ctx).Err == nil })
	return passes
}

package engine

import (
	"errors"
	"io/fs"

	"github.com/settle-cm/settle/model"
)

// foreseeFailure returns how sure a check is that acting will fail. Missing rights do not count,
// because the apply may have them.
func foreseeFailure(t *Task, d *model.Decision) (fails model.Certainty) {
	if d.MayFail {
		fails = model.Maybe
	}
	for _, obstacle := range d.Obstacles {
		switch {
		case errors.Is(obstacle, model.ErrNotPermitted), t.Follows && errors.Is(obstacle, fs.ErrNotExist):
		case t.unseen != "" || t.Ask.Ahead.Doubt() != "":
			fails = model.Maybe
		default:
			return model.Yes
		}
	}
	return fails
}

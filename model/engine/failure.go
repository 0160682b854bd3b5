package engine

import (
	"errors"
	"io/fs"

	"github.com/settle-cm/settle/model"
)

// foreseeFailure predicts from the result of Check whether applying the change will fail. Permission errors are ignored,
// because the apply may run with more privileges than the plan.
func foreseeFailure(t *Node, d *model.Decision) (fails model.Certainty) {
	if d.MayFail {
		fails = model.Maybe
	}
	for _, obstacle := range d.Obstacles {
		switch {
		case errors.Is(obstacle, model.ErrNotPermitted), t.Follows && errors.Is(obstacle, fs.ErrNotExist):
		case t.unseen != "" || t.Ask.Planned.State.Doubt() != "":
			fails = model.Maybe
		default:
			return model.Yes
		}
	}
	return fails
}

package verdict

import (
	"context"

	"github.com/settle-cm/settle/model"
)

// A release may change its check too, such as the path of a URL. The new form then fails before the run, and would
// judge nothing. So the former form stands in: the check is worse if that passed before, and both forms fail after.

// formerPrefix and the id of an edited check are the key in Before that says that its former form has passed.
const formerPrefix = "former "

// askFormerForms asks the former form of each edited check that fails before the run.
func (j *Judge) askFormerForms(ctx context.Context) {
	for _, a := range j.answers {
		if a.IsSign || a.Status() != model.CheckFailed {
			continue
		}
		if former := j.opts.FindFormer(a.Check); former != nil && j.passes(ctx, a.Check, former) {
			j.before[formerPrefix+a.ID] = true
		}
	}
}

// IsEdited reports whether only the former form of a check has passed before the run.
func (j *Judge) IsEdited(id string) bool { return j.before[formerPrefix+id] }

// askFormerForm adds the answer of its former form to an edited check that has failed.
func (j *Judge) askFormerForm(ctx context.Context, a *Answer) {
	a.Former = model.CheckUnasked
	if a.Err == nil || !j.IsEdited(a.ID) || !j.run.Undoes() {
		return
	}
	former := j.opts.FindFormer(a.Check)
	if former == nil {
		return
	}
	a.Former = model.CheckPassed
	if !j.passes(ctx, a.Check, former) {
		a.Former = model.CheckFailed
	}
}

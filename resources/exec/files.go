package exec

import (
	"context"

	"github.com/settle-cm/settle/model"
)

// fileCheck compares `inputs` and `generates` with the last success, during one Check.
type fileCheck struct {
	command *command
	ask     model.Ask
	dir     string
	creates []string

	now           inputState
	outputsDiffer bool
}

// read implements model.Guards.ReadInputs.
func (f *fileCheck) read(ctx context.Context) (due string, warnings []string, err error) {
	i := &f.command.inputs
	if f.now, err = i.read(ctx, f.dir, f.creates, f.command.relevantTexts, false); err != nil {
		return "", nil, err
	}
	if due = i.due(&f.now, f.ask); due == "" && i.hasOutputs() {
		due, err = i.compareOutputs(ctx, f.dir, &f.ask)
		f.outputsDiffer = due != ""
	}
	return due, f.now.warnings(f.ask), err
}

// complete adds the results of read to the decision. f is nil for a command without `inputs`.
func (f *fileCheck) complete(d *model.Decision) {
	if f == nil {
		return
	}
	d.Brief.Detail = f.now.files.describeHidden()
	if !d.Act {
		return
	}
	if !f.ask.Early {
		d.InputSum = f.now.files.Sum
	}
	if f.command.inputs.hasOutputs() {
		d.Missing = true // so that the journal marks an attempt without success as unfinished
		d.Brief.IsBuild = true
	}
	for n := range d.Causes {
		if f.outputsDiffer && d.Causes[n].Property == "inputs" {
			d.Causes[n].Property = "generates"
		}
	}
}

// updateStamps stores the new times of files whose content is unchanged, so that the next run need not hash them.
func (f *InputFiles) updateStamps(ask *model.Ask) {
	if ask.RemembersState && !ask.IsAside && f.Reread {
		f.Remember()
	}
}

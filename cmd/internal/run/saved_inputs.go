package run

import (
	"context"

	"github.com/settle-cm/settle/cmd/internal/checkout"
	"github.com/settle-cm/settle/cmd/internal/exit"
	"github.com/settle-cm/settle/model"
)

// A saved decision does not cover the inputs of a command that follows a pending dependency, because the dependency may
// write them. So a saved plan also records what git has committed, which no build step changes.

// bindInputs adds the digests of the commands' inputs to a saved plan.
func (r *run) bindInputs(saved *model.SavedPlan, sum model.KeyedSum) {
	saved.CommittedInputs, saved.PresentInputs = map[string]string{}, map[string]string{}
	for pattern, sums := range r.inputSums {
		saved.CommittedInputs[sum(pattern)] = sum(sums.Committed)
		saved.PresentInputs[sum(pattern)] = sum(sums.Present)
	}
}

// checkCommittedInputs refuses a saved plan if a commit has changed an input of a selected command. Committing the edits
// that were present during the plan is no change.
func (r *run) checkCommittedInputs(ctx context.Context) *exit.Refusal {
	if r.saved == nil || len(r.saved.CommittedInputs) == 0 {
		return nil
	}
	m, sum, current := r.l.Manifest, r.sum(false), r.l.SumInputs(ctx)
	for n := range m.Resources {
		command := &m.Resources[n]
		for _, pattern := range checkout.ListInputs(m, command) {
			now, isInGit := current[pattern]
			committed, wasInGit := r.saved.CommittedInputs[sum(pattern)]
			if command.Off != "" || !isInGit || !wasInGit {
				continue
			}
			if committed != sum(now.Committed) && r.saved.PresentInputs[sum(pattern)] != sum(now.Present) {
				return r.refuseStale(command.ID() + ": the committed content of its input " + pattern + " changed")
			}
		}
	}
	return nil
}

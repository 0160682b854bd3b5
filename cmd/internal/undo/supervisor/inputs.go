package supervisor

import (
	"context"
	"slices"
	"sync"

	"github.com/settle-cm/settle/cmd/internal/checkout"
	"github.com/settle-cm/settle/cmd/internal/undo"
	"github.com/settle-cm/settle/model"
)

// initialInputs caches the digests of the commands' inputs before the run's first change.
type initialInputs struct {
	once sync.Once
	sums checkout.Sums
}

// sumInitialInputs returns the digests of the inputs at its first call. It runs git, so a converged run does not call it.
func (s *Supervisor) sumInitialInputs(ctx context.Context) checkout.Sums {
	s.inputs.once.Do(func() { s.inputs.sums = s.run.Project.SumInputs(ctx) })
	return s.inputs.sums
}

// hashInputs returns the digests of the inputs before the run's first change, and now.
func (s *Supervisor) hashInputs(ctx context.Context) undo.TrackedInputs {
	return s.digester().HashInputs(s.sumInitialInputs(ctx), s.run.Project.SumInputs(context.WithoutCancel(ctx)))
}

// needsInitialInputs reports whether the run calls sumInitialInputs before its first change. It does so only if a rollback
// is possible, and a selected command may rewrite a tracked file of the release.
func (s *Supervisor) needsInitialInputs() bool {
	selected := s.run.Project.Manifest.Resources
	readsGit := func(r model.Resource) bool { return checkout.ReadsGit(s.run.Project.Whole, &r) }
	if slices.ContainsFunc(selected, func(r model.Resource) bool { return r.HasUndoCommand() }) {
		return true
	}
	return s.mayUndoItself() && !s.hasNothingToRestore() && slices.ContainsFunc(selected, readsGit)
}

// completeRelease calls undo.Hold.CompleteRelease after the walk. It runs git only if the release has tracked files.
func (s *Supervisor) completeRelease(ctx context.Context, hold *undo.Hold, now func() undo.TrackedInputs) {
	var inputs undo.TrackedInputs
	if hold.Release != nil && len(hold.Release.Inputs) > 0 {
		inputs = now()
	}
	s.useCheckout(ctx, func(c *undo.Checkout) { hold.CompleteRelease(c, inputs) })
}

package supervisor

import (
	"context"
	"sync"

	"github.com/settle-cm/settle/cmd/internal/checkout"
	"github.com/settle-cm/settle/cmd/internal/run/undo"
)

// initialInputs caches the digests of the commands' inputs before the run's first change.
type initialInputs struct {
	once sync.Once
	sums map[string]checkout.InputSums
}

// sumInitialInputs returns the digests of the inputs at its first call. It runs git, so a converged run does not call it.
func (s *Supervisor) sumInitialInputs(ctx context.Context) map[string]checkout.InputSums {
	s.inputs.once.Do(func() { s.inputs.sums = s.run.Project.SumInputs(ctx) })
	return s.inputs.sums
}

// hashInputs returns the digests of the inputs before the run's first change, and now.
func (s *Supervisor) hashInputs(ctx context.Context) undo.TrackedInputs {
	return s.digester().HashInputs(s.sumInitialInputs(ctx), s.run.Project.SumInputs(context.WithoutCancel(ctx)))
}

// comparesInputs reports whether an edited input can end the hold in this run. The edit may not be the fix, so the run must
// be able to roll back again, which a run with --only or tags cannot.
func (s *Supervisor) comparesInputs(hold *undo.Hold) bool {
	return hold.EndsByInputs() && s.mayUndoItself() && s.mayRollBackAgain(hold)
}

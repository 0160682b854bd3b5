package supervisor

import (
	"context"
	"errors"
	"slices"

	"github.com/settle-cm/settle/cmd/internal/undo"
	"github.com/settle-cm/settle/cmd/internal/undo/verdict"
)

// undoLockOut rolls back until an admin can log in again. Any remaining regression then gets an ordinary rollback.
func (s *Supervisor) undoLockOut(ctx context.Context) error {
	postponed := s.run.ListPostponed()
	unsealed := s.run.Recorder.Seal(ctx, undo.VerdictNone, false)
	err := s.undoLayers(ctx, s.run.Record())
	answers := s.verifyAfterUndo(ctx)
	causes := slices.DeleteFunc(s.judge.ListRegressions(answers), func(a verdict.Answer) bool {
		w := s.findConsequence(a, postponed)
		return w == onlyFails || w == defersVerification
	})
	if len(causes) == 0 || ctx.Err() != nil {
		s.reportAfterUndo(answers)
		return errors.Join(unsealed, err)
	}
	more := s.undoRun(ctx, s.newOrder(causes), answers)
	return errors.Join(unsealed, err, more)
}

// undoLayers rolls a record back in stages (network, ssh server, accounts and so on), until an admin can log in.
func (s *Supervisor) undoLayers(ctx context.Context, record *undo.Record) error {
	ctx = context.WithoutCancel(ctx) // if a signal stopped this, nobody could log in to resume it
	s.logins.SaveBaseline(record.Run())
	var errs []error
	for _, order := range s.logins.ListLayerOrders(record) {
		err := s.rollBack(ctx, record, order)
		errs = append(errs, err)
		if needsMore := s.logins.EndLayer(ctx, record, order.Layer); !needsMore {
			break
		}
	}
	return errors.Join(errs...)
}

// continueLayers resumes an interrupted lockout rollback before the run makes its own changes.
func (s *Supervisor) continueLayers(ctx context.Context) error {
	record := s.logins.FindUnfinished(ctx)
	if record == nil {
		return nil
	}
	if err := s.run.AwaitBeforeHook(ctx); err != nil {
		return err
	}
	err := s.undoLayers(ctx, record)
	*s.run.Memory = s.run.Journal.Memory()
	return err
}

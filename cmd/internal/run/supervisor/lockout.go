package supervisor

import (
	"context"
	"errors"
	"slices"

	"github.com/settle-cm/settle/cmd/internal/run/access"
	"github.com/settle-cm/settle/cmd/internal/run/sshd"
	"github.com/settle-cm/settle/cmd/internal/run/undo"
	"github.com/settle-cm/settle/cmd/internal/run/verdict"
	"github.com/settle-cm/settle/model"
)

// isLockedOut reports whether the test of the key access finds a lock-out.
func (s *Supervisor) isLockedOut(ctx context.Context) bool {
	isTested := s.testAccess(ctx)
	return isTested && s.access.tests.IsLockOut()
}

// undoLockOut lets an admin in again. Whatever is still worse after that gets the undo that it would get alone.
func (s *Supervisor) undoLockOut(ctx context.Context) error {
	postponed := s.listPostponed()
	unsealed := s.recorder.Seal(ctx, undo.VerdictNone, false)
	err := s.undoLayers(ctx, s.recorder.Record())
	answers := s.askAfterUndo(ctx)
	causes := slices.DeleteFunc(s.listWorse(answers), func(a verdict.Answer) bool {
		w := s.weigh(a, postponed)
		return w == onlyFails || w == postponesVerdict
	})
	if len(causes) == 0 || ctx.Err() != nil {
		s.reportAfterUndo(answers)
		return errors.Join(unsealed, err)
	}
	more := s.undoRun(ctx, s.newOrder(causes), answers)
	return errors.Join(unsealed, err, more)
}

// undoLayers takes a record back one layer at a time, until an admin gets in.
func (s *Supervisor) undoLayers(ctx context.Context, record *undo.Record) error {
	ctx = context.WithoutCancel(ctx) // after a signal, nobody could log in to start the next run
	s.saveOpenAccess(record.Run())
	var errs []error
	for _, order := range s.listLayers(record) {
		err := s.takeBack(ctx, record, order)
		errs = append(errs, err)
		if order.Layer == undo.LayerLogin && record.HasChangedSSHD() {
			_ = sshd.Reload() // a command may have had sshd read the wrong files; the test tells whether it listens
		}
		if isTested := s.testAccess(ctx); !isTested || s.access.tests.IsOpen() {
			break
		}
	}
	return errors.Join(errs...)
}

// listLayers returns an order for each layer that has a change, and one for the rest.
func (s *Supervisor) listLayers(record *undo.Record) (orders []undo.Order) {
	tests := &s.access.tests
	order := undo.Order{
		IsAutomatic: true, Worse: []string{model.CheckAccess}, Selection: s.opts.Selection, Admins: access.ListAdmins(tests.ListRelied()),
		Sight: undo.SeesFiles, // each run makes this test
	}
	for order.Layer < undo.LayerRest {
		order.Layer++
		if order.Layer == undo.LayerRest || record.HasLayer(order.Layer) {
			orders = append(orders, order)
		}
	}
	if all := access.ListAdmins(tests.Before.Filter(tests.MayGetIn)); len(all) > len(order.Admins) { // a leaver is better than nobody
		order.Admins = all
		orders = append(orders, order)
	}
	return orders
}

// continueLayers ends a lock-out that a killed undo has left, before the walk.
func (s *Supervisor) continueLayers(ctx context.Context) error {
	tests := &s.access.tests
	if !s.hasAccess() || tests.Former.Undoing == "" {
		return nil
	}
	tests.Before = tests.Former.Before
	record, _ := undo.Locate(s.opts.State).FindNext(true) // without it, the test at the end tells of the lock-out
	if record == nil || record.Run() != tests.Former.Undoing {
		return nil
	}
	if isLockedOut := s.isLockedOut(context.WithoutCancel(ctx)); !isLockedOut {
		return nil
	}
	if err := s.opts.PassGate(ctx); err != nil {
		return err
	}
	err := s.undoLayers(ctx, record)
	*s.opts.Memory = s.opts.Journal.Memory()
	return err
}

// spareLogin has an order leave sshd, PAM and sudo alone while an admin gets in, apart from what has failed itself.
func (s *Supervisor) spareLogin(order *undo.Order, answers []verdict.Answer) {
	if !s.access.hasVerdict || !s.access.tests.GetsIn() || order.IsLockOut() {
		return
	}
	order.KeepsLogin = true
	failed := s.listSSHD(func(id string) bool { return slices.Contains(order.Worse, id) })
	order.HasSSHDFailed = len(failed) > 0 || order.IsOfPort()
	for _, a := range s.listWorse(answers) {
		if a.ID == verdict.CheckSudoers {
			order.Faulty = a.Covers
		}
	}
}

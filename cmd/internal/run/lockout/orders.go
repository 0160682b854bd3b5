package lockout

import (
	"context"
	"slices"

	"github.com/settle-cm/settle/cmd/internal/run/lockout/sshd"
	"github.com/settle-cm/settle/cmd/internal/run/lockout/tested"
	"github.com/settle-cm/settle/cmd/internal/run/undo"
	"github.com/settle-cm/settle/cmd/internal/run/verdict"
	"github.com/settle-cm/settle/model"
)

// IsLockOut reports whether the last test of the key access has found a lock-out.
func (p *Policy) IsLockOut() bool { return p.access.tests.IsLockOut() }

// TestLockOut is IsLockOut for the machine as it is now.
func (p *Policy) TestLockOut(ctx context.Context) bool {
	isTested := p.testAccess(ctx)
	return isTested && p.IsLockOut()
}

// EndLayer is called after the undo of a layer. It reports whether that has let no admin in.
func (p *Policy) EndLayer(ctx context.Context, record *undo.Record, layer undo.Layer) (needsMore bool) {
	if layer == tested.LayerLogin && slices.ContainsFunc(record.ListChanges(), tested.IsOfSSHD) {
		_ = sshd.Reload() // a command may have had sshd read the wrong files; the test tells whether it listens
	}
	isTested := p.testAccess(ctx)
	return isTested && !p.access.tests.IsOpen()
}

// ListLayers returns an order for each layer that has a change, and one for the rest.
func (p *Policy) ListLayers(record *undo.Record) (orders []undo.Order) {
	tests, changes := &p.access.tests, record.ListChanges()
	order := undo.Order{
		IsAutomatic: true, Worse: []string{model.CheckAccess}, Selection: p.run.Selection, Admins: tested.ListAdmins(tests.ListRelied()),
		Sight: undo.SeesFiles, // each run makes this test
	}
	for order.Layer < tested.LayerRest {
		order.Layer++
		if order.Layer == tested.LayerRest || tested.HasLayer(changes, order.Layer) {
			orders = append(orders, order)
		}
	}
	if all := tested.ListAdmins(tests.Before.Filter(tests.MayGetIn)); len(all) > len(order.Admins) { // a leaver is better than nobody
		order.Admins = all
		orders = append(orders, order)
	}
	return orders
}

// FindUnfinished returns the record of a run whose killed undo has left a lock-out, or nil.
func (p *Policy) FindUnfinished(ctx context.Context) *undo.Record {
	tests := &p.access.tests
	if !p.hasAccess() || tests.Former.Undoing == "" {
		return nil
	}
	tests.Before = tests.Former.Before
	record, _ := undo.Locate(p.run.State()).FindNext(true) // without it, the test at the end tells of the lock-out
	if record == nil || record.Run() != tests.Former.Undoing {
		return nil
	}
	if isLockedOut := p.TestLockOut(context.WithoutCancel(ctx)); !isLockedOut {
		return nil
	}
	return record
}

// CompleteOrder tells the first order of an undo who has lost access, and which way in has to stay.
func (p *Policy) CompleteOrder(order *undo.Order, answers []verdict.Answer) {
	p.NameLostAdmins(order, answers)
	order.HasMoved = order.Login == "" && p.run.HasLogin && p.login.HasMoved()
	p.spareLogin(order, answers)
}

// NameLostAdmins tells an order whose access may return.
func (p *Policy) NameLostAdmins(order *undo.Order, answers []verdict.Answer) {
	isLastResort := p.NameLost(order, answers, p.run.Record().HasChangedAccount)
	if isLastResort {
		p.run.Insist("no other admin is meant to stay, so the undo gives "+order.Login+" access again",
			"let another admin in first, or apply with --again --undo manual")
	}
}

// spareLogin has an order leave sshd, PAM and sudo alone while an admin gets in, apart from what has failed itself.
func (p *Policy) spareLogin(order *undo.Order, answers []verdict.Answer) {
	if !p.access.hasVerdict || !p.access.tests.GetsIn() || order.IsLockOut() {
		return
	}
	order.KeepsLogin = true
	failed := p.listSSHD(func(id string) bool { return slices.Contains(order.Worse, id) })
	order.HasServerFailed = len(failed) > 0 || order.IsOfPort()
	for _, a := range p.judge.ListWorse(answers) {
		if a.ID == verdict.CheckSudoers {
			order.Faulty = a.Covers
		}
	}
}

// NoteUndo is called after each undo. It has sshd read its files where the run may have had it read the wrong ones.
func (p *Policy) NoteUndo(ctx context.Context, order undo.Order, stayed []model.Stayed) {
	if p.mayHaveReadWrongFiles(ctx, order, stayed) {
		_ = sshd.Reload() // the machine may have another server
	}
	p.access.isFresh.Store(false)
}

package lockout

import (
	"context"
	"slices"

	"github.com/settle-cm/settle/cmd/internal/undo"
	"github.com/settle-cm/settle/cmd/internal/undo/lockout/sshd"
	"github.com/settle-cm/settle/cmd/internal/undo/lockout/tested"
	"github.com/settle-cm/settle/cmd/internal/undo/verdict"
	"github.com/settle-cm/settle/model"
)

// IsLockOut reports whether the latest access test found all admins locked out.
func (p *Policy) IsLockOut() bool { return p.access.tests.IsLockOut() }

// TestLockOut is like IsLockOut, but first reruns the access test if its result is stale.
func (p *Policy) TestLockOut(ctx context.Context) bool {
	isTested := p.testAccess(ctx)
	return isTested && p.IsLockOut()
}

// EndLayer is called after each stage of a lockout rollback. It reports whether the admins are still locked out.
func (p *Policy) EndLayer(ctx context.Context, record *undo.Record, layer undo.Layer) (needsMore bool) {
	if layer == tested.LayerLogin && slices.ContainsFunc(record.ListChanges(), tested.IsOfSSHD) {
		_ = sshd.Reload() // a command may have loaded the bad configuration; the test detects a failure
	}
	isTested := p.testAccess(ctx)
	return isTested && !p.access.tests.IsOpen()
}

// ListLayerOrders splits a lockout rollback into stages: one undo.Order for each layer that has changes, and one for everything
// else.
func (p *Policy) ListLayerOrders(record *undo.Record) (orders []undo.Order) {
	tests, changes := &p.access.tests, record.ListChanges()
	order := undo.Order{
		IsAutomatic: true, Worse: []string{model.CheckAccess}, Selection: p.run.Selection, Admins: tested.ListAdmins(tests.ListPreviouslyWorking()),
		Detection: undo.DetectFromConfig, // any run can repeat the access test
	}
	for order.Layer < tested.LayerRest {
		order.Layer++
		if order.Layer == tested.LayerRest || tested.HasLayer(changes, order.Layer) {
			orders = append(orders, order)
		}
	}
	if all := tested.ListAdmins(tests.Before.Filter(tests.MayGetIn)); len(all) > len(order.Admins) { // last resort: restore removed admins too
		order.Admins = all
		orders = append(orders, order)
	}
	return orders
}

// FindUnfinished returns the undo record of a run whose rollback was killed, if the admins are still locked out. Otherwise
// it returns nil.
func (p *Policy) FindUnfinished(ctx context.Context) *undo.Record {
	tests := &p.access.tests
	if !p.hasAccess() || tests.Former.Undoing == "" {
		return nil
	}
	tests.Before = tests.Former.Before
	record, _ := undo.Locate(p.run.State()).FindNext(true) // on error, the final access test reports the lockout
	if record == nil || record.Run() != tests.Former.Undoing {
		return nil
	}
	if isLockedOut := p.TestLockOut(context.WithoutCancel(ctx)); !isLockedOut {
		return nil
	}
	return record
}

// CompleteOrder adds to a run's first rollback request who lost access, and which working login must be preserved.
func (p *Policy) CompleteOrder(order *undo.Order, answers []verdict.Answer) {
	p.NameLostAdmins(order, answers)
	order.HasMoved = order.Login == "" && p.run.HasLogin && p.login.HasMoved()
	p.keepLoginConfig(order, answers)
}

// NameLostAdmins records in order the admins whose access the rollback may restore.
func (p *Policy) NameLostAdmins(order *undo.Order, answers []verdict.Answer) {
	isLastResort := p.RecordLostAdmins(order, answers, p.run.Record().HasChangedAccount)
	if isLastResort {
		p.run.WarnNow("no other admin is meant to stay, so the undo gives "+order.Login+" access again",
			"let another admin in first, or apply with --again --undo manual")
	}
}

// keepLoginConfig excludes sshd, PAM and sudo from the rollback while an admin can log in. A failed sshd or an invalid sudoers
// file is still rolled back.
func (p *Policy) keepLoginConfig(order *undo.Order, answers []verdict.Answer) {
	if !p.access.hasFinalTest || !p.access.tests.GetsIn() || order.IsLockOut() {
		return
	}
	order.KeepsLogin = true
	failed := p.listSSHD(func(id string) bool { return slices.Contains(order.Worse, id) })
	order.HasServerFailed = len(failed) > 0 || order.HasUnreachablePort()
	for _, a := range p.judge.ListRegressions(answers) {
		if a.ID == verdict.CheckSudoers {
			order.Faulty = a.Covers
		}
	}
}

// AfterUndo is called after each rollback. It reloads sshd if sshd may still be using the rolled-back configuration.
func (p *Policy) AfterUndo(ctx context.Context, order undo.Order, stayed []model.Stayed) {
	if p.mayHaveReadWrongFiles(ctx, order, stayed) {
		_ = sshd.Reload() // the host may use another ssh server
	}
	p.login.isFinal = slices.Contains(order.Worse, model.CheckLogin)
	p.access.isFresh.Store(false)
}

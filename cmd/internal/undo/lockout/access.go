package lockout

import (
	"context"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/settle-cm/settle/cmd/internal/undo/lockout/sshd"
	"github.com/settle-cm/settle/cmd/internal/undo/lockout/tested"
	"github.com/settle-cm/settle/model"
)

// The access test checks that the admins listed under `access` can log in. It runs before the first change, before a
// reboot, at the end, and after each automatic rollback. It never runs between two changes, when a correct edit may be half
// applied.

// accessState tracks a run's admin login tests. tests.List is nil if the manifest has no `access` section.
type accessState struct {
	tests            tested.Comparison
	begin            sync.Once
	isFresh          atomic.Bool // tests.Now is up to date
	hasFinalTest     bool
	hasUnresumedUndo bool // an error prevented resuming a killed rollback
	unsaved          error
	duration         time.Duration
}

func (p *Policy) readAccess() {
	list := p.run.Project.Whole.Access
	p.access.tests = tested.Comparison{Former: p.machine.Access, List: list, IsPartial: !p.run.Selection.SelectsAll()}
	p.outsiders.Outsiders = tested.Outsiders{Former: p.machine.Access, List: list, IsPartial: p.access.tests.IsPartial, Before: p.machine.Access.Exposure}
	// The access test replaces the lockout heuristics only if an admin passed it in the previous run, and passes again in
	// beginAccess.
	p.run.Project.TestsAccess.Store(list != nil && p.machine.Access.GetsIn && p.run.Undo == model.UndoAuto)
}

// ConfirmAccess reports whether the access test protects this run against a lockout. Unlike scope.Project.TestsAccess, it does
// not trust an earlier run's result: an apply runs its initial test now if necessary.
func (p *Policy) ConfirmAccess(ctx context.Context) bool {
	if p.run.Project.TestsAccess.Load() {
		p.beginAccess(ctx)
	}
	return p.run.Project.TestsAccess.Load()
}

func (p *Policy) hasAccess() bool { return p.access.tests.List != nil && !p.run.IsPlan }

func (p *Policy) runAccessTest(ctx context.Context) model.AccessRows {
	defer p.run.Progress.Await(model.CheckAccess)()
	began, tests := time.Now(), &p.access.tests
	rows := p.machine.TestAccess(ctx, tests.Former.Join(tests.List))
	p.access.duration += time.Since(began)
	return rows
}

// beginAccess runs the baseline access test before the first change, once. A run that continues an unfinished run reuses
// that run's baseline.
func (p *Policy) beginAccess(ctx context.Context) {
	if !p.hasAccess() {
		return
	}
	p.access.begin.Do(func() {
		tests := &p.access.tests
		if tests.Before == nil {
			var beside sync.WaitGroup
			beside.Go(func() { p.readOutsidersBaseline(ctx) })
			tests.Before = p.runAccessTest(ctx)
			beside.Wait()
			p.SaveBaseline("")
		}
		if !tests.Before.Has(model.AccessRoot) {
			p.run.Project.TestsAccess.Store(false)
		}
	})
}

// testAccess reruns the access test if tests.Now is stale, and reports whether a current result exists.
func (p *Policy) testAccess(ctx context.Context) bool {
	tests := &p.access.tests
	if !p.hasAccess() || tests.Before == nil && !tests.Former.IsEdited(tests.List) {
		return false
	}
	if ctx.Err() == nil && !p.access.isFresh.Load() {
		tests.Now = p.runAccessTest(ctx)
		if tests.IsLockOut() { // sshd, a firewall or a route may be in the middle of a reload
			_ = model.Sleep(ctx, time.Second) // a canceled test is discarded below
			tests.Now = p.runAccessTest(ctx)
		}
		p.access.isFresh.Store(ctx.Err() == nil)
	}
	return p.access.isFresh.Load()
}

// failsAccess reports whether the access test would fail the run.
func (p *Policy) failsAccess(ctx context.Context) bool {
	isTested := p.testAccess(ctx)
	return isTested && len(p.listAccessFailures()) > 0
}

func (p *Policy) listAccessFailures() model.AccessRows {
	tests := &p.access.tests
	if failures := tests.ListFailures(); len(failures) > 0 || !tests.IsLockOut() {
		return failures
	}
	return tests.ListPreviouslyWorking()
}

// ReloadSkippedSSHServer reloads sshd if the run skipped its pending refresh and the new configuration lets an admin log in. The
// access test reads only the configuration files, so the running sshd has to match them.
func (p *Policy) ReloadSkippedSSHServer(ctx context.Context) {
	if !p.hasAccess() || !p.run.HasAutoUndo() || !p.run.NeedsVerification() {
		return
	}
	postponed := p.run.ListPostponed()
	owed := p.listSSHD(func(id string) bool { return slices.Contains(postponed, id) })
	if len(owed) == 0 {
		return
	}
	if isTested := p.testAccess(ctx); !isTested || !p.access.tests.GetsIn() { // the new configuration may lock admins out
		return
	}
	if err := sshd.Reload(); err != nil {
		p.run.Warn("sshd has not read the files that the test of access has seen: "+err.Error(), "")
	} else {
		p.run.Note("settle has reloaded sshd for the test of access, although the run has left out "+model.ListPaths(owed), "")
	}
	p.access.isFresh.Store(false)
	p.judge.Expire()
}

// verifyAccess runs the access test after the last change, and reports it as a health check.
func (p *Policy) verifyAccess(ctx context.Context) {
	p.access.hasFinalTest = p.testAccess(ctx)
	if !p.access.hasFinalTest {
		return
	}
	tests, failures := &p.access.tests, p.listAccessFailures()
	check := model.CheckReport{ID: model.CheckAccess, Pos: tests.List.Pos, Status: p.findAccessStatus(), DurationMS: p.access.duration.Milliseconds()}
	check.Reason = p.run.Redact(strings.Join(tested.Describe(failures), "; "))
	gotIn := func(r model.AccessRow) bool { return tests.Before.OfAdmin(r.Admin).Has(model.AccessRoot) }
	if tests.IsLockOut() && tests.Before.Has(model.AccessRoot) || slices.ContainsFunc(failures, gotIn) {
		check.Before = model.CheckPassed
	}
	p.run.Report().Checks = append(p.run.Report().Checks, check)
	p.noteRows(model.AccessNo, "no access for ", failures)
	p.noteRows(model.AccessUnknown, "settle cannot test the access of ", failures)
	if len(tests.ListPreviouslyWorking()) > 0 && !tests.IsOpen() && !tests.IsLockOut() {
		p.run.WarnNow("an admin got in before this run, and settle can no longer tell whether one does", "try a login; settle access has the reasons")
	}
}

func (p *Policy) findAccessStatus() model.CheckStatus {
	switch {
	case len(p.listAccessFailures()) > 0:
		return model.CheckFailed
	case p.access.tests.GetsIn():
		return model.CheckPassed
	}
	return model.CheckUnasked
}

func (p *Policy) noteRows(result model.AccessResult, opening string, reported model.AccessRows) {
	isNoted := func(r model.AccessRow) bool { return r.Result == result && !slices.Contains(reported, r) }
	for _, phrase := range tested.Describe(p.access.tests.ListRows().Filter(isNoted)) {
		p.run.Note(opening+phrase, "")
	}
}

// reportAccess adds the final results of the access test to the report, after any rollback.
func (p *Policy) reportAccess(ctx context.Context) {
	if p.access.hasFinalTest {
		p.access.hasFinalTest = p.testAccess(ctx)
	}
	if !p.access.hasFinalTest {
		return
	}
	report, tests := p.run.Report(), &p.access.tests
	report.Access = tests.ListRows()
	report.Access.Redact(p.run.Redact)
	for i := range report.Checks {
		if c := &report.Checks[i]; c.ID == model.CheckAccess && report.IsUndone() {
			c.AfterUndo = p.findAccessStatus()
		}
	}
	switch all := slices.Concat(tests.ListRows(), tests.ListPreviouslyWorking()); {
	case tests.IsLockOut():
		p.run.WarnNow("no admin gets in any more", "keep any open session, and repair the cause that settle access names")
	case report.IsUndone() && tests.GetsIn() && p.findAccessStatus() == model.CheckFailed:
		p.run.Note("after the undo, these admins get in: "+strings.Join(tested.ListAdmins(all.Filter(tested.IsRoot)), ", "), "settle access says why the others do not")
	}
}

// FindUnfinishedUndoID returns the id of the run whose rollback was started but not finished, or "".
func (p *Policy) FindUnfinishedUndoID() string { return p.access.tests.Former.Undoing }

// SaveBaseline stores the baseline test results, so that the next run can continue if this one is killed. undoing is the id of
// the run being rolled back, or "".
func (p *Policy) SaveBaseline(undoing string) {
	if p.run.Journal == nil || !p.hasAccess() {
		return
	}
	open := p.access.tests.Former
	open.Before, open.Exposure, open.Undoing = p.access.tests.Before, p.outsiders.Before, undoing
	p.access.unsaved = p.run.Journal.SaveAccess(open.Encode())
}

// Save stores the access test results for the next run, or deletes them if the manifest has no `access` section.
func (p *Policy) Save() error {
	tests := &p.access.tests
	if tests.List == nil {
		return p.run.Journal.SaveAccess(nil)
	}
	if !p.outsiders.isVerified || p.run.NeedsVerification() || p.access.hasUnresumedUndo { // the next run verifies the changes
		return p.access.unsaved
	}
	next := tests.Former
	if p.access.hasFinalTest {
		next = tests.Remember()
	}
	p.outsiders.Remember(&next, p.outsiders.violations)
	return p.run.Journal.SaveAccess(next.Encode())
}

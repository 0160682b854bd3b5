package supervisor

import (
	"context"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/settle-cm/settle/cmd/internal/run/access"
	"github.com/settle-cm/settle/cmd/internal/run/sshd"
	"github.com/settle-cm/settle/cmd/internal/run/verdict"
	"github.com/settle-cm/settle/model"
)

// The key access is tested before the first change, before a reboot, at the end, and after each undo. It is not
// tested between two changes, where a right edit may be half done.

// accessState is what a run knows of the key access. Without the key, tests.List is nil.
type accessState struct {
	tests      access.Comparison
	begin      sync.Once
	isFresh    atomic.Bool // nothing has changed since tests.Now
	isTrusted  atomic.Bool // an admin got in at the last test of an earlier run, and before the first change
	hasVerdict bool
	mayOweUndo bool // an error has kept the run from continuing a killed undo
	unsaved    error
	duration   time.Duration
}

func (s *Supervisor) readAccess() {
	list := s.opts.Project().Whole.Access
	s.access.tests = access.Comparison{Former: s.opts.Access, List: list, IsPartial: !s.opts.Selection.SelectsAll()}
	s.access.isTrusted.Store(list != nil && s.opts.Access.GetsIn && s.opts.Mode == model.UndoAuto)
}

// TestsAccess reports whether the test of the key access takes the place of the guesses about logins.
func (s *Supervisor) TestsAccess() bool { return s.access.isTrusted.Load() }

// ConfirmAccess is TestsAccess for a change that must not rely on an earlier run. It brings the first test of an apply forward.
func (s *Supervisor) ConfirmAccess(ctx context.Context) bool {
	if s.TestsAccess() {
		s.beginAccess(ctx)
	}
	return s.TestsAccess()
}

func (s *Supervisor) hasAccess() bool { return s.access.tests.List != nil && !s.opts.IsPlan }

func (s *Supervisor) runAccessTest(ctx context.Context) model.AccessRows {
	defer s.opts.Await(model.CheckAccess)()
	began, tests := time.Now(), &s.access.tests
	rows := s.opts.TestAccess(ctx, tests.Former.Join(tests.List))
	s.access.duration += time.Since(began)
	return rows
}

// beginAccess makes the test before the first change, once. A run that has inherited changes has that test already.
func (s *Supervisor) beginAccess(ctx context.Context) {
	if !s.hasAccess() {
		return
	}
	s.access.begin.Do(func() {
		tests := &s.access.tests
		if tests.Before == nil {
			tests.Before = s.runAccessTest(ctx)
			s.saveOpenAccess("")
		}
		if !tests.Before.Has(model.AccessRoot) {
			s.access.isTrusted.Store(false)
		}
	})
}

// testAccess brings tests.Now up to date, and reports whether there is such a test.
func (s *Supervisor) testAccess(ctx context.Context) bool {
	tests := &s.access.tests
	if !s.hasAccess() || tests.Before == nil && !tests.Former.IsEdited(tests.List) {
		return false
	}
	if ctx.Err() == nil && !s.access.isFresh.Load() {
		tests.Now = s.runAccessTest(ctx)
		if tests.IsLockOut() { // sshd, a firewall or a route may be in the middle of a reload
			_ = verdict.Pause(ctx, time.Second) // after a signal, the test does not count
			tests.Now = s.runAccessTest(ctx)
		}
		s.access.isFresh.Store(ctx.Err() == nil)
	}
	return s.access.isFresh.Load()
}

// failsAccess reports whether the test would fail the run.
func (s *Supervisor) failsAccess(ctx context.Context) bool {
	isTested := s.testAccess(ctx)
	return isTested && len(s.listAccessFailures()) > 0
}

func (s *Supervisor) listAccessFailures() model.AccessRows {
	tests := &s.access.tests
	if failures := tests.ListFailures(); len(failures) > 0 || !tests.IsLockOut() {
		return failures
	}
	return tests.ListRelied()
}

// giveOwedRefresh has sshd read its files if the run has left out its refresh. The test sees only these files.
func (s *Supervisor) giveOwedRefresh(ctx context.Context) {
	if !s.hasAccess() || !s.undoes() || !s.NeedsVerdict() {
		return
	}
	postponed := s.listPostponed()
	owed := s.listSSHD(func(id string) bool { return slices.Contains(postponed, id) })
	if len(owed) == 0 {
		return
	}
	if isTested := s.testAccess(ctx); !isTested || !s.access.tests.GetsIn() { // these files must not come into force
		return
	}
	if err := sshd.Reload(); err != nil {
		s.opts.Warn("sshd has not read the files that the test of access has seen: "+err.Error(), "")
	} else {
		s.opts.Note("settle has reloaded sshd for the test of access, although the run has left out "+model.ListPaths(owed), "")
	}
	s.access.isFresh.Store(false)
	s.judge.Expire()
}

// judgeAccess adds the test after the last change to the checks of the report.
func (s *Supervisor) judgeAccess(ctx context.Context) {
	s.access.hasVerdict = s.testAccess(ctx)
	if !s.access.hasVerdict {
		return
	}
	tests, failures := &s.access.tests, s.listAccessFailures()
	check := model.CheckReport{ID: model.CheckAccess, Pos: tests.List.Pos, Status: s.findAccessStatus(), DurationMS: s.access.duration.Milliseconds()}
	check.Reason = s.opts.Project().Redactor.Redact(strings.Join(access.Describe(failures), "; "))
	gotIn := func(r model.AccessRow) bool { return tests.Before.OfAdmin(r.Admin).Has(model.AccessRoot) }
	if tests.IsLockOut() && tests.Before.Has(model.AccessRoot) || slices.ContainsFunc(failures, gotIn) {
		check.Before = model.CheckPassed
	}
	s.opts.Report.Checks = append(s.opts.Report.Checks, check)
	s.noteRows(model.AccessNo, "no access for ", failures)
	s.noteRows(model.AccessUnknown, "settle cannot test the access of ", failures)
	if len(tests.ListRelied()) > 0 && !tests.IsOpen() && !tests.IsLockOut() {
		s.opts.Insist("an admin got in before this run, and settle can no longer tell whether one does", "try a login; settle access has the reasons")
	}
}

func (s *Supervisor) findAccessStatus() model.CheckStatus {
	switch {
	case len(s.listAccessFailures()) > 0:
		return model.CheckFailed
	case s.access.tests.GetsIn():
		return model.CheckPassed
	}
	return model.CheckUnasked
}

func (s *Supervisor) noteRows(result model.AccessResult, opening string, reported model.AccessRows) {
	isNoted := func(r model.AccessRow) bool { return r.Result == result && !slices.Contains(reported, r) }
	for _, phrase := range access.Describe(s.access.tests.ListRows().Filter(isNoted)) {
		s.opts.Note(opening+phrase, "")
	}
}

// reportAccess adds the last rows to the report, after any undo.
func (s *Supervisor) reportAccess(ctx context.Context) {
	if s.access.hasVerdict {
		s.access.hasVerdict = s.testAccess(ctx)
	}
	if !s.access.hasVerdict {
		return
	}
	report, tests := s.opts.Report, &s.access.tests
	report.Access = tests.ListRows()
	report.Access.Redact(s.opts.Project().Redactor.Redact)
	for i := range report.Checks {
		if c := &report.Checks[i]; c.ID == model.CheckAccess && report.IsUndone() {
			c.AfterUndo = s.findAccessStatus()
		}
	}
	switch all := slices.Concat(tests.ListRows(), tests.ListRelied()); {
	case tests.IsLockOut():
		s.opts.Insist("no admin gets in any more", "keep any open session, and repair the cause that settle access names")
	case report.IsUndone() && tests.GetsIn() && s.findAccessStatus() == model.CheckFailed:
		s.opts.Note("after the undo, these admins get in: "+strings.Join(access.ListAdmins(all.Filter(access.IsRoot)), ", "), "settle access says why the others do not")
	}
}

// notePAM tells a plan that the test will not see its changes of PAM.
func (s *Supervisor) notePAM() {
	list := s.access.tests.List
	if list == nil || list.Login || !s.opts.IsPlan {
		return
	}
	isOfPAM := func(c model.Claim) bool { return c.Role != model.RoleNeeds && ofPAM().MatchString(c.Name) }
	var ids []string
	for n := range s.walked.Decisions {
		if o := &s.walked.Decisions[n]; o.Pending && slices.ContainsFunc(s.walked.Manifest.Resources[n].Objects, isOfPAM) {
			ids = append(ids, o.ID)
		}
	}
	if ids != nil {
		s.opts.Note("the test of access does not run PAM, so it will not see a mistake in "+model.ListPaths(ids), "write login: true under access")
	}
}

var ofPAM = model.Pattern(`^/etc/(pam\.|security/)|^(libpam-|pam_|pam$)`)

// saveOpenAccess saves what the next run needs if this one is killed.
func (s *Supervisor) saveOpenAccess(undoing string) {
	if s.opts.Journal == nil || !s.hasAccess() {
		return
	}
	open := s.access.tests.Former
	open.Before, open.Undoing = s.access.tests.Before, undoing
	s.access.unsaved = s.opts.Journal.SaveAccess(open.Encode())
}

// saveAccess saves the last test. A manifest without the key has none.
func (s *Supervisor) saveAccess() error {
	switch tests := &s.access.tests; {
	case tests.List == nil:
		return s.opts.Journal.SaveAccess(nil)
	case !s.access.hasVerdict || s.NeedsVerdict() || s.access.mayOweUndo: // the next run judges the changes
		return s.access.unsaved
	default:
		next := tests.Remember()
		return s.opts.Journal.SaveAccess(next.Encode())
	}
}

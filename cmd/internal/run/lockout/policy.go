package lockout

import (
	"context"
	"slices"

	"github.com/settle-cm/settle/cmd/internal/run/lockout/guessed"
	"github.com/settle-cm/settle/cmd/internal/run/lockout/sshd"
	"github.com/settle-cm/settle/cmd/internal/run/lockout/tested"
	"github.com/settle-cm/settle/cmd/internal/run/undo"
	"github.com/settle-cm/settle/cmd/internal/run/verdict"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/secret"
	"github.com/settle-cm/settle/providers/journal"
)

// Options are what a policy needs of its run.
type Options struct {
	Mode              model.UndoMode
	Selection         model.Selection
	IsPlan, IsOverSSH bool
	Login             Login // nil unless an apply has come over ssh
	HasNextLogin      bool  // the operator has named the login that is to confirm the run

	State   journal.Store
	Journal *journal.Journal // nil for a plan, and without state
	Report  *model.Report

	Machine
	Supervisor

	// Await shows that the run waits for a check, until the returned function is called.
	Await func(check string) (done func())
	// Note and Warn add to the report. Insist adds a warning that is printed with --quiet too, and Alert such a note.
	Note, Warn, Insist, Alert func(message, suggestion string)
}

// Machine is what a policy knows and asks of the machine.
type Machine struct {
	Access       tested.Memory
	TestAccess   func(context.Context, *model.Access) model.AccessRows
	Survey       func(ctx context.Context, admins []string) model.AccessSurvey
	FindOpenings func(context.Context, model.OpeningQuery) model.Openings
	AddFirewalls func([]model.Type) []model.Type // as in guessed.Options
}

// Supervisor is what a policy asks of the run. The answers change while that goes on.
type Supervisor struct {
	Current   func() (*model.Manifest, []model.Type)
	Redactor  func() *secret.Redactor
	Creations func() []*model.Creation
	Reversers func() map[string]model.Reverser // that have read nothing yet
	Judge     func() *verdict.Judge
	Record    func() *undo.Record // nil before the first change

	Undoes         func() bool     // the run takes itself back when it has made the machine worse
	NeedsVerdict   func() bool     // it has changed something, or an earlier one that was stopped
	FollowsLockOut func() bool     // an undone lock-out has its hold
	ListPostponed  func() []string // the resources that are owed a refresh which the run has not tried
	IsRefreshed    func(id string) bool
}

// Policy decides for one run whether it has locked anybody out, and what follows from that.
type Policy struct {
	guessed.Guesses

	opts      Options
	access    accessState
	outsiders outsidersState
	login     loginState
}

// New returns the policy of a run.
func New(opts Options) *Policy {
	p := &Policy{opts: opts}
	p.readAccess()
	p.Guesses = guessed.New(guessed.Options{
		Current: opts.Current, Creations: opts.Creations, Reversers: opts.Reversers, AddFirewalls: opts.AddFirewalls,
		HasAccount: guessed.HasAccount, RunsSSHD: sshd.IsActive,
		IsOverSSH: opts.IsOverSSH, HasLogin: p.HasLogin, FollowsLockOut: opts.FollowsLockOut, IsOff: p.TestsAccess,
	})
	return p
}

func (p *Policy) findManifest() *model.Manifest {
	whole, _ := p.opts.Current()
	return whole
}

// Start is called when the record of the run is open. mayOweUndo says that an error has kept it from continuing a killed undo.
func (p *Policy) Start(mayOweUndo bool) {
	p.access.mayOweUndo = mayOweUndo
	if p.opts.NeedsVerdict() { // the run has inherited changes
		p.access.tests.Before = p.opts.Access.Before
	}
}

// Begin is called before each change. The first call asks who gets in.
func (p *Policy) Begin(ctx context.Context) {
	p.ProveLogin(ctx)
	p.beginAccess(ctx)
	p.access.isFresh.Store(false)
}

// ObjectToReboot returns the id of the test of logins that keeps a reboot from acting, or "".
func (p *Policy) ObjectToReboot(ctx context.Context) string {
	if fails := p.failsAccess(ctx); fails {
		return model.CheckAccess
	}
	if lost := p.confirmLogin(ctx); lost != nil {
		return model.CheckLogin
	}
	if foreseen := p.foreseeLockOut(ctx); len(foreseen) > 0 {
		return foreseen[0].ID
	}
	return ""
}

// AskLogin returns what the login of a run over ssh says after the last change, if that is bad.
func (p *Policy) AskLogin(ctx context.Context) []verdict.Answer {
	if lost := p.confirmLogin(ctx); lost != nil {
		return []verdict.Answer{p.answerLogin(ctx, lost)}
	}
	return p.foreseeLockOut(ctx)
}

// AskAfterUndo asks the login again, and what was foreseen of it.
func (p *Policy) AskAfterUndo(ctx context.Context) (answers []verdict.Answer) {
	if p.HasLogin() {
		answers = append(answers, p.confirmLoginAfterUndo(ctx))
	}
	isForeseen := func(id string) bool { return id == model.CheckAdmin || id == model.CheckSudo }
	if slices.ContainsFunc(p.opts.Report.Undo.Worse, isForeseen) {
		answers = append(answers, p.opts.Judge().ForeseeAdmins(ctx)...)
	}
	return answers
}

// Judge adds the test of access after the last change to the report, and the notes on PAM and sudoers.
// decisions has one for each of the resources.
func (p *Policy) Judge(ctx context.Context, resources []model.Resource, decisions []model.Result, answers []verdict.Answer) {
	var changed, pending []model.Resource
	for n := range decisions {
		if decisions[n].Status == model.Changed {
			changed = append(changed, resources[n])
		} else if decisions[n].Pending {
			pending = append(pending, resources[n])
		}
	}
	p.judgeAccess(ctx)
	p.notePAM(changed, pending)
	p.noteSudoers(ctx, changed, answers)
}

// Finish completes the report, after any undo.
func (p *Policy) Finish(ctx context.Context) {
	p.reportAccess(ctx)
	p.judgeOutsiders(ctx)
}

package lockout

import (
	"context"
	"slices"

	"github.com/settle-cm/settle/cmd/internal/run/lockout/guessed"
	"github.com/settle-cm/settle/cmd/internal/run/lockout/sshd"
	"github.com/settle-cm/settle/cmd/internal/run/lockout/tested"
	"github.com/settle-cm/settle/cmd/internal/run/scope"
	"github.com/settle-cm/settle/cmd/internal/run/verdict"
	"github.com/settle-cm/settle/model"
)

// Machine is what a policy knows and asks of the machine.
type Machine struct {
	Access       tested.Memory
	TestAccess   func(context.Context, *model.Access) model.AccessRows
	Survey       func(ctx context.Context, admins []string) model.AccessSurvey
	FindOpenings func(context.Context, model.OpeningQuery) model.Openings
	AddFirewalls func([]model.Type) []model.Type // as in guessed.Machine
}

// Policy decides for one run whether it has locked anybody out, and what follows from that.
type Policy struct {
	guessed.Guesses

	run     *scope.Run
	machine Machine
	judge   *verdict.Judge // nil until Consult

	access    accessState
	outsiders outsidersState
	login     loginState
}

// New returns the policy of a run. login is nil unless an apply has come over ssh.
func New(run *scope.Run, machine Machine, login Login) *Policy {
	p := &Policy{run: run, machine: machine}
	p.login.Login = login
	p.readAccess()
	p.Guesses = guessed.New(run, guessed.Machine{
		AddFirewalls: machine.AddFirewalls, Reversers: run.NewReversers, HasAccount: guessed.HasAccount, RunsSSHD: sshd.IsActive,
	})
	return p
}

// Consult gives the policy the judge of its run, before the first change. The judge is made later, and asks the policy in turn.
func (p *Policy) Consult(judge *verdict.Judge) { p.judge = judge }

// Start is called when the record of the run is open. mayOweUndo says that an error has kept it from continuing a killed undo.
func (p *Policy) Start(mayOweUndo bool) {
	p.access.mayOweUndo = mayOweUndo
	if p.run.NeedsVerdict() { // the run has inherited changes
		p.access.tests.Before = p.machine.Access.Before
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
	if p.run.HasLogin {
		answers = append(answers, p.confirmLoginAfterUndo(ctx))
	}
	isForeseen := func(id string) bool { return id == model.CheckAdmin || id == model.CheckSudo }
	if slices.ContainsFunc(p.run.Report().Undo.Worse, isForeseen) {
		answers = append(answers, p.judge.ForeseeAdmins(ctx)...)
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

package lockout

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/settle-cm/settle/cmd/internal/undo"
	"github.com/settle-cm/settle/cmd/internal/undo/lockout/sshd"
	"github.com/settle-cm/settle/cmd/internal/undo/verdict"
	"github.com/settle-cm/settle/model"
)

// sshd loads its configuration only when it is refreshed. Until then, neither its port nor a new login reveals the effect
// of changed files.

// RunChecks runs the health checks after a run. While a refresh of sshd is pending, it ignores a failed port check, because
// the socket may still use the old port, and starts sshd to keep that port open.
func (p *Policy) RunChecks(ctx context.Context) []verdict.Answer {
	answers := p.judge.RunChecks(ctx)
	lags := func(a verdict.Answer) bool {
		return a.ID == model.CheckPort && !a.IsOfFirewall && p.judge.IsRegression(a)
	}
	if !slices.ContainsFunc(answers, lags) || !p.run.NeedsVerification() {
		return answers
	}
	postponed := p.run.ListPostponed()
	if len(p.listSSHD(func(id string) bool { return slices.Contains(postponed, id) })) == 0 {
		return answers
	}
	hasWoken := sshd.Wake()
	if hasWoken {
		p.run.Note("settle has started sshd, because its socket alone stops listening at a daemon-reload; "+
			"if there has been one, sshd has its new port now", "")
		p.judge.Expire()
		answers = p.judge.RunChecks(ctx)
	}
	return slices.DeleteFunc(answers, lags)
}

// listSSHD returns the ids of the resources that claim an sshd unit and satisfy isChosen.
func (p *Policy) listSSHD(isChosen func(id string) bool) (ids []string) {
	whole := p.run.Project.Whole
	for i := range whole.Resources {
		r := &whole.Resources[i]
		if slices.ContainsFunc(r.Objects.Claims, isUnitOfSSHD) && isChosen(r.ID()) {
			ids = append(ids, r.ID())
		}
	}
	return ids
}

func isUnitOfSSHD(c model.Claim) bool {
	name, _, _ := strings.Cut(c.Name, ".")
	return c.Kind == model.ObjectUnit && (name == "ssh" || name == "sshd")
}

// predictLockOut returns failed checks if a run over ssh wrote configuration that will lock out the admins or the current
// user once sshd loads it.
func (p *Policy) predictLockOut(ctx context.Context) []verdict.Answer {
	if !p.run.HasLogin || !p.run.NeedsVerification() {
		return nil
	}
	if !p.run.Record().HasChangedAfter("sshd", p.listSSHD(p.run.IsRefreshed)) {
		return nil
	}
	isOfFormerLogin := func(a verdict.Answer) bool { return a.Account != "" && p.login.HasMoved() }
	answers := slices.DeleteFunc(p.judge.PredictAdmins(ctx), isOfFormerLogin)
	for i := range answers {
		a := &answers[i]
		if err := predictLogin(p.login.Login, a.Admins); err != nil {
			a.Account = p.login.User()
			a.Err = fmt.Errorf("once sshd has read its files: %w", err)
		}
	}
	return p.judge.ListRegressions(answers)
}

// predictLogin returns an error if the login that confirmed the run will fail once sshd reloads. The --next-login user may
// not have been an admin before.
func predictLogin(login Login, admins verdict.Admins) error {
	for _, u := range admins.Lost {
		switch {
		case u.Name == login.NextUser():
			return u.Err
		case !login.HasMoved() && u.Name == login.User():
			return fmt.Errorf("%w; if the run is meant to move the login, give --next-login and --again", u.Err)
		}
	}
	for _, u := range admins.Users {
		if u.Name == login.NextUser() && u.Excludes != "" {
			return fmt.Errorf("%s in sshd_config keeps %s out", u.Excludes, u.Name)
		}
	}
	return nil
}

// mayHaveReadWrongFiles reports whether sshd needs a reload after a rollback. A command or a daemon-reload may have loaded
// the bad configuration, and a rollback repeats neither.
func (p *Policy) mayHaveReadWrongFiles(ctx context.Context, order undo.Order, stayed []model.Stayed) bool {
	if order.HasUnreachablePort() && p.shouldReloadForPorts(ctx) {
		return true
	}
	isCommand := func(s model.Stayed) bool { return strings.HasPrefix(s.ID, "exec#") }
	return slices.Contains(order.Worse, model.CheckAdmin) && slices.ContainsFunc(stayed, isCommand)
}

// shouldReloadForPorts reports whether sshd should be reloaded to listen on its configured ports.
func (p *Policy) shouldReloadForPorts(ctx context.Context) bool {
	lockOut := verdict.ReadLockOut(ctx, p.machine.AddFirewalls(p.run.Project.Types))
	if lockOut.Now != nil { // a firewall blocks its current ports
		return true
	}
	return sshd.HasSocket() && lockOut.Later == nil
}

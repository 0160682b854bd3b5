package run

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/settle-cm/settle/cmd/internal/run/sshd"
	"github.com/settle-cm/settle/cmd/internal/run/verdict"
	"github.com/settle-cm/settle/model"
)

// askWithPort returns the answers after a run. While sshd waits for its refresh, its socket need not
// have followed the port yet, and sshd has to hold the former one open.
func (s *supervisor) askWithPort(ctx context.Context) []verdict.Answer {
	answers := s.judge.Ask(ctx)
	lags := func(a verdict.Answer) bool { return a.ID == model.CheckPort && !a.IsOfFirewall && s.judge.IsWorse(a) }
	if !slices.ContainsFunc(answers, lags) || !s.needsVerdict() {
		return answers
	}
	postponed := s.listPostponed()
	waits := func(r model.Resource) bool {
		return slices.Contains(postponed, r.ID()) && slices.ContainsFunc(r.Objects, isUnitOfSSHD)
	}
	if !slices.ContainsFunc(s.l.Whole.Resources, waits) {
		return answers
	}
	if sshd.Wake() {
		s.note("settle has started sshd, because its socket alone stops listening at a daemon-reload; if there has been one, sshd has its new port now", "")
		s.judge.Expire()
		answers = s.judge.Ask(ctx)
	}
	return slices.DeleteFunc(answers, lags)
}

// foreseeLockOut returns the failed signs of the admins, if a run over ssh has left files that lock them or its caller out once sshd reads them.
func (s *supervisor) foreseeLockOut(ctx context.Context) []verdict.Answer {
	if !s.login.isProven || !s.needsVerdict() {
		return nil
	}
	var services []string
	for i := range s.l.Whole.Resources {
		r := &s.l.Whole.Resources[i]
		_, isRefreshed := s.refreshed.Load(r.ID())
		if isRefreshed && slices.ContainsFunc(r.Objects, isUnitOfSSHD) {
			services = append(services, r.ID())
		}
	}
	if !s.recorder.Record().ConfiguresSSHDAfter(services) {
		return nil
	}
	answers := s.judge.ForeseeAdmins(ctx)
	for i := range answers {
		a := &answers[i]
		at := slices.IndexFunc(a.Admins.Lost, func(u model.Admin) bool { return u.Name == s.Login.User() })
		if at >= 0 && !s.Login.HasMoved() {
			a.Account, a.Err = s.Login.User(), fmt.Errorf("once sshd has read its files: %w; if the run is meant to move the login, give --next-login and --again", a.Admins.Lost[at].Err)
		}
	}
	return slices.DeleteFunc(answers, func(a verdict.Answer) bool { return !s.judge.IsWorse(a) || a.Account != "" && s.Login.HasMoved() })
}

// mayFollowFiles reports whether sshd is to take the ports of its files: it is out of reach, or it has a socket and the firewall admits them.
func (r *run) mayFollowFiles(ctx context.Context) bool {
	lockOut := verdict.ReadLockOut(ctx, addFirewalls(r.l.Source, r.l.types))
	return lockOut.Now != nil || sshd.HasSocket() && lockOut.Later == nil
}

func isUnitOfSSHD(c model.Claim) bool {
	name, _, _ := strings.Cut(c.Name, ".")
	return c.Kind == model.ObjectUnit && (name == "ssh" || name == "sshd")
}

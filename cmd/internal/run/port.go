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
	answers := slices.DeleteFunc(s.judge.ForeseeAdmins(ctx), func(a verdict.Answer) bool { return a.Account != "" && s.Login.HasMoved() })
	for i := range answers {
		a := &answers[i]
		err := s.foreseeLogin(a.Admins)
		if err != nil {
			a.Account, a.Err = s.Login.User(), fmt.Errorf("once sshd has read its files: %w", err)
		}
	}
	return slices.DeleteFunc(answers, func(a verdict.Answer) bool { return !s.judge.IsWorse(a) })
}

// foreseeLogin returns why the login that has confirmed the run will fail. The next user may have been no admin before.
func (s *supervisor) foreseeLogin(admins verdict.Admins) error {
	for _, u := range admins.Lost {
		switch {
		case u.Name == s.Login.NextUser():
			return u.Err
		case !s.Login.HasMoved() && u.Name == s.Login.User():
			return fmt.Errorf("%w; if the run is meant to move the login, give --next-login and --again", u.Err)
		}
	}
	for _, u := range admins.Users {
		if u.Name == s.Login.NextUser() && u.Excludes != "" {
			return fmt.Errorf("%s in sshd_config keeps %s out", u.Excludes, u.Name)
		}
	}
	return nil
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

package run

import (
	"context"
	"slices"
	"strings"

	"github.com/settle-cm/settle/cmd/internal/run/sshd"
	"github.com/settle-cm/settle/cmd/internal/run/verdict"
	"github.com/settle-cm/settle/model"
)

// askWithPort returns the answers after a run. One that is unfinished is not undone for the port of sshd, so sshd
// has to hold its ports open meanwhile. That port does not count at all while sshd waits for its refresh.
func (s *supervisor) askWithPort(ctx context.Context) []verdict.Answer {
	answers := s.judge.Ask(ctx)
	isOfPort := func(a verdict.Answer) bool { return a.ID == model.CheckPort && s.judge.IsWorse(a) }
	if !slices.ContainsFunc(answers, isOfPort) || !s.needsVerdict() {
		return answers
	}
	postponed := s.listPostponed()
	if (len(postponed) > 0 || !s.Selection.SelectsAll()) && sshd.Wake() {
		s.note("settle has started sshd, because its socket alone stops listening at a daemon-reload; if there has been one, sshd has its new port now", "")
		s.judge.Expire()
		answers = s.judge.Ask(ctx)
	}
	waits := func(r model.Resource) bool {
		return slices.Contains(postponed, r.ID()) && slices.ContainsFunc(r.Objects, isUnitOfSSHD)
	}
	if slices.ContainsFunc(s.l.Whole.Resources, waits) {
		return slices.DeleteFunc(answers, isOfPort)
	}
	return answers
}

func isUnitOfSSHD(c model.Claim) bool {
	name, _, _ := strings.Cut(c.Name, ".")
	return c.Kind == model.ObjectUnit && (name == "ssh" || name == "sshd")
}

package guessed

import (
	"cmp"
	"context"
	"slices"

	"github.com/settle-cm/settle/cmd/internal/run/verdict"
	"github.com/settle-cm/settle/model"
)

// firewall is what the last call of AddSigns has learned of the firewalls.
type firewall struct {
	reached    []string // as in model.LockOut
	admitsPort bool     // there may be a firewall, and none closes the port of sshd
}

// AddSigns fails the sign of sshd's port when a firewall closes that port, and adds whether an admin is left.
func (g *guesser) AddSigns(ctx context.Context, before verdict.Before, signs []verdict.Answer) []verdict.Answer {
	p := past(before)
	types := g.machine.AddFirewalls(g.run.Project.Types)
	lockOut := verdict.ReadLockOut(ctx, types, p.list(reachedPrefix)...)
	g.firewall = firewall{}
	if model.ComparesSSHSources.In(g.run.Project.Whole.Edition) {
		g.firewall.reached = lockOut.Reached
	}
	port := slices.IndexFunc(signs, func(a verdict.Answer) bool { return a.ID == model.CheckPort })
	switch closure := g.findClosure(p, lockOut); {
	case port < 0:
	case closure != nil:
		signs[port].Err = closure
		signs[port].IsOfFirewall = true
	case lockOut.Now == nil:
		g.firewall.admitsPort = slices.ContainsFunc(types, func(t model.Type) bool { return t.ReadLockOut != nil })
	}
	if g.run.HasLogin { // it tells more
		return signs
	}
	return append(signs, g.askAdmins(ctx, p, lockOut.Now)...)
}

// findClosure returns the failure of the port's sign, or nil. A port that is closed now is a matter for the
// login or the admins, as long as the run has either.
func (g *guesser) findClosure(p past, lockOut model.LockOut) error {
	if p[reachableKey] && !g.run.HasLogin {
		return cmp.Or(lockOut.Now, lockOut.Later)
	}
	return lockOut.Later
}

func (g *guesser) rememberFirewall(p past) {
	p.add(reachedPrefix, g.firewall.reached)
	hasBetterSign := g.run.HasLogin || p.hadAdmin() || g.isOff()
	if hasBetterSign || !g.firewall.admitsPort {
		return
	}
	// An sshd that the run first starts behind a firewall has taken no one's login.
	p[reachableKey] = g.machine.RunsSSHD()
}

package guessed

import (
	"cmp"
	"context"
	"slices"

	"github.com/settle-cm/settle/cmd/internal/undo/verdict"
	"github.com/settle-cm/settle/model"
)

// firewall is the firewall state read by the last AddBuiltinChecks call.
type firewall struct {
	reached    []string // see model.LockOut.Reached
	admitsPort bool     // a firewall may exist, but none blocks sshd's port
}

// AddBuiltinChecks implements verdict.Access. It fails the sshd port check if a firewall blocks that port, and appends the check
// that an admin can log in.
func (g *guesser) AddBuiltinChecks(ctx context.Context, before verdict.Before, signs []verdict.Answer) []verdict.Answer {
	p := baseline(before)
	types := g.machine.AddFirewalls(g.run.Project.Types)
	lockOut := verdict.ReadLockOut(ctx, types, p.list(reachedPrefix)...)
	g.firewall = firewall{reached: lockOut.Reached}
	port := slices.IndexFunc(signs, func(a verdict.Answer) bool { return a.ID == model.CheckPort })
	switch closure := g.findFirewallError(p, lockOut); {
	case port < 0:
	case closure != nil:
		signs[port].Err = closure
		signs[port].IsOfFirewall = true
	case lockOut.Now == nil:
		g.firewall.admitsPort = slices.ContainsFunc(types, func(t model.Type) bool { return t.ReadLockOut != nil })
	}
	if g.run.HasLogin { // a real login is the better test
		return signs
	}
	return append(signs, g.checkAdmins(ctx, p, lockOut.Now)...)
}

// findFirewallError returns the firewall error that fails the sshd port check, or nil. A port that is already blocked counts only
// if neither the login check nor the admin check would catch it.
func (g *guesser) findFirewallError(p baseline, lockOut model.LockOut) error {
	if p[reachableKey] && !g.run.HasLogin {
		return cmp.Or(lockOut.Now, lockOut.Later)
	}
	return lockOut.Later
}

func (g *guesser) rememberFirewall(p baseline) {
	p.add(reachedPrefix, g.firewall.reached)
	hasBetterSign := g.run.HasLogin || p.hadAdmin() || g.isOff()
	if hasBetterSign || !g.firewall.admitsPort {
		return
	}
	// If sshd was not running before the run, a firewall cannot take away anyone's login.
	p[reachableKey] = g.machine.RunsSSHD()
}

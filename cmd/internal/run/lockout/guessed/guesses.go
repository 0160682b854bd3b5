// Package guessed has what a run guesses about logins, behind the interface [Guesses]. Add no rules here. Without the key access, a manifest
// does not say who is meant to stay an admin, or from where, and a timer has no login to try.
//
// Take a timer whose run removes the leaver ben, and mistypes the key of ann, the only other admin:
//
//  1. Before the first change, the judge has [Guesses] read the admins and remember them: ann and ben (admins.go).
//     It also remembers from where each may log in (reach.go), and what the firewalls let through (firewall.go).
//  2. After the run no admin is left, so check:settle/admin is worse, and the supervisor orders an undo.
//  3. ben has left the manifest, so the order names only ann as lost (lost.go).
//  4. The undo returns her key. ben's account stays removed, and so does his line in a shared file of sudoers (leavers.go).
//  5. If she still cannot log in, the supervisor asks whom to try next (lost.go).
//
// Had a run over ssh made that mistake, a timer might not notice it when it repeats it. So the hold of that
// undo would be stricter for the timer (unseen.go).
package guessed

import (
	"os/user"
	"slices"

	"github.com/settle-cm/settle/cmd/internal/run/scope"
	"github.com/settle-cm/settle/cmd/internal/run/undo"
	"github.com/settle-cm/settle/cmd/internal/run/verdict"
	"github.com/settle-cm/settle/model"
)

// Guesses is what the policy asks during a run. An undo asks only [FindLeavers].
type Guesses interface {
	verdict.Access

	// NameLost tells the order for an undo of a record which admins have lost their access. isLastResort says that
	// it has set Order.Login to an account which the run has closed, and which may be that of a leaver.
	NameLost(order *undo.Order, answers []verdict.Answer, isAccountChanged func(name string) bool) (isLastResort bool)
	// FindFallback returns whom to let in after an undo that has left no admin, or "". tried has the former
	// choices in their order, at least one.
	FindFallback(worse []verdict.Answer, tried []string) string

	// Sight returns how much of a lock-out this run can notice.
	Sight() undo.Sight
	// FindUnseen returns the stricter rules for a hold whose lock-out this run might not notice. Else it returns nil.
	FindUnseen(hold *undo.Hold) *Unseen
}

// Machine is what the guesses ask of the machine, beside the types of the run.
type Machine struct {
	// AddFirewalls adds the types that can lock the admins out although the manifest does not use them.
	AddFirewalls func([]model.Type) []model.Type
	Reversers    func() map[string]model.Reverser // that have read nothing yet
	HasAccount   func(name string) bool
	RunsSSHD     func() bool
}

// New returns the guesses of one run.
func New(run *scope.Run, machine Machine) Guesses { return &guesser{run: run, machine: machine} }

type guesser struct {
	run      *scope.Run
	machine  Machine
	firewall firewall
}

// isOff reports whether the test of the key access takes the place of the last admin. FindUnseen still answers
// then: it matters only after a lock-out that this test has missed.
func (g *guesser) isOff() bool { return g.run.TestsAccess.Load() }

// HasAccount is Machine.HasAccount for this machine.
func HasAccount(name string) bool {
	_, err := user.Lookup(name)
	return err == nil
}

// isLeaver reports whether a user has left the manifest. The checks are asked before the account is pruned.
func (g *guesser) isLeaver(name string) bool {
	return !g.machine.HasAccount(name) || g.hasLeft(model.UserObject(name))
}

// hasLeft reports whether settle has created an object that no resource asks for any more.
func (g *guesser) hasLeft(o model.Object) bool {
	if !slices.ContainsFunc(g.run.Memory.Creations, func(c *model.Creation) bool { return c.Object == o }) {
		return false
	}
	owns := func(c model.Claim) bool { return c.Object == o && c.Role == model.RoleOwns }
	return !slices.ContainsFunc(g.run.Project.Whole.Resources, func(r model.Resource) bool {
		return r.Off == "" && slices.ContainsFunc(r.Objects, owns)
	})
}

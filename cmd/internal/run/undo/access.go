package undo

import (
	"context"
	"slices"

	"github.com/settle-cm/settle/model"
)

// LeaverFinder guesses whose access an automatic undo returns, and whose it leaves. Package logins has the guesses.
type LeaverFinder interface {
	FindLeavers(order Order, changes []Change) Leavers
}

// Change is an object of a record, as far as it tells who has access.
type Change struct {
	Subject   model.Subject
	IsChanged bool

	// The rest is set only for a file of sudo or sshd that can be read.
	Former, Present []model.Grant
	FeedsWorse      bool // a service that has become worse subscribes to it
}

// Leavers is the answer of a LeaverFinder. The zero value changes nothing.
type Leavers struct {
	// Login is the admin whose access returns after a lock-out, if the order names none.
	Login string
	// Kept has the changes that stay, by their index. The value names the users whose access would change.
	Kept map[int]string
}

func (c *choice) askForLeavers(ctx context.Context, finder LeaverFinder) {
	changes := make([]Change, len(c.record.items))
	for n := range changes {
		changes[n] = c.describeChange(ctx, n)
	}
	leavers := finder.FindLeavers(c.order, changes)
	c.leavers = leavers.Kept
	if c.order.Login == "" {
		c.order.Login = leavers.Login
	}
}

func (c *choice) describeChange(ctx context.Context, n int) Change {
	it := c.record.items[n]
	change := Change{Subject: it.Subject, IsChanged: c.isChanged(n)}
	if it.Kind != model.ObjectPath || model.FindGrantor(it.Name) == "" || !c.knows(it) {
		return change
	}
	now, err := c.reversers[it.Reverser].Describe(ctx, it.Subject, "")
	if err != nil || now.Lasting != "" {
		return change
	}
	isWorse := func(id string) bool { return slices.Contains(c.order.Worse, id) }
	change.Former, change.Present = it.Former.Grants, now.Grants
	change.FeedsWorse = slices.ContainsFunc(c.listSubscribers(n), isWorse)
	return change
}

// HasChangedAccount reports whether the run has changed the account or the keys of a user.
func (r *Record) HasChangedAccount(user string) bool {
	return slices.ContainsFunc(r.items, func(it *item) bool { return it.Account == user && !it.isUnchanged() })
}

// MayCloseLogin reports whether a step has changed something that can close a login.
func (r *Record) MayCloseLogin() bool {
	isGate := func(n int) bool { return r.items[n].IsGate }
	return slices.ContainsFunc(r.listSteps(), func(s *step) bool {
		return s.Lasting != "" || slices.ContainsFunc(s.Items, isGate)
	})
}

// ConfiguresSSHDAfter reports whether a file of sshd has changed after the last change of some services.
func (r *Record) ConfiguresSSHDAfter(services []string) (isUnread bool) {
	isOfSSHD := func(n int) bool { return model.FindGrantor(r.items[n].Name) == "sshd" }
	for _, s := range r.listSteps() {
		switch {
		case slices.ContainsFunc(s.Items, isOfSSHD):
			isUnread = true
		case s.outcome == outcomeChanged && slices.Contains(services, s.ID):
			isUnread = false
		}
	}
	return isUnread
}

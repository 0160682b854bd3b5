package undo

import (
	"context"
	"slices"

	"github.com/settle-cm/settle/model"
)

// LoginPolicy decides how a rollback treats the objects that control who can log in. Package lockout implements it.
type LoginPolicy func(LoginPolicyInput) Rulings

// LoginPolicyInput is the input of a LoginPolicy.
type LoginPolicyInput struct {
	Order   Order
	Changes []Change // one for each item of the record
	HasPins bool     // the run made an irreversible change
}

// Change describes a recorded object for a LoginPolicy.
type Change struct {
	Subject model.UndoTarget
	ID      string // the resource that changed it

	IsChanged, CanRestore, IsRefresh, WasAbsent bool
	// Narrows is set for a firewall rule that the run has replaced with rules for fewer sources, and for those rules.
	Narrows bool

	Owners      []string // ids of all resources that changed it
	Subscribers []string // ids of their subscribers

	// The remaining fields are set only if Order.UsesHeuristics or Order.KeepsAccess, and only for a readable sudo or ssh
	// server file.
	Former, Present    []model.Grant
	RefreshesRegressed bool // a regressed service subscribes to the file
}

// Rulings are the result of a LoginPolicy.
type Rulings struct {
	Login   string   // replaces Order.Login
	Changes []Ruling // one for each of LoginPolicyInput.Changes
}

// Ruling is a LoginPolicy's decision for one object.
type Ruling struct {
	KeepReason  string // why the object is not rolled back, or ""
	EndsLockOut bool   // restoring it may let an admin log in, so irreversible changes do not block it
	Readmits    bool   // the report must say that restoring it may restore someone's access
}

// ListChanges returns a Change for each item of the record. Former, Present and RefreshesRegressed are not set.
func (r *Record) ListChanges() []Change {
	changes := make([]Change, len(r.items))
	narrowing := r.listNarrowing()
	for n, it := range r.items {
		changes[n] = Change{
			Subject: it.UndoTarget, ID: it.ID, CanRestore: it.canRestore(), IsRefresh: it.isRefresh(),
			WasAbsent: it.Former.IsAbsent, Narrows: narrowing[it.Object],
		}
	}
	for _, s := range r.listSteps() {
		for _, n := range s.Items {
			c := &changes[n]
			c.IsChanged = !r.items[n].isUnchanged()
			c.Owners, c.Subscribers = append(c.Owners, s.ID), append(c.Subscribers, s.Subscribers...)
		}
	}
	return changes
}

func (c *choice) askLoginPolicy(ctx context.Context, policy LoginPolicy) {
	changes := c.record.ListChanges()
	if c.order.UsesHeuristics() || c.order.KeepsAccess {
		for n := range changes {
			c.addGrants(ctx, n, &changes[n])
		}
	}
	rulings := policy(LoginPolicyInput{Order: c.order, Changes: changes, HasPins: len(c.pins) > 0})
	c.order.Login, c.rulings = rulings.Login, rulings.Changes
}

func (c *choice) addGrants(ctx context.Context, n int, change *Change) {
	it := c.record.items[n]
	if it.Kind != model.ObjectPath || model.FindGrantor(it.Name) == "" || !c.knows(it) {
		return
	}
	now, err := c.reversers[it.Reverser].Describe(ctx, it.UndoTarget, "")
	if err != nil || now.Lasting != "" {
		return
	}
	isWorse := func(id string) bool { return slices.Contains(c.order.Worse, id) }
	change.Former, change.Present = it.Former.Grants, now.Grants
	change.RefreshesRegressed = slices.ContainsFunc(c.listSubscribers(n), isWorse)
}

// HasChangedAccount reports whether the run changed a user's account or ssh keys.
func (r *Record) HasChangedAccount(user string) bool {
	return slices.ContainsFunc(r.items, func(it *item) bool { return it.Account == user && !it.isUnchanged() })
}

// MayCloseLogin reports whether the run changed an object that can affect logins, or made an irreversible change.
func (r *Record) MayCloseLogin() bool {
	isGate := func(n int) bool { return r.items[n].IsGate }
	return slices.ContainsFunc(r.listSteps(), func(s *step) bool {
		return s.Irreversible != "" || slices.ContainsFunc(s.Items, isGate)
	})
}

// HasChangedAfter reports whether a configuration file of program (the ssh server or sudo) changed after the last change or
// refresh of the given services.
func (r *Record) HasChangedAfter(program string, services []string) (isUnread bool) {
	isOfProgram := func(n int) bool { return model.FindGrantor(r.items[n].Name) == program }
	for _, s := range r.listSteps() {
		switch {
		case slices.ContainsFunc(s.Items, isOfProgram):
			isUnread = true
		case s.outcome == outcomeChanged && slices.Contains(services, s.ID):
			isUnread = false
		}
	}
	return isUnread
}

package undo

import (
	"context"
	"slices"

	"github.com/settle-cm/settle/model"
)

// LoginPolicy says what an undo does with the objects that decide who can log in. Package lockout has it.
type LoginPolicy func(Situation) Rulings

// Situation is what a LoginPolicy is told of an undo.
type Situation struct {
	Order   Order
	Changes []Change // one for each object of the record
	HasPins bool     // the run has made a change that cannot be undone
}

// Change is an object of a record, as far as it tells who has access.
type Change struct {
	Subject model.Subject
	ID      string // of its resource

	IsChanged, CanReturn, IsRefresh, WasAbsent bool

	Owners      []string // the ids of the steps that have changed it
	Subscribers []string // of these steps

	// The rest is set only if Order.IsGuessed, for a file with grants that can be read.
	Former, Present []model.Grant
	FeedsWorse      bool // a service that has become worse subscribes to it
}

// Rulings are the answer of a LoginPolicy.
type Rulings struct {
	Login   string   // takes the place of Order.Login
	Changes []Ruling // one for each of Situation.Changes
}

// Ruling is what a LoginPolicy says of one object.
type Ruling struct {
	Stays       string // why it does not go back, or ""
	EndsLockOut bool   // its return may let an admin in, so no pin keeps it
	Readmits    bool   // the report has to say that its return may give somebody access again
}

// ListChanges returns the objects of a record, without their grants.
func (r *Record) ListChanges() []Change {
	changes := make([]Change, len(r.items))
	for n, it := range r.items {
		changes[n] = Change{Subject: it.Subject, ID: it.ID, CanReturn: it.canReturn(), IsRefresh: it.isRefresh(), WasAbsent: it.Former.IsAbsent}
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
	if c.order.IsGuessed() {
		for n := range changes {
			c.addGrants(ctx, n, &changes[n])
		}
	}
	rulings := policy(Situation{Order: c.order, Changes: changes, HasPins: len(c.pins) > 0})
	c.order.Login, c.rulings = rulings.Login, rulings.Changes
}

func (c *choice) addGrants(ctx context.Context, n int, change *Change) {
	it := c.record.items[n]
	if it.Kind != model.ObjectPath || model.FindGrantor(it.Name) == "" || !c.knows(it) {
		return
	}
	now, err := c.reversers[it.Reverser].Describe(ctx, it.Subject, "")
	if err != nil || now.Lasting != "" {
		return
	}
	isWorse := func(id string) bool { return slices.Contains(c.order.Worse, id) }
	change.Former, change.Present = it.Former.Grants, now.Grants
	change.FeedsWorse = slices.ContainsFunc(c.listSubscribers(n), isWorse)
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

// HasChangedAfter reports whether a file of a program, as in model.FindGrantor, has changed after the last change of some services.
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

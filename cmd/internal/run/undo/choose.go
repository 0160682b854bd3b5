package undo

import (
	"cmp"
	"context"
	"slices"
	"sync"

	"github.com/settle-cm/settle/model"
)

// An undo takes back each object that a step of its order has changed, unless one of these rules
// says why the object stays. The first rule that applies gives the reason in the report.
// No rule is asked for an object without a description, such as a file that was too large (noteLasting).
// And the step of a chosen object may still keep it at its turn, where it would destroy data (model.Reverser).
var stayRules = []func(*choice, *candidate) *model.Stayed{
	(*choice).keepByRequest,
	(*choice).keepUnknownKind,

	// Only an automatic undo has these two.
	(*choice).keepNewPackageOrAccount,
	(*choice).keepForLogins,

	// --force overrides these two.
	(*choice).keepPinned,
	(*choice).keepChangedSince,
}

// choice is what an undo brings back, and what it leaves. Numbers are indexes of items.
type choice struct {
	record    *Record
	order     Order
	reversers map[string]model.Reverser

	owners    map[int][]*step     // the steps that have changed each item
	pins      map[string]string   // see findPins
	followers map[string][]string // see listFollowers
	rulings   []Ruling            // of the login policy, for each item

	chosen  []int        // without refreshes
	foreign map[int]bool // those of chosen that something else may have changed since the run
	stayed  []model.Stayed
	outside []string // as in model.UndoReport
}

// candidate is an item that goes back unless a rule keeps it.
type candidate struct {
	number int
	item   *item
	owners []*step
	// presence reads the object, once. Most rules decide without that.
	presence func() presence
}

// presence is how an object compares with what the run has found and left.
type presence int

const (
	isAsKnown    presence = iota // as the run has found it or left it, or it is never compared
	isForeign                    // something else has changed it
	mayBeForeign                 // the record cannot tell
)

func choose(ctx context.Context, r *Record, order Order, opts *Options) *choice {
	c := &choice{record: r, order: order, reversers: opts.Reversers, owners: map[int][]*step{}, foreign: map[int]bool{}}
	steps := r.listSteps()
	for _, s := range steps {
		for _, n := range s.Items {
			c.owners[n] = append(c.owners[n], s)
		}
	}
	c.pins = r.findPins()
	c.followers = c.listFollowers()
	c.askLoginPolicy(ctx, opts.Logins)
	for _, s := range steps {
		if order.names(s) {
			c.noteLasting(s)
		} else if c.leavesOutside(s) {
			c.outside = append(c.outside, s.ID)
		}
	}
	for n, it := range r.items {
		if it.canReturn() && slices.ContainsFunc(c.owners[n], order.names) {
			c.decide(ctx, n)
		}
	}
	return c
}

// noteLasting lists a step among those that stay, if it has done something that no item brings back.
func (c *choice) noteLasting(s *step) {
	switch lasting := c.record.findLasting(s); {
	case lasting != "":
		c.leave(model.Stayed{ID: s.ID, Reason: lasting})
	case s.Stays && len(s.Items) == 0:
		c.leave(model.Stayed{ID: s.ID, Reason: hasUndoFalse})
	case s.Remainder != "" && slices.ContainsFunc(s.Items, c.canReturn):
		c.leave(model.Stayed{ID: s.ID, Reason: s.Remainder})
	}
}

func (c *choice) canReturn(n int) bool { return c.record.items[n].canReturn() }

// leavesOutside reports whether an automatic undo leaves a change of a step that its order does not name.
func (c *choice) leavesOutside(s *step) bool {
	if !c.order.IsAutomatic || c.order.OnlyRefreshes {
		return false
	}
	isLeft := func(n int) bool { return c.canReturn(n) && !slices.ContainsFunc(c.owners[n], c.order.names) }
	return c.record.findLasting(s) != "" || slices.ContainsFunc(s.Items, isLeft)
}

// decide chooses an item, or lists it among those that stay.
func (c *choice) decide(ctx context.Context, n int) {
	cand := &candidate{number: n, item: c.record.items[n], owners: c.owners[n]}
	cand.presence = sync.OnceValue(func() presence { return c.readPresence(ctx, n) })
	for _, rule := range stayRules {
		if stayed := rule(c, cand); stayed != nil {
			c.leave(*stayed)
			return
		}
	}
	c.chosen = append(c.chosen, n)
	c.foreign[n] = cand.presence() != isAsKnown
}

// leave lists a change among those that stay. The items of one resource may have the same reason.
func (c *choice) leave(s model.Stayed) {
	if last := len(c.stayed) - 1; last < 0 || c.stayed[last] != s {
		c.stayed = append(c.stayed, s)
	}
}

func (cand *candidate) stay(reason string) *model.Stayed {
	return &model.Stayed{ID: cand.item.ID, Object: cand.item.Object, Reason: reason}
}

const hasUndoFalse = "it has undo: false"

// keepByRequest keeps an object when any resource that has changed it has undo: false.
func (*choice) keepByRequest(cand *candidate) *model.Stayed {
	for _, s := range cand.owners {
		if s.Stays {
			return &model.Stayed{ID: s.ID, Reason: hasUndoFalse}
		}
	}
	return nil
}

// keepUnknownKind keeps an object that a later version of settle has described.
func (c *choice) keepUnknownKind(cand *candidate) *model.Stayed {
	if c.knows(cand.item) {
		return nil
	}
	return cand.stay("this version of settle cannot read its snapshot")
}

func (c *choice) knows(it *item) bool {
	_, isKnown := c.reversers[it.Reverser]
	return isKnown
}

// keepNewPackageOrAccount keeps what seldom breaks a machine, and may have data by now.
func (c *choice) keepNewPackageOrAccount(cand *candidate) *model.Stayed {
	it := cand.item
	isKept := slices.Contains([]string{model.ObjectPackage, model.ObjectUser, model.ObjectGroup}, it.Kind)
	if !c.order.IsAutomatic || !it.Former.IsAbsent || !isKept {
		return nil
	}
	return cand.stay("an automatic undo removes no new " + it.Kind)
}

// keepForLogins keeps what the login policy does not let go back.
func (c *choice) keepForLogins(cand *candidate) *model.Stayed {
	if reason := c.rulings[cand.number].Stays; reason != "" {
		return cand.stay(reason)
	}
	return nil
}

// keepPinned keeps what belongs with a change that cannot be undone.
func (c *choice) keepPinned(cand *candidate) *model.Stayed {
	if c.order.Force || c.rulings[cand.number].EndsLockOut {
		return nil
	}
	id := cand.item.ID
	stayed := &model.Stayed{ID: id, NeedsForce: true}
	switch pin := c.findPin(cand); {
	case pin == "":
		return nil
	case pin != id && c.record.namesPin(pin, cand.owners):
		stayed.Reason = pin + " has run, and pins it"
	case pin != id:
		stayed.Reason = "it belongs with " + pin + ", which cannot be undone"
	case c.record.laterPins[id] != "":
		stayed.Reason = "a later change of it cannot be undone"
	default:
		stayed.Reason = "the rest of its change goes back only with undo --force"
	}
	return stayed
}

// keepChangedSince keeps what someone else has written after the run.
func (c *choice) keepChangedSince(cand *candidate) *model.Stayed {
	if c.order.Force || cand.presence() != isForeign {
		return nil
	}
	stayed := cand.stay("it has been changed since the run")
	stayed.NeedsForce = true
	return stayed
}

func (c *choice) readPresence(ctx context.Context, n int) presence {
	it := c.record.items[n]
	if it.Former.Sum == "" {
		return isAsKnown
	}
	sum, err := it.readSum(ctx, c.reversers)
	after := cmp.Or(it.after, it.own) // a killed run has sealed nothing
	switch {
	case err != nil: // an earlier step may end the error, as by starting a server
		return mayBeForeign
	case sum == after || sum == it.Former.Sum:
		return isAsKnown
	case after == "": // the run was killed while it changed the object
		return mayBeForeign
	case slices.Contains(c.record.tried, n): // a killed undo may have left the object half way
		return mayBeForeign
	}
	return isForeign
}

package undo

import (
	"cmp"
	"context"
	"slices"
	"sync"

	"github.com/settle-cm/settle/model"
)

// stayRules exclude objects from a rollback. The first matching rule gives the reason in the report. Objects without a
// snapshot, such as oversized files, never reach these rules (see noteIrreversible). A model.Reverser may still refuse later, if
// restoring an object would destroy data.
var stayRules = []func(*choice, *candidate) *model.Stayed{
	(*choice).keepByRequest,
	(*choice).keepUnknownKind,

	// These two apply only to an automatic rollback, except for Order.KeepsAccess.
	(*choice).keepNewPackageOrAccount,
	(*choice).keepForLogins,

	(*choice).keepForRemovedAccount,

	// --force overrides these two.
	(*choice).keepPinned,
	(*choice).keepChangedSince,
}

// choice is the decision which snapshots a rollback restores and which changes it keeps. Integers are indexes into
// Record.items.
type choice struct {
	record    *Record
	order     Order
	reversers map[string]model.Reverser

	owners    map[int][]*step     // the steps that changed each item
	pins      map[string]string   // see findPins
	followers map[string][]string // see listFollowers
	rulings   []Ruling            // the login policy's decision for each item
	keptOut   map[string]bool     // see listKeptOut

	chosen  []int        // items to restore, excluding refreshes
	drifted map[int]bool // chosen items that may have been modified since the run
	stayed  []model.Stayed
	outside []string // see model.UndoReport.Outside
}

// candidate is an item that is restored unless one of stayRules keeps it.
type candidate struct {
	number int
	item   *item
	owners []*step
	// drift reads the object lazily and once, because most rules do not need it.
	drift func() drift
}

// drift is whether an object has been modified since the recorded run.
type drift int

const (
	noDrift        drift = iota // same as before or after the run, or not comparable
	hasDrifted                  // modified by something else
	mayHaveDrifted              // unknown
)

func choose(ctx context.Context, r *Record, order Order, opts *Options) *choice {
	c := &choice{record: r, order: order, reversers: opts.Reversers, owners: map[int][]*step{}, drifted: map[int]bool{}}
	r.markUnavailable(ctx, opts.Reversers)
	steps := r.listSteps()
	for _, s := range steps {
		for _, n := range s.Items {
			c.owners[n] = append(c.owners[n], s)
		}
	}
	c.pins = r.findPins()
	c.followers = c.listFollowers()
	c.askLoginPolicy(ctx, opts.Logins)
	c.keptOut = c.listKeptOut(ctx)
	for _, s := range steps {
		if order.includes(s) {
			c.noteIrreversible(s)
		} else if c.isOutOfScopeChange(s) {
			c.outside = append(c.outside, s.ID)
		}
	}
	for n, it := range r.items {
		isLeft := it.canRestore() || order.IsRepeated && r.hasEarlierExecution(n)
		if isLeft && slices.ContainsFunc(c.owners[n], order.includes) {
			c.decide(ctx, n)
		}
	}
	return c
}

// noteIrreversible reports a step as not rolled back if it made a change that no snapshot restores.
func (c *choice) noteIrreversible(s *step) {
	switch lasting := c.record.findIrreversible(s); {
	case lasting != "":
		c.noteKept(model.Stayed{ID: s.ID, Reason: lasting})
	case s.HasUndoFalse && len(s.Items) == 0:
		c.noteKept(model.Stayed{ID: s.ID, Reason: hasUndoFalse})
	case s.Remainder != "" && slices.ContainsFunc(s.Items, c.canRestore):
		c.noteKept(model.Stayed{ID: s.ID, Reason: s.Remainder})
	}
}

func (c *choice) canRestore(n int) bool { return c.record.items[n].canRestore() }

// isOutOfScopeChange reports whether a step outside the scope of an automatic rollback has a change that remains in place.
func (c *choice) isOutOfScopeChange(s *step) bool {
	if !c.order.IsAutomatic || c.order.OnlyRefreshes {
		return false
	}
	isLeft := func(n int) bool { return c.canRestore(n) && !slices.ContainsFunc(c.owners[n], c.order.includes) }
	return c.record.findIrreversible(s) != "" || slices.ContainsFunc(s.Items, isLeft)
}

// decide selects item n for restoring, or records why it is kept.
func (c *choice) decide(ctx context.Context, n int) {
	cand := &candidate{number: n, item: c.record.items[n], owners: c.owners[n]}
	cand.drift = sync.OnceValue(func() drift { return c.readDrift(ctx, n) })
	for _, rule := range stayRules {
		if stayed := rule(c, cand); stayed != nil {
			c.noteKept(*stayed)
			return
		}
	}
	c.chosen = append(c.chosen, n)
	c.drifted[n] = cand.drift() != noDrift
}

// noteKept records a change as not rolled back. It skips a repeated entry, which several items of one resource can produce.
func (c *choice) noteKept(s model.Stayed) {
	if last := len(c.stayed) - 1; last < 0 || c.stayed[last] != s {
		c.stayed = append(c.stayed, s)
	}
}

func (cand *candidate) stay(reason string) *model.Stayed {
	return &model.Stayed{ID: cand.item.ID, Object: cand.item.Object, Reason: reason}
}

const hasUndoFalse = "it has undo: false"

// keepByRequest keeps an object if any resource that changed it has `undo: false`.
func (*choice) keepByRequest(cand *candidate) *model.Stayed {
	for _, s := range cand.owners {
		if s.HasUndoFalse {
			return &model.Stayed{ID: s.ID, Reason: hasUndoFalse}
		}
	}
	return nil
}

// keepUnknownKind keeps an object whose snapshot only a newer version of settle can restore.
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

// keepNewPackageOrAccount keeps new packages, users and groups in an automatic rollback. They seldom break a machine, and
// may have data by now.
func (c *choice) keepNewPackageOrAccount(cand *candidate) *model.Stayed {
	it := cand.item
	isKept := slices.Contains([]string{model.ObjectPackage, model.ObjectUser, model.ObjectGroup}, it.Kind)
	if !c.order.IsAutomatic || !it.Former.IsAbsent || !isKept {
		return nil
	}
	return cand.stay("an automatic undo removes no new " + it.Kind)
}

// keepForLogins keeps an object that the login policy excludes from the rollback.
func (c *choice) keepForLogins(cand *candidate) *model.Stayed {
	reason := c.rulings[cand.number].KeepReason
	if reason == "" {
		return nil
	}
	stayed := cand.stay(reason)
	stayed.NeedsOnly = c.order.KeepsAccess
	return stayed
}

// keepPinned keeps an object that is related to an irreversible change.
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
		stayed.Reason = "the rest of its change is rolled back only with undo --force"
	}
	return stayed
}

// keepChangedSince keeps an object that something else modified after the run.
func (c *choice) keepChangedSince(cand *candidate) *model.Stayed {
	if c.order.Force || cand.drift() != hasDrifted {
		return nil
	}
	stayed := cand.stay("it has been changed since the run")
	stayed.NeedsForce = true
	return stayed
}

func (c *choice) readDrift(ctx context.Context, n int) drift {
	it := c.record.items[n]
	if it.Former.Sum == "" {
		return noDrift
	}
	sum, err := it.readSum(ctx, c.reversers)
	after := cmp.Or(it.sumAfterRun, it.sumAfterStep) // it.sumAfterRun is empty if the run was killed
	switch {
	case err != nil: // the rollback may fix the error first, such as by starting a server
		return mayHaveDrifted
	case sum == after || sum == it.Former.Sum:
		return noDrift
	case after == "": // the run was killed while changing the object
		return mayHaveDrifted
	case slices.Contains(c.record.tried, n): // an interrupted rollback may have partly restored the object
		return mayHaveDrifted
	}
	return hasDrifted
}

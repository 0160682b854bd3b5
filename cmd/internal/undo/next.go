package undo

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/settle-cm/settle/model"
)

// FindNext returns the record for `settle undo`: the newest one that has not been rolled back, or nil. With force, it
// prefers the record that was rolled back last, if some of its changes remain.
func (s Store) FindNext(force bool) (*Record, error) { return s.findNext(force, false, nil) }

// findNext implements FindNext. With skips, it also passes the records that Record.maySkip allows. For accessOnly, see
// FindForUndo.
func (s Store) findNext(force, skips bool, accessOnly []string) (*Record, error) {
	names, err := s.list()
	if err != nil {
		return nil, err
	}
	search := nextSearch{skips: skips, accessOnly: accessOnly, pins: map[string]string{}}
	for _, name := range names {
		r, err := s.read(name)
		if err != nil {
			return nil, err
		}
		looksFurther := force && r.wasSkipped // the undo that skipped r has rolled back an older record
		if r.HasChanged() && search.visit(r) && !looksFurther {
			break
		}
	}
	if force && search.last != nil && search.last.hasWorkForForce() {
		return search.last, nil
	}
	return search.next, nil
}

// nextSearch is the state of findNext, which visits the records from the newest to the oldest.
type nextSearch struct {
	skips     bool
	hasNewRun bool              // see Record.maySkip
	pins      map[string]string // collected from the newer records
	skipped   []*Record

	accessOnly    []string // see FindForUndo
	hasKeptAccess bool     // see Record.precedesKeptAccess

	last *Record // the record that was rolled back last
	next *Record
}

// visit reports whether r is left to roll back. The first such record becomes s.next.
func (s *nextSearch) visit(r *Record) (isLeft bool) {
	s.hasNewRun = s.hasNewRun || !r.wasSkipped && !r.isUndone()
	r.precedesKeptAccess = s.hasKeptAccess
	s.hasKeptAccess = s.hasKeptAccess || r.ended != nil && r.ended.KeepsAccess
	switch {
	case slices.Contains(s.accessOnly, r.Run()):
		s.hasKeptAccess = true
	case s.skips && r.maySkip(s.hasNewRun):
		s.skipped = append(s.skipped, r)
	case !r.isUndone() && s.next != nil:
		return true
	case !r.isUndone():
		r.laterPins, r.skipped, s.next = s.pins, s.skipped, r
		if s.last != nil {
			r.undoneBefore = s.last.Run()
		}
		return true
	case s.last == nil || r.endedAt.After(s.last.endedAt):
		r.laterPins, s.last = maps.Clone(s.pins), r
	}
	maps.Copy(s.pins, r.findPins())
	return false
}

// UndoneBefore returns the id of a newer run that was rolled back last, or "". r is a result of FindNext.
func (r *Record) UndoneBefore() string { return r.undoneBefore }

// HasRollback reports whether a rollback of the record has begun.
func (r *Record) HasRollback() bool { return r.begun != nil || r.ended != nil }

// Rollout returns when the ssh rollout of the record's last run began, or the zero time.
func (r *Record) Rollout() time.Time { return r.rollout }

// Earlier is a run that a repeated `settle undo` would restore.
type Earlier struct {
	Run     string
	Changes []string // ids of the resources that its rollback would restore
	Undos   int      // how many more undos that takes, counting those that restore nothing
}

// FindEarlier returns the newest run before passed of which `settle undo` would restore something, or nil.
func FindEarlier(ctx context.Context, passed *Record, opts Options) *Earlier {
	store := Locate(opts.State)
	names, _ := store.list() // the next undo reports errors
	pins, undos := passed.findPins(), 0
	for _, name := range names {
		r, err := store.read(name)
		if err != nil {
			return nil
		}
		if !r.HasChanged() || r.Run() == passed.Run() {
			continue
		}
		r.laterPins = pins
		pins = r.findPins()
		if r.isUndone() {
			continue
		}
		undos++
		var ids []string
		for _, n := range choose(ctx, r, Order{}, &opts).chosen {
			ids = append(ids, r.items[n].ID)
		}
		if len(ids) > 0 {
			slices.Sort(ids)
			return &Earlier{Run: r.Run(), Changes: slices.Compact(ids), Undos: undos}
		}
	}
	return nil
}

// isUndone reports whether `settle undo` is finished with this record, and moves on to the previous run.
func (r *Record) isUndone() bool {
	switch {
	case r.ended == nil || r.begun != nil:
		return false
	case r.hasFailed && !r.ended.Force: // retried until --force has failed too
		return false
	case r.ListPartlyUndone() != nil:
		return false
	case !r.ended.IsAutomatic && r.ended.Only == nil: // repeating a full manual rollback would restore nothing more
		return true
	}
	return !r.hasLeftSomething()
}

func (r *Record) hasWorkForForce() bool { return r.hasLeftSomething() || len(r.owed) > 0 }

// hasLeftSomething reports whether any change is still in place, ignoring resources with `undo: false`.
func (r *Record) hasLeftSomething() bool {
	return r.hasWork() || slices.ContainsFunc(r.listSteps(), r.isPinning)
}

// hasWork reports whether a rollback could still restore anything.
func (r *Record) hasWork() bool { return slices.ContainsFunc(r.listSteps(), r.hasWorkOf) }

func (r *Record) hasWorkOf(s *step) bool {
	return !s.HasUndoFalse && slices.ContainsFunc(s.Items, func(n int) bool { return isWork(s, r.items[n]) })
}

func isWork(s *step, it *item) bool {
	if s.outcome == outcomeFailed && it.Former.Sum == "" { // or a command that always fails would evict useful records
		return false
	}
	return it.canRestore()
}

// FindPendingRefreshes returns the hold's undo record if the rollback left a refresh pending, and an Order that retries the refresh.
// Otherwise the record is nil.
func (s Store) FindPendingRefreshes(h *Hold, owed []model.OwedRefresh) (*Record, Order) {
	if len(owed) == 0 || h.IsOfFailure {
		return nil, Order{}
	}
	r, err := s.read(h.nameRecord())
	isOwed := func(n int) bool {
		return slices.ContainsFunc(owed, func(o model.OwedRefresh) bool { return o.ID == r.items[n].ID })
	}
	if err != nil || !slices.ContainsFunc(r.owed, isOwed) { // `settle undo` reports the error
		return nil, Order{}
	}
	order := *r.ended
	order.OnlyRefreshes = true
	order.Worse = nil
	return r, order
}

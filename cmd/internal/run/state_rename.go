package run

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/settle-cm/settle/cmd/internal/project/state"
	"github.com/settle-cm/settle/cmd/internal/run/identity"
	"github.com/settle-cm/settle/cmd/internal/run/prune"
	"github.com/settle-cm/settle/cmd/internal/run/schedule"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/providers/journal"
)

// applyRenamedFrom implements `renamed_from`: it moves the state from the manifest's previous name to its current name.
func (r *run) applyRenamedFrom(ctx context.Context, s *identity.State) error {
	m := r.l.Whole
	if m.FormerName == "" {
		return nil
	}
	former := r.l.Store.Named(m.FormerName)
	switch {
	case s.HasTwoStates && r.Adopt:
		return r.adoptState(ctx, former)
	case r.state.locked == nil:
		return nil
	case s.IsOfFormerName:
		err := r.state.locked.Rename(m.Identity)
		if err == nil {
			r.l.Store.Identity = m.Identity
		}
		return err
	}
	return former.GiveUp(m.Identity) // block the old name, so that an older checkout cannot introduce it
}

// adoptState moves the ownership records and pending refreshes of another state into this run's state. A plan does so only
// in memory.
func (r *run) adoptState(ctx context.Context, former journal.Store) error {
	if r.state.locked == nil {
		snap, err := former.Read()
		if err == nil {
			r.state.Adopt(snap.Memory())
		}
		return err
	}
	locked, err := former.Lock(ctx, r.LockTimeout, state.DescribeProcess("", time.Now(), nil))
	if err != nil {
		return err
	}
	if err = r.state.Append(r.state.Adopt(locked.Memory()), true); err == nil {
		err = locked.Retire(r.l.Whole.Identity, r.l.Report.Run)
	}
	return errors.Join(err, locked.Close())
}

// countPrunedByAdopt returns how many objects a full run with --adopt would try to remove. It changes nothing. If isTwofold
// is set, the objects in the state of the manifest's previous name count too.
func (r *run) countPrunedByAdopt(isTwofold bool) int {
	adopting := *r
	adopting.Request = new(*r.Request)
	adopting.Adopt = true
	in := adopting.newScheduleInput()
	in.IsPartial = false // the next full run would prune them
	if isTwofold {
		if snap, err := r.l.Store.Named(r.l.Whole.FormerName).Read(); err == nil { // an unreadable state would not be adopted either
			joined := model.Memory{Creations: in.Review.Creations}
			joined.Adopt(snap.Memory())
			in.Review.Creations = joined.Creations
		}
	}
	records := schedule.New(in).Records
	stays := func(l *prune.Leftover) bool {
		isRemoved := records.Prunes(l) && !l.Stay.IsSet()
		return !isRemoved && records.MakeLoginExpiry(l) == nil
	}
	return len(slices.DeleteFunc(records.Leftovers, stays))
}

// isOfAdoptedName reports whether manifest is the previous name whose state --adopt takes over. A plan still finds that
// name's object list on disk.
func (r *run) isOfAdoptedName(manifest string) bool {
	return r.Adopt && manifest == r.l.Whole.FormerName
}

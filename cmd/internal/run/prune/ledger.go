package prune

import (
	"maps"
	"slices"
	"sync"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/engine"
)

// maxProofs bounds the proofs of a record whose resource fails again and again.
const maxProofs = 8

// Ledger keeps the records current while resources act. A creation is in the journal before it is on
// the machine, so that a kill loses none. A nil ledger records nothing.
type Ledger struct {
	journal engine.Journal
	walked  *model.Manifest // in which the edges of the resources lead
	review  *Records
	// OnDrop is told of each record that is dropped, before the journal is.
	OnDrop func(*model.Creation)

	mu      sync.Mutex
	records map[model.CreationKey]*model.Creation // made of Creations on first use
	// confirmed has the records that were confirmed since another resource last offered to do their work.
	confirmed map[model.CreationKey]bool
}

// Open writes the changed records to a journal, and returns the ledger for a walk of a manifest.
func (p *Records) Open(j engine.Journal, walked *model.Manifest) (*Ledger, error) {
	err := appendRecords(j, p.Changed)
	return &Ledger{journal: j, walked: walked, review: p}, err
}

// Intent has the records that were replaced for the time in which a resource acts.
type Intent struct {
	resource *model.Resource
	traces   int // of its check
	former   []*model.Creation
	others   recordsByID // of the resources whose work it may do too
}

// isUnrecorded reports whether a resource can have no traces.
func isUnrecorded(r *model.Resource) bool { return len(r.Objects) == 0 && !r.Removal }

// Confirm records the traces of a resource that need not act.
func (l *Ledger) Confirm(r *model.Resource, traces []model.Trace) error {
	if isUnrecorded(r) {
		return nil
	}
	return l.write(func() []*model.Creation { return l.confirm(r, traces) })
}

// Intend records what a checked resource is about to create.
func (l *Ledger) Intend(r *model.Resource, checked *model.Result) (Intent, error) {
	if isUnrecorded(r) {
		return Intent{}, nil
	}
	in := Intent{resource: r, traces: len(checked.Traces)}
	err := l.write(func() []*model.Creation {
		var joint, own []*model.Creation
		joint, in.others = l.intendForOthers(checked.Change.Shared)
		own, in.former = l.intend(r, checked.Traces)
		return append(own, joint...)
	})
	return in, err
}

// Conclude records what has come of an intent.
func (l *Ledger) Conclude(in Intent, o *model.Result) error {
	if in.resource == nil {
		return nil
	}
	return l.write(func() (changed []*model.Creation) {
		switch {
		case o.Status == model.Changed:
			changed = l.confirm(in.resource, o.Traces)
		case o.Began: // it is not known how far it came
			changed = l.confirm(in.resource, o.Traces[min(in.traces, len(o.Traces)):])
		default:
			changed = l.restore(in.former)
		}
		unserved := l.restoreUnserved(in.others, o.Served)
		return append(changed, unserved...)
	})
}

// Put writes records as they are.
func (l *Ledger) Put(records ...*model.Creation) error {
	if len(records) == 0 {
		return nil
	}
	return l.write(func() (changed []*model.Creation) {
		for _, c := range records {
			changed = l.put(changed, c)
		}
		return changed
	})
}

// write appends the records that change returns, under the lock.
func (l *Ledger) write(change func() []*model.Creation) error {
	if l == nil {
		return nil
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	l.load()
	changed := change()
	return appendRecords(l.journal, changed)
}

// load makes records on first use. The caller has the lock.
func (l *Ledger) load() {
	if l.records != nil {
		return
	}
	l.confirmed = map[model.CreationKey]bool{}
	l.records = make(map[model.CreationKey]*model.Creation, len(l.review.Creations))
	for _, c := range l.review.Creations {
		l.records[c.Key()] = c
	}
}

// IsDropped reports whether a resource of this run has dropped a record.
func (l *Ledger) IsDropped(key model.CreationKey) bool {
	if l == nil {
		return false
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.records != nil && l.records[key] == nil
}

// FindProof is a model.Ask.Proof.
func (l *Ledger) FindProof(o model.Object) string {
	if l == nil {
		return ""
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	l.load()
	c := l.records[model.CreationKey{Object: o}]
	if c == nil || c.Found || len(c.Proofs) == 0 {
		return ""
	}
	return c.Proofs[len(c.Proofs)-1]
}

func appendRecords(j engine.Journal, creations []*model.Creation) error {
	if len(creations) == 0 {
		return nil
	}
	records := make([]model.Record, len(creations))
	for i, c := range creations {
		records[i] = c.Record()
	}
	return j.Append(records, false)
}

// intend returns the records for the time in which a resource acts, and those that they replace.
// An object then has its former proof or its new one.
func (l *Ledger) intend(r *model.Resource, traces []model.Trace) (intended, former []*model.Creation) {
	for _, trace := range traces {
		next, last := l.follow(r, trace)
		if next == nil || isDrop(next) {
			continue
		}
		// Also a creation keeps the former proofs: a block counts as created when it is replaced.
		if last != nil && last.Found == next.Found {
			kept := slices.DeleteFunc(slices.Clone(last.Proofs), func(proof string) bool { return proof == trace.Proof })
			next.Proofs = append(kept[max(0, len(kept)-maxProofs):], next.Proofs...)
		}
		if last == nil {
			last = Dropped(next)
		}
		intended = l.put(intended, next)
		former = append(former, last)
	}
	return intended, former
}

// confirm returns the records for traces that are on the machine.
func (l *Ledger) confirm(r *model.Resource, traces []model.Trace) (changed []*model.Creation) {
	for _, trace := range traces {
		next, _ := l.follow(r, trace)
		if next == nil {
			continue
		}
		changed = l.put(changed, next)
		l.confirmed[next.Key()] = true
		if former, ok := l.review.respelled[next.Key()]; ok && former != next.Key() {
			changed = l.put(changed, &model.Creation{Object: former.Object, Part: former.Part})
		}
	}
	return changed
}

func (l *Ledger) restore(former []*model.Creation) (changed []*model.Creation) {
	for _, c := range slices.Backward(former) {
		changed = l.put(changed, c)
	}
	return changed
}

// put makes a record the current one, and adds it to a list unless that changes nothing.
func (l *Ledger) put(changed []*model.Creation, c *model.Creation) []*model.Creation {
	key := c.Key()
	last := l.records[key]
	switch {
	case last == nil && isDrop(c):
		return changed
	case last != nil && isSame(c, last):
		return changed
	case isDrop(c):
		delete(l.records, key)
		if l.OnDrop != nil {
			l.OnDrop(last)
		}
	default:
		l.records[key] = c
	}
	return append(changed, c)
}

// recordsByID are records by the id of their resource.
type recordsByID map[string][]*model.Creation

// intendForOthers returns the records of the resources whose work another one is about to do. The run may end
// before their turn, and a later one would find their objects without a record.
func (l *Ledger) intendForOthers(shared *model.SharedWork) (intended []*model.Creation, former recordsByID) {
	if shared == nil || len(shared.Traces) == 0 {
		return nil, nil
	}
	former = recordsByID{}
	for i := range l.walked.Resources {
		r := &l.walked.Resources[i]
		traces := shared.Traces[r.ID()]
		if len(traces) == 0 || r.Keep || r.Removal {
			continue
		}
		next, replaced := l.intend(r, traces)
		intended = append(intended, next...)
		former[r.ID()] = replaced
		for _, c := range replaced {
			delete(l.confirmed, c.Key())
		}
	}
	return intended, former
}

// restoreUnserved takes back the records of intendForOthers for the resources whose work was not done.
// A record stays when its own resource has done the work meanwhile, as it may with --parallel.
func (l *Ledger) restoreUnserved(former recordsByID, served []string) (changed []*model.Creation) {
	isConfirmed := func(c *model.Creation) bool { return l.confirmed[c.Key()] }
	for _, id := range slices.Sorted(maps.Keys(former)) {
		if !slices.Contains(served, id) {
			restored := l.restore(slices.DeleteFunc(former[id], isConfirmed))
			changed = append(changed, restored...)
		}
	}
	return changed
}

package prune

import (
	"maps"
	"slices"
	"sync"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/engine"
)

// maxFingerprints limits the fingerprints that a record accumulates while its resource keeps failing.
const maxFingerprints = 8

// Ledger updates the ownership records during an apply. It writes a record to the journal before the object is created, so
// that a killed run loses none. A nil Ledger records nothing.
type Ledger struct {
	journal engine.Journal
	walked  *model.Manifest // the manifest that resource dependencies index into
	review  *Records
	// OnDrop is called for each dropped record, before the journal is written.
	OnDrop func(*model.Creation)

	mu      sync.Mutex
	records map[model.CreationKey]*model.Creation // built from Records.Creations on first use
	// confirmed marks the records confirmed since intendForOthers last wrote them.
	confirmed map[model.CreationKey]bool
}

// Open writes p.Changed to the journal, and returns a Ledger for applying the manifest walked.
func (p *Records) Open(j engine.Journal, walked *model.Manifest) (*Ledger, error) {
	err := appendRecords(j, p.Changed)
	return &Ledger{journal: j, walked: walked, review: p}, err
}

// Intent holds the records that Intend replaced, so that Conclude can restore them if the change is not made.
type Intent struct {
	resource *model.Resource
	traces   int // number of traces reported by the diff step
	former   []*model.Creation
	others   recordsByID // replaced records of resources whose work it may also do
}

// isUnrecorded reports whether r can never have ownership records.
func isUnrecorded(r *model.Resource) bool { return len(r.Objects.Claims) == 0 && !r.Removal }

// Confirm updates the ownership records of a resource that needs no change.
func (l *Ledger) Confirm(r *model.Resource, traces []model.Trace) error {
	if isUnrecorded(r) {
		return nil
	}
	return l.write(func() []*model.Creation { return l.confirm(r, traces) })
}

// Intend records the objects that r is about to create, according to its diff result checked.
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

// Conclude finalizes or reverts the records written by Intend, depending on the result o.
func (l *Ledger) Conclude(in Intent, o *model.Result) error {
	if in.resource == nil {
		return nil
	}
	return l.write(func() (changed []*model.Creation) {
		switch {
		case o.Status == model.Changed:
			changed = l.confirm(in.resource, o.Traces)
		case o.Began: // partly applied, so keep the intended records
			changed = l.confirm(in.resource, o.Traces[min(in.traces, len(o.Traces)):])
		default:
			changed = l.restore(in.former)
		}
		unserved := l.revertSkippedSharedWork(in.others, o.Served)
		return append(changed, unserved...)
	})
}

// Put writes records to the journal unmodified.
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

// write calls change with l.mu held, and appends the returned records to the journal.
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

// load builds l.records on first use. The caller must hold l.mu.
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

// IsDropped reports whether this run has dropped the record with the given key.
func (l *Ledger) IsDropped(key model.CreationKey) bool {
	if l == nil {
		return false
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.records != nil && l.records[key] == nil
}

// FindFingerprint returns the newest fingerprint of an object that settle created, or "". It implements model.Ask.Proof.
func (l *Ledger) FindFingerprint(o model.Object) string {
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

// intend returns the records that apply while r makes its change, and the records that they replace. They list both the old
// and the new fingerprint, since the object may have either.
func (l *Ledger) intend(r *model.Resource, traces []model.Trace) (intended, former []*model.Creation) {
	for _, trace := range traces {
		next, last := l.applyTrace(r, l.review.concealKey(trace))
		if next == nil || isDrop(next) || l.review.postponesRecord(r, next) {
			continue
		}
		// Keep the old fingerprints even for a creation, because a replaced block counts as created.
		if last != nil && last.Found == next.Found {
			kept := slices.DeleteFunc(slices.Clone(last.Proofs), func(proof string) bool { return proof == trace.Proof })
			next.Proofs = append(kept[max(0, len(kept)-maxFingerprints):], next.Proofs...)
		}
		if last == nil {
			last = Dropped(next)
		}
		intended = l.put(intended, next)
		former = append(former, last)
	}
	return intended, former
}

// confirm returns the updated records for traces that have taken effect on the host.
func (l *Ledger) confirm(r *model.Resource, traces []model.Trace) (changed []*model.Creation) {
	for _, trace := range traces {
		next, _ := l.applyTrace(r, l.review.concealKey(trace))
		if next == nil || l.review.postponesRecord(r, next) {
			continue
		}
		changed = l.put(changed, next)
		l.confirmed[next.Key()] = true
		if former, ok := l.review.pathAliases[next.Key()]; ok && former != next.Key() {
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

// put makes c the current record, and appends it to changed unless it is a no-op.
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

// recordsByID maps resource ids to ownership records.
type recordsByID map[string][]*model.Creation

// intendForOthers is intend for the resources whose work the current one also does, as in a shared package transaction. If
// the run ended before reaching them, their objects would otherwise have no record.
func (l *Ledger) intendForOthers(shared *model.SharedWork) (intended []*model.Creation, former recordsByID) {
	if shared == nil || len(shared.Traces) == 0 {
		return nil, nil
	}
	former = recordsByID{}
	for i := range l.walked.Resources {
		r := &l.walked.Resources[i]
		traces := shared.Traces[r.ID()]
		if len(traces) == 0 || r.Prune.Keep || r.Removal {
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

// revertSkippedSharedWork reverts intendForOthers for the resources whose work was not done. A record is kept if its own resource
// has confirmed it meanwhile, which can happen with --parallel.
func (l *Ledger) revertSkippedSharedWork(former recordsByID, served []string) (changed []*model.Creation) {
	isConfirmed := func(c *model.Creation) bool { return l.confirmed[c.Key()] }
	for _, id := range slices.Sorted(maps.Keys(former)) {
		if !slices.Contains(served, id) {
			restored := l.restore(slices.DeleteFunc(former[id], isConfirmed))
			changed = append(changed, restored...)
		}
	}
	return changed
}

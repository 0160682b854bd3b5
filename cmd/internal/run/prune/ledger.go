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
}

// Open writes the changed records to a journal, and returns the ledger for a walk of a manifest.
func (p *Records) Open(j engine.Journal, walked *model.Manifest) (*Ledger, error) {
	return &Ledger{journal: j, walked: walked, review: p}, appendRecords(j, p.Changed)
}

// Intent holds the records that were replaced for the time in which a resource acts.
type Intent struct {
	resource *model.Resource
	traces   int // of its check
	former   []*model.Creation
	others   map[string][]*model.Creation // by id, of the resources whose work it may do too
}

// Confirm records the traces of a resource that need not act.
func (l *Ledger) Confirm(r *model.Resource, traces []model.Trace) error {
	if len(r.Objects) == 0 && !r.Removal {
		return nil
	}
	return l.write(func() []*model.Creation { return l.confirm(r, traces) })
}

// Intend records what a checked resource is about to create.
func (l *Ledger) Intend(r *model.Resource, checked *model.Result) (Intent, error) {
	if len(r.Objects) == 0 && !r.Removal {
		return Intent{}, nil
	}
	in := Intent{resource: r, traces: len(checked.Traces)}
	err := l.write(func() (intended []*model.Creation) {
		joint, others := l.intendForOthers(checked.Change.Shared)
		intended, in.former = l.intend(r, checked.Traces)
		in.others = others
		return append(intended, joint...)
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
		return append(changed, l.restoreUnserved(in.others, o.Served)...)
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
	if l.records == nil {
		l.records = make(map[model.CreationKey]*model.Creation, len(l.review.Creations))
		for _, c := range l.review.Creations {
			l.records[c.Key()] = c
		}
	}
	return appendRecords(l.journal, change())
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
func (l *Ledger) FindProof(o model.Object) (proof string) {
	_ = l.write(func() []*model.Creation { // which cannot fail without records to append
		if c := l.records[model.CreationKey{Object: o}]; c != nil && !c.Found && len(c.Proofs) > 0 {
			proof = c.Proofs[len(c.Proofs)-1]
		}
		return nil
	})
	return proof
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
		if next == nil || next.ID == "" {
			continue
		}
		if last != nil && last.Found == next.Found { // also for a creation: a block counts as created when it is replaced
			kept := slices.DeleteFunc(slices.Clone(last.Proofs), func(proof string) bool { return proof == trace.Proof })
			next.Proofs = append(kept[max(0, len(kept)-maxProofs):], next.Proofs...)
		}
		if last == nil {
			last = Dropped(next)
		}
		intended, former = l.put(intended, next), append(former, last)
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

// describe returns the object of a trace as a record has it.
func (l *Ledger) describe(r *model.Resource, trace model.Trace) model.Creation {
	c := model.Creation{Object: trace.Object, Part: trace.Part, Found: trace.How == model.TraceFound}
	if !r.Removal { // whose part is a stored one
		c.Part = storedPart(c.Part, l.review.Options.Sum)
	}
	if trace.Proof != "" {
		c.Proofs = []string{trace.Proof}
	}
	return c
}

// follow returns the record after a trace, nil when it changes none, and the record before it.
func (l *Ledger) follow(r *model.Resource, trace model.Trace) (next, last *model.Creation) {
	c := l.describe(r, trace)
	last = l.records[c.Key()]
	r = l.findRecipient(r, trace)
	if trace.How == model.TraceChanged && l.isRespelled(c.Key()) {
		trace.How = model.TraceCreated
	}
	switch {
	case last != nil && last.Keep, r.Keep && trace.How != model.TraceGone:
		return nil, last
	case trace.How == model.TraceGone:
		return Dropped(&c), last
	case trace.How == model.TraceChanged && last == nil, last != nil && (c.Found && !last.Found || last.IsBaseline()):
		return nil, last
	case l.review.Options.Redact(c.Name) != c.Name: // the state holds no secret
		return nil, last
	case trace.How == model.TraceChanged:
		c.Found = last.Found
	}
	return l.review.ownedBy(c, r, l.walked), last
}

// findRecipient returns the resource that gets the record of a trace: the one that has acted, or for an
// object that a removal hands over, the one that declares it.
func (l *Ledger) findRecipient(acted *model.Resource, trace model.Trace) *model.Resource {
	if !acted.Removal || trace.How != model.TraceCreated {
		return acted
	}
	for i := range l.walked.Resources {
		r := &l.walked.Resources[i]
		if slices.ContainsFunc(r.Objects, func(c model.Claim) bool { return c.Object == trace.Object && c.Role == model.RoleOwns }) {
			return r
		}
	}
	return acted
}

// isRespelled reports whether settle has created an object that has a record only under another path.
func (l *Ledger) isRespelled(key model.CreationKey) bool {
	former := l.records[l.review.respelled[key]]
	return l.records[key] == nil && former != nil && !former.Found
}

// put makes a record the current one, and adds it to a list unless that changes nothing.
func (l *Ledger) put(changed []*model.Creation, c *model.Creation) []*model.Creation {
	key := c.Key()
	switch last := l.records[key]; {
	case c.ID == "" && last == nil, last != nil && isSame(c, last):
		return changed
	case c.ID == "":
		delete(l.records, key)
		if l.OnDrop != nil {
			l.OnDrop(last)
		}
	default:
		l.records[key] = c
	}
	return append(changed, c)
}

// Dropped returns the record that drops another one.
func Dropped(c *model.Creation) *model.Creation {
	return &model.Creation{Object: c.Object, Part: c.Part}
}

// ownedBy returns a record with the details of its resource, which its removal needs later.
func (p *Records) ownedBy(c model.Creation, r *model.Resource, m *model.Manifest) *model.Creation {
	c.ID, c.Backup, c.Subscribers, c.Instances, c.After, c.Rival = r.ID(), r.Backup, r.Subscribers, r.Instances, nil, ""
	c.Settings, c.Dependents, c.Restarts, c.Left = nil, p.dependents()[c.ID], p.restarts()[c.ID], 0
	c.Restored = false
	for _, name := range r.Settings {
		c.Settings = append(c.Settings, p.stamps()[name])
	}
	if origin, ok := p.stamps()[originSetting]; ok {
		c.Settings = append(c.Settings, origin)
	}
	for _, e := range r.Upstream {
		if on := &m.Resources[e.On]; len(on.Objects) > 0 {
			c.After = append(c.After, on.ID())
		}
	}
	return &c
}

func isSame(a, b *model.Creation) bool {
	return a.ID == b.ID && a.Part == b.Part && a.Found == b.Found && a.Backup == b.Backup && a.Rival == b.Rival &&
		slices.Equal(a.Proofs, b.Proofs) && slices.Equal(a.Subscribers, b.Subscribers) && slices.Equal(a.After, b.After) &&
		slices.Equal(a.Settings, b.Settings) && slices.Equal(a.Dependents, b.Dependents) &&
		slices.Equal(a.Restarts, b.Restarts) && slices.Equal(a.Instances, b.Instances) && a.Left == b.Left && a.Restored == b.Restored
}

// intendForOthers returns the records of the resources whose work another one is about to do. The run may end
// before their turn, and a later one would find their objects without a record.
func (l *Ledger) intendForOthers(shared *model.SharedWork) (intended []*model.Creation, former map[string][]*model.Creation) {
	if shared == nil || len(shared.Traces) == 0 {
		return nil, nil
	}
	former = map[string][]*model.Creation{}
	for i := range l.walked.Resources {
		r := &l.walked.Resources[i]
		if traces := shared.Traces[r.ID()]; len(traces) > 0 && !r.Keep && !r.Removal {
			next, replaced := l.intend(r, traces)
			intended, former[r.ID()] = append(intended, next...), replaced
		}
	}
	return intended, former
}

// restoreUnserved takes back the records of intendForOthers for the resources whose work was not done.
func (l *Ledger) restoreUnserved(former map[string][]*model.Creation, served []string) (changed []*model.Creation) {
	for _, id := range slices.Sorted(maps.Keys(former)) {
		if !slices.Contains(served, id) {
			changed = append(changed, l.restore(former[id])...)
		}
	}
	return changed
}

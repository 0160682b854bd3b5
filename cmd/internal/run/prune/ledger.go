package prune

import (
	"cmp"
	"context"
	"slices"
	"sync"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/engine"
)

// maxProofs bounds the proofs of a record whose resource fails again and again.
const maxProofs = 8

// ledger keeps the records of creations current while resources act.
type ledger struct {
	journal engine.Journal
	walked  *model.Manifest // in which the edges of the resources lead
	sum     model.KeyedSum
	facts   facts
	redact  func(string) string
	initial []*model.Creation

	mu      sync.Mutex
	records map[model.CreationKey]*model.Creation // made of initial on first use
}

// watch returns an act that records the traces of each resource. A creation is in the journal
// before it is on the machine, so that a kill loses none.
func (l *ledger) watch(act engine.Act) engine.Act {
	return func(ctx context.Context, t engine.Task) (model.Result, engine.Rest) {
		o, rest := act(ctx, t)
		switch r := t.Resource; {
		case len(r.Objects) == 0 && !r.Removal:
		case rest != nil:
			return o, l.around(r, o, rest)
		case o.Status == model.Stable && len(o.Traces) > 0:
			o.Stop = l.write(func() []*model.Creation { return l.confirm(r, o.Traces) })
		}
		return o, rest
	}
}

func (l *ledger) around(r *model.Resource, checked model.Result, rest engine.Rest) engine.Rest {
	return func(ctx context.Context, stage model.Stage) model.Result {
		var former []*model.Creation
		var others map[string][]*model.Creation
		err := l.write(func() (intended []*model.Creation) {
			joint, replaced := l.intendJoint(checked.Change.Shared)
			intended, former = l.intend(r, checked.Traces)
			others = replaced
			return append(intended, joint...)
		})
		if err != nil {
			return model.Result{ID: checked.ID, Stop: err}
		}
		o := rest(ctx, stage)
		err = l.write(func() []*model.Creation {
			switch {
			case o.Status == model.Changed:
				return l.confirm(r, o.Traces)
			case o.Began: // it is not known how far it came
				return l.confirm(r, o.Traces[min(len(checked.Traces), len(o.Traces)):])
			}
			return l.restore(former)
		})
		o.Stop = cmp.Or(o.Stop, err, l.write(func() []*model.Creation { return l.restoreUnserved(others, o.Served) }))
		return o
	}
}

// write appends the records that change returns, under the lock.
func (l *ledger) write(change func() []*model.Creation) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.records == nil {
		l.records = make(map[model.CreationKey]*model.Creation, len(l.initial))
		for _, c := range l.initial {
			l.records[c.Key()] = c
		}
	}
	return appendRecords(l.journal, change())
}

// isDropped reports whether a resource of this run has dropped a record.
func (l *ledger) isDropped(key model.CreationKey) bool {
	if l == nil {
		return false
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.records != nil && l.records[key] == nil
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
func (l *ledger) intend(r *model.Resource, traces []model.Trace) (intended, former []*model.Creation) {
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
			last = dropped(next)
		}
		intended, former = l.put(intended, next), append(former, last)
	}
	return intended, former
}

// confirm returns the records for traces that are on the machine.
func (l *ledger) confirm(r *model.Resource, traces []model.Trace) (changed []*model.Creation) {
	for _, trace := range traces {
		next, _ := l.follow(r, trace)
		if next == nil {
			continue
		}
		changed = l.put(changed, next)
		if former, ok := l.facts.respelled[next.Key()]; ok && former != next.Key() {
			changed = l.put(changed, &model.Creation{Object: former.Object, Part: former.Part})
		}
	}
	return changed
}

func (l *ledger) restore(former []*model.Creation) (changed []*model.Creation) {
	for _, c := range slices.Backward(former) {
		changed = l.put(changed, c)
	}
	return changed
}

// describe returns the object of a trace as a record has it.
func (l *ledger) describe(r *model.Resource, trace model.Trace) model.Creation {
	c := model.Creation{Object: trace.Object, Part: trace.Part, Found: trace.How == model.TraceFound}
	if !r.Removal { // whose part is a stored one
		c.Part = storedPart(c.Part, l.sum)
	}
	if trace.Proof != "" {
		c.Proofs = []string{trace.Proof}
	}
	return c
}

// follow returns the record after a trace, nil when it changes none, and the record before it.
func (l *ledger) follow(r *model.Resource, trace model.Trace) (next, last *model.Creation) {
	c := l.describe(r, trace)
	last = l.records[c.Key()]
	if trace.How == model.TraceChanged && l.isRespelled(c.Key()) {
		trace.How = model.TraceCreated
	}
	switch {
	case last != nil && last.Keep, r.Keep && trace.How != model.TraceGone:
		return nil, last
	case trace.How == model.TraceGone:
		return dropped(&c), last
	case trace.How == model.TraceChanged && last == nil, last != nil && (c.Found && !last.Found || last.IsBaseline()):
		return nil, last
	case l.redact(c.Name) != c.Name: // the state holds no secret
		return nil, last
	case trace.How == model.TraceChanged:
		c.Found = last.Found
	}
	return ownedBy(c, r, l.walked, l.facts), last
}

// isRespelled reports whether settle has created an object that has a record only under another path.
func (l *ledger) isRespelled(key model.CreationKey) bool {
	former := l.records[l.facts.respelled[key]]
	return l.records[key] == nil && former != nil && !former.Found
}

// put makes a record the current one, and adds it to a list unless that changes nothing.
func (l *ledger) put(changed []*model.Creation, c *model.Creation) []*model.Creation {
	key := c.Key()
	switch last := l.records[key]; {
	case c.ID == "" && last == nil, last != nil && isSame(c, last):
		return changed
	case c.ID == "":
		delete(l.records, key)
	default:
		l.records[key] = c
	}
	return append(changed, c)
}

// dropped returns the record that drops another one.
func dropped(c *model.Creation) *model.Creation {
	return &model.Creation{Object: c.Object, Part: c.Part}
}

// facts are what the records take from the whole manifest.
type facts struct {
	stamps     stamps
	dependents func() map[string][]string // see listDependents
	restarts   func() map[string][]string // see listRestarts
	// respelled has the key of each record that its resource reaches by another path, under the key
	// of that path. A proof holds for one path, so the next change moves the record.
	respelled map[model.CreationKey]model.CreationKey
}

// ownedBy returns a record with the facts of its resource, which its removal needs later.
func ownedBy(c model.Creation, r *model.Resource, m *model.Manifest, f facts) *model.Creation {
	c.ID, c.Backup, c.Subscribers, c.Instances, c.After, c.Rival = r.ID(), r.Backup, r.Subscribers, r.Instances, nil, ""
	c.Settings, c.Dependents, c.Restarts, c.Left = nil, f.dependents()[c.ID], f.restarts()[c.ID], 0
	for _, name := range r.Settings {
		c.Settings = append(c.Settings, f.stamps()[name])
	}
	if origin, ok := f.stamps()[originSetting]; ok {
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
		slices.Equal(a.Restarts, b.Restarts) && slices.Equal(a.Instances, b.Instances) && a.Left == b.Left
}

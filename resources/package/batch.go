package pkg

import (
	"context"
	"fmt"
	"slices"
	"sync"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/packages"
)

// batch is one transaction for resources that follow each other in the run. The first of them to
// run carries it out, and the others find their work done (see overlap.go).
type batch struct {
	members []*resource // in the order of the run
	transaction
	stamp   string // of the database and the index that it was simulated with
	failure error  // of that simulation
}

// batches holds the batches of a run.
type batches struct {
	mu    sync.Mutex
	of    map[*resource]*batch
	alone map[*resource]bool // members of a batch that has failed
}

// peer is a resource that could act together with another one.
type peer struct {
	*resource
	mayJoin bool // its subscribers do not lose their refresh if the run is killed
}

// listPeers returns the peers that the walk has named. Of those with subscribers, only the
// announced ones may join; nil announces all.
func listPeers(named func() []*model.Resource, announced *model.SharedWork) (peers []peer) {
	if named == nil {
		return nil
	}
	for _, p := range named() {
		if r, ok := p.Spec.(*resource); ok {
			peers = append(peers, peer{r, announced == nil || !p.Publishes() || slices.Contains(announced.For, p.ID())})
		}
	}
	return peers
}

// agrees reports whether two resources ask the same of a transaction.
func (r *resource) agrees(o *resource) bool {
	sameRecommends := r.recommends == o.recommends || r.recommends != nil && o.recommends != nil && *r.recommends == *o.recommends
	sameKind := r.ensure == o.ensure || !r.removes() && !o.removes()
	return sameKind && sameRecommends && r.provider == o.provider && r.removals == o.removals && r.newConfig == o.newConfig &&
		r.update == o.update && r.lockTimeout == o.lockTimeout && slices.Equal(r.environment, o.environment)
}

// isPlain reports whether a view leads to a transaction that needs no preparation of its own.
func (r *resource) isPlain(m Manager, v view) bool {
	return v.isClear() && !slices.ContainsFunc(v.needs, func(n need) bool {
		isLower := n.install && n.installed != "" && m.Compare(n.wanted, n.installed) < 0
		return n.repair || isLower && !r.downgrade || slices.ContainsFunc(find(m, v.table, n.name), isHeld)
	})
}

// findBatch returns the batch of a resource whose view is v, nil when it acts alone.
func (r *resource) findBatch(ctx context.Context, db *database, v view, peers []peer) *batch {
	all, m := &r.machine.batches, db.manager
	at := slices.IndexFunc(peers, func(p peer) bool { return p.resource == r })
	all.mu.Lock()
	defer all.mu.Unlock()
	if at < 0 || all.alone[r] || !transacts(v.needs) || !r.isPlain(m, v) || m.Interrupted() || len(brokenNames(v.table)) > 0 {
		return nil
	}
	if all.of == nil {
		all.of, all.alone = map[*resource]*batch{}, map[*resource]bool{}
	}
	stamp := m.Stamp() + m.IndexStamp()
	if b := all.of[r]; b != nil && b.stamp == stamp {
		return b
	}
	earlier := slices.Clone(peers[:at])
	slices.Reverse(earlier)
	members := r.gather(ctx, db, v, earlier)
	slices.Reverse(members)
	members = slices.Concat(members, []member{{r, v}}, r.gather(ctx, db, v, peers[at+1:]))
	if len(members) == 1 {
		return nil
	}
	b, err := simulateTogether(ctx, db, members)
	b.stamp, b.failure = stamp, err
	for _, member := range b.members {
		all.of[member], all.alone[member] = b, err != nil
	}
	if err != nil {
		return nil // each one finds its own error, or none
	}
	return b
}

// member is a resource of a batch with its view.
type member struct {
	*resource
	view
}

// gather returns the peers that are due, up to the first one that cannot join.
func (r *resource) gather(ctx context.Context, db *database, own view, peers []peer) (members []member) {
	for _, p := range peers {
		if other, err := p.database(); err != nil || other != db {
			break
		}
		v, err := p.look(ctx, db, acting)
		if err == nil && !transacts(v.needs) {
			continue
		}
		if err != nil || !p.mayJoin || r.machine.batches.alone[p.resource] || !r.agrees(p.resource) ||
			!p.isPlain(db.manager, v) || v.index.stale != own.index.stale {
			break
		}
		members = append(members, member{p.resource, v})
	}
	return members
}

// simulateTogether prepares the transaction of one resource that has the packages of all members.
func simulateTogether(ctx context.Context, db *database, members []member) (*batch, error) {
	b, joint, v := &batch{}, *members[0].resource, members[0].view
	joint.targets, joint.downgrade = nil, true // isPlain has checked each member
	v.needs, v.offers = nil, map[string]packages.Offer{}
	for _, m := range members {
		b.members, joint.targets = append(b.members, m.resource), append(joint.targets, m.targets...)
		for _, n := range m.view.needs {
			if _, isNamed := v.offers[n.key()]; !isNamed {
				n.hold = nil // each member sets its own
				v.needs, v.offers[n.key()] = append(v.needs, n), m.offers[n.key()]
			}
		}
	}
	var err error
	b.transaction, err = joint.prepare(ctx, db, v)
	return b, err
}

// partOf returns the changes that a member shows: those of its packages. The package manager does
// not say who needs a dependency, so the first member shows all of them.
func (b *batch) partOf(r *resource, m Manager) []packages.Change {
	return slices.DeleteFunc(slices.Clone(b.changes), func(c packages.Change) bool {
		isNamed := func(o *resource) bool { return o.names(m, c.Name) }
		return !isNamed(r) && (r != b.members[0] || slices.ContainsFunc(b.members, isNamed))
	})
}

// listParts returns the steps of each member. The batch may be nil.
func (b *batch) listParts(m Manager) map[model.Ref][]string {
	if b == nil {
		return nil
	}
	parts := map[model.Ref][]string{}
	for _, r := range b.members {
		parts[r.ref] = listSteps(b.partOf(r, m))
	}
	return parts
}

// describe returns the addition to the reason of a member.
func (b *batch) describe(r *resource) string {
	if r != b.members[0] {
		return ""
	}
	var ids []string
	for _, o := range b.members[1:] {
		ids = append(ids, o.ref.String())
	}
	if b.failure != nil {
		return fmt.Sprintf("fails together with %s (%v), so they run one by one", model.ListPaths(ids), b.failure)
	}
	return "one transaction with " + model.ListPaths(ids)
}

// describeFailure is describe for a resource that acts alone. Each member may pass its own
// simulation, and still conflict with an earlier one.
func (all *batches) describeFailure(r *resource) string {
	all.mu.Lock()
	defer all.mu.Unlock()
	if b := all.of[r]; b != nil && b.failure != nil {
		return b.describe(r)
	}
	return ""
}

// isSeparated reports whether a resource was a member of a batch that has failed.
func (all *batches) isSeparated(r *resource) bool {
	all.mu.Lock()
	defer all.mu.Unlock()
	return all.alone[r]
}

// separate lets the members of a batch run one by one.
func (all *batches) separate(b *batch) {
	all.mu.Lock()
	defer all.mu.Unlock()
	for _, member := range b.members {
		all.alone[member] = true
	}
}

// forget drops all batches: the resources that may join have changed.
func (all *batches) forget() {
	all.mu.Lock()
	defer all.mu.Unlock()
	clear(all.of)
}

// listBound returns the steps that a saved plan has to have shown. After a failed batch it leaves
// out the packages that are half-way: the plan has shown their installation, which is tried again.
func (r *resource) listBound(changes []packages.Change) []string {
	if r.machine.batches.isSeparated(r) {
		changes = slices.DeleteFunc(slices.Clone(changes), func(c packages.Change) bool { return c.Old == halfWay(c.New) })
	}
	return listSteps(changes)
}

package pkg

import (
	"context"
	"fmt"
	"slices"
	"sync"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/packages"
)

// batch is one package manager transaction for several consecutive resources. The first member to run executes it, and the
// others then find their work done (see overlap.go).
type batch struct {
	members []*resource // in run order
	transaction
	stamp   string // version of the package database and index used for the simulation
	failure error  // error from the simulation
}

// batches tracks the batches of a run.
type batches struct {
	mu    sync.Mutex
	of    map[*resource]*batch
	alone map[*resource]bool // members of a failed batch, which now run one by one
}

// peer is a package resource that could share a transaction with the current resource.
type peer struct {
	*resource
	mayJoin bool // its subscribers' refreshes would survive a killed run
}

// listPeers returns the package resources among the engine's batching candidates. A resource with subscribers may join only
// if it is listed in announced, or if announced is nil.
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

// agrees reports whether two resources have compatible options, so that they can share a transaction.
func (r *resource) agrees(o *resource) bool {
	sameRecommends := r.recommends == o.recommends || r.recommends != nil && o.recommends != nil && *r.recommends == *o.recommends
	sameKind := r.ensure == o.ensure || !r.removes() && !o.removes()
	return sameKind && sameRecommends && r.provider == o.provider && r.removals == o.removals && r.newConfig == o.newConfig &&
		r.update == o.update && r.lockTimeout == o.lockTimeout && slices.Equal(r.environment, o.environment)
}

// isPlain reports whether the transaction is known and needs no special handling: no repair, no forbidden downgrade and no
// held package.
func (r *resource) isPlain(m Manager, v view) bool {
	return v.isClear() && !slices.ContainsFunc(v.needs, func(n need) bool {
		isLower := n.install && n.installed != "" && m.Compare(n.wanted, n.installed) < 0
		return n.repair || isLower && !r.downgrade || slices.ContainsFunc(find(m, v.table, n.name), isHeld)
	})
}

// findBatch returns the batch that r belongs to, or nil if r runs alone. v is r's current view.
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
		return nil // each member runs alone, and reports its own error
	}
	return b
}

// member is a resource of a batch with its view.
type member struct {
	*resource
	view
}

// gather returns the peers that need a change, stopping at the first peer that cannot join the batch.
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

// simulateTogether simulates one transaction for the packages of all members.
func simulateTogether(ctx context.Context, db *database, members []member) (*batch, error) {
	b, joint, v := &batch{}, *members[0].resource, members[0].view
	joint.targets, joint.downgrade = nil, true // isPlain already rejected forbidden downgrades
	v.needs, v.offers = nil, map[string]packages.Offer{}
	for _, m := range members {
		b.members, joint.targets = append(b.members, m.resource), append(joint.targets, m.targets...)
		for _, n := range m.view.needs {
			if _, isNamed := v.offers[n.key()]; !isNamed {
				n.hold = nil // each member sets its own package holds
				v.needs, v.offers[n.key()] = append(v.needs, n), m.offers[n.key()]
			}
		}
	}
	var err error
	b.transaction, err = joint.prepare(ctx, db, v)
	return b, err
}

// partOf returns the changes to show in r's diff: those to r's own packages. The package manager does not report which
// package needs a dependency, so the first member shows all dependencies.
func (b *batch) partOf(r *resource, m Manager) []packages.Change {
	return slices.DeleteFunc(slices.Clone(b.changes), func(c packages.Change) bool {
		isNamed := func(o *resource) bool { return o.names(m, c.Name) }
		return !isNamed(r) && (r != b.members[0] || slices.ContainsFunc(b.members, isNamed))
	})
}

// listParts returns the diff lines of each member. b may be nil.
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

// describe returns a description of the batch for the first member's reason, and "" for other members.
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

// describeFailure returns the message of describe if r's batch failed its simulation. Members may pass their own
// simulations and still conflict with each other.
func (all *batches) describeFailure(r *resource) string {
	all.mu.Lock()
	defer all.mu.Unlock()
	if b := all.of[r]; b != nil && b.failure != nil {
		return b.describe(r)
	}
	return ""
}

// isSeparated reports whether r was a member of a failed batch.
func (all *batches) isSeparated(r *resource) bool {
	all.mu.Lock()
	defer all.mu.Unlock()
	return all.alone[r]
}

// separate makes the members of a batch run one by one.
func (all *batches) separate(b *batch) {
	all.mu.Lock()
	defer all.mu.Unlock()
	for _, member := range b.members {
		all.alone[member] = true
	}
}

// forget drops all batches. It is called when the set of resources that may join changes.
func (all *batches) forget() {
	all.mu.Lock()
	defer all.mu.Unlock()
	clear(all.of)
}

// listBound returns the steps that must appear in a saved plan. After a failed batch it omits half-installed packages,
// because the plan showed them as installations, which are now retried.
func (r *resource) listBound(changes []packages.Change) []string {
	if r.machine.batches.isSeparated(r) {
		changes = slices.DeleteFunc(slices.Clone(changes), func(c packages.Change) bool { return c.Old == halfWay(c.New) })
	}
	return listSteps(changes)
}

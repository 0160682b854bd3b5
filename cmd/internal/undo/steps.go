package undo

import (
	"slices"

	"github.com/settle-cm/settle/model"
)

// newManifest builds the manifest that performs the rollback: one resource for each node, with the id of the resource whose
// change it rolls back. creations are the current ownership records.
func (c *choice) newManifest(nodes []node, creations []*model.Creation) *model.Manifest {
	m := &model.Manifest{Parallel: 1}
	proofs, paths := listProofs(creations), c.listFormerPaths()
	for n, node := range nodes {
		it := c.record.items[node.item]
		ref, _ := model.ParseRef(it.ID)
		// IgnoreFailure keeps a failure from blocking other steps. Removal makes the step run alone and receive no refresh.
		r := model.Resource{Ref: ref, Removal: !it.isRefresh(), Tries: 1, IgnoreFailure: true}
		r.Sensitive = it.HasSecret || c.hides(node.item)
		subject := it.UndoTarget
		if it.runsProgram() {
			subject.HasSecret = r.Sensitive
		}
		hasFailed := false
		if owners := c.owners[node.item]; len(owners) > 0 {
			r.Pos, r.Origin.Instances = owners[0].Pos, owners[0].Instances
			hasFailed = !slices.ContainsFunc(owners, func(s *step) bool { return s.outcome == outcomeChanged })
		}
		r.Spec = c.reversers[it.Reverser].Return(model.Return{
			ID: it.ID, UndoTarget: subject, Former: it.Former,
			Dir: c.record.locateCopies(it), Paths: paths, HasFailed: hasFailed,
			Proofs:    proofs[model.CreationKey{Object: it.Object, Part: it.Part}],
			IsForeign: c.drifted[node.item], IsMixed: it.isModifiedByOthers, IsAutomatic: c.order.IsAutomatic, IsForced: c.order.Force,
		})
		m.Resources = append(m.Resources, r)
		m.Order = append(m.Order, n)
	}
	c.linkRefreshes(m, nodes)
	c.hideFormerSecrets(m, nodes)
	return m
}

func listProofs(creations []*model.Creation) map[model.CreationKey][]string {
	proofs, names := map[model.CreationKey][]string{}, resolver{}
	for _, creation := range creations {
		key := model.CreationKey{Object: names.resolve(creation.Object), Part: creation.Key().Part}
		proofs[key] = creation.Proofs
	}
	return proofs
}

func (c *choice) listFormerPaths() map[string]model.Snapshot {
	paths := map[string]model.Snapshot{}
	for _, n := range c.chosen {
		if it := c.record.items[n]; it.isContent() {
			paths[it.Name] = it.Former
		}
	}
	return paths
}

// linkRefreshes subscribes each refresh step to the earlier steps that trigger it.
func (c *choice) linkRefreshes(m *model.Manifest, nodes []node) {
	takesRefresh := c.listRefreshable(nodes)
	publishers := map[string][]model.Edge{}
	isPast := map[string]bool{}
	for n, node := range nodes {
		r, it := &m.Resources[n], c.record.items[node.item]
		if it.isRefresh() {
			r.Upstream = slices.Clone(publishers[it.ID])
			r.Restarts = it.Restarts
			isPast[it.ID] = true
		}
		r.Subscribers = slices.DeleteFunc(c.listSubscribers(node.item), func(id string) bool {
			// The refresh step ran before this late deletion. Leave another refresh pending only for an explicit
			// subscriber.
			if isPast[id] && node.phase >= dropNew {
				return !slices.ContainsFunc(c.owners[node.item], func(s *step) bool { return slices.Contains(s.Subscribers, id) })
			}
			return !takesRefresh[id]
		})
		for _, id := range r.Subscribers {
			publishers[id] = append(publishers[id], model.Edge{On: n, Refresh: true, By: model.BySubscribe})
		}
	}
}

// listRefreshable returns the ids of the resources that this rollback, or else the next apply, will refresh.
func (c *choice) listRefreshable(nodes []node) map[string]bool {
	ids := map[string]bool{}
	for _, node := range nodes {
		if it := c.record.items[node.item]; it.isRefresh() {
			ids[it.ID] = true
		}
	}
	for _, s := range c.record.listSteps() {
		if s.Irreversible != "" && !s.IsRemoval {
			ids[s.ID] = true
		}
	}
	return ids
}

// hideFormerSecrets hides the output of the service and refresh steps that run after a secret file is restored. The old
// secret's value is unknown, so it cannot be redacted.
func (c *choice) hideFormerSecrets(m *model.Manifest, nodes []node) {
	isSecretBack := slices.ContainsFunc(c.record.items, func(it *item) bool { return it.isRestored && it.hadSecretFile() })
	for n, node := range nodes {
		it := c.record.items[node.item]
		mayPrint := it.Kind == model.ObjectUnit || it.isRefresh()
		if isSecretBack && mayPrint {
			m.Resources[n].Sensitive = true
		}
		if it.hadSecretFile() {
			isSecretBack = true
		}
	}
}

package prune

import (
	"path"
	"slices"
	"sync"

	"github.com/settle-cm/settle/model"
)

// keep: true gives an object to the operator, so its record is dropped. A path gets a record of another kind
// instead, with Creation.Keep. It tells a purge to leave the path also after the resource has left.

func (p *Records) isOffWithKeep(id string) bool {
	r := p.off()[id]
	return r != nil && r.Keep
}

// listAboveKept returns the directories above the paths of the resources that have keep.
func listAboveKept(m *model.Manifest) map[string]bool {
	dirs := map[string]bool{}
	for i := range m.Resources {
		r := &m.Resources[i]
		for _, c := range r.Objects {
			if !r.Keep || c.Kind != model.ObjectPath {
				continue
			}
			for dir := path.Dir(c.Name); len(dir) > 1; dir = path.Dir(dir) {
				dirs[dir] = true
			}
		}
	}
	return dirs
}

// listMissingKept returns the missing records of the paths that resources with keep own. A manifest
// without a purge needs none, but a directory of data gets one for a later purge.
func (p *Records) listMissingKept() (missing []*model.Creation) {
	m := p.Options.Whole
	recorded := sync.OnceValue(p.listRecordedKept)
	hasPurge := sync.OnceValue(func() bool {
		return slices.ContainsFunc(m.Resources, func(r model.Resource) bool { return r.Footprint.Purge != nil })
	})
	for i := range m.Resources {
		r := &m.Resources[i]
		if !r.Keep || (!r.Footprint.Directory && !hasPurge()) {
			continue
		}
		for j := range r.Objects {
			c := &r.Objects[j]
			if !ownsEntry(c) || recorded()[c.Object] || p.hasSecret(c.Name) {
				continue
			}
			recorded()[c.Object] = true
			missing = append(missing, &model.Creation{ID: r.ID(), Object: c.Object, Found: true, Keep: true})
		}
	}
	return missing
}

func (p *Records) listRecordedKept() map[model.Object]bool {
	recorded := map[model.Object]bool{}
	for _, c := range p.Creations {
		if c.Keep {
			recorded[c.Object] = true
		}
	}
	return recorded
}

// ownsEntry reports whether a claim owns a path, and more than a piece of it.
func ownsEntry(c *model.Claim) bool {
	return c.Kind == model.ObjectPath && c.IsExclusive() && !model.IsPiece(c.Part)
}

// reviewKept drops a record of keep when its resource has lost keep or has moved, or when the path is gone.
func (p *Records) reviewKept(c *model.Creation, owner claimant, isOwned bool) *model.Creation {
	var isValid bool
	if isOwned {
		isValid = owner.resource.Keep && owner.resource.ID() == c.ID
	} else {
		isValid = p.declared()[c.ID] == nil && p.Options.Exists(c.Name)
	}
	if !isValid {
		return Dropped(c)
	}
	return c
}

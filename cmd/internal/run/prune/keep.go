package prune

import (
	"path"
	"slices"
	"sync"

	"github.com/settle-cm/settle/model"
)

// `keep: true` hands an object over to the user, so its ownership record is dropped. A path instead gets a record with
// Creation.Keep, so that a purge skips the path even after the resource is deleted.

func (p *Records) isOffWithKeep(id string) bool {
	r := p.off()[id]
	return r != nil && r.Prune.Keep
}

// listAboveKept returns the ancestor directories of all paths declared with `keep: true`.
func listAboveKept(m *model.Manifest) map[string]bool {
	dirs := map[string]bool{}
	for i := range m.Resources {
		r := &m.Resources[i]
		for _, c := range r.Objects.Claims {
			if !r.Prune.Keep || c.Kind != model.ObjectPath {
				continue
			}
			for dir := path.Dir(c.Name); len(dir) > 1; dir = path.Dir(dir) {
				dirs[dir] = true
			}
		}
	}
	return dirs
}

// listMissingKept returns new records for the `keep: true` paths that have none. If the manifest purges nothing, only
// directories get a record, to protect their data from a future purge.
func (p *Records) listMissingKept() (missing []*model.Creation) {
	if p.Options.SkipsKept {
		return nil
	}
	m := p.Options.Whole
	recorded := sync.OnceValue(p.listRecordedKept)
	hasPurge := sync.OnceValue(func() bool {
		return slices.ContainsFunc(m.Resources, func(r model.Resource) bool { return r.Purge() != nil })
	})
	for i := range m.Resources {
		r := &m.Resources[i]
		if !r.Prune.Keep || (!r.IsDirectory() && !hasPurge()) {
			continue
		}
		for j := range r.Objects.Claims {
			c := &r.Objects.Claims[j]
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

// ownsEntry reports whether c owns a path itself, not just a line or block in it.
func ownsEntry(c *model.Claim) bool {
	return c.Kind == model.ObjectPath && c.IsExclusive() && !model.IsPiece(c.Part)
}

// reviewKept drops a Creation.Keep record if its resource no longer has `keep: true` or has another path, or if the path is
// gone.
func (p *Records) reviewKept(c *model.Creation, owner claimant, isOwned bool) *model.Creation {
	var isValid bool
	if isOwned {
		isValid = owner.resource.Prune.Keep && owner.resource.ID() == c.ID
	} else {
		isValid = p.declared()[c.ID] == nil && p.Options.Exists(c.Name)
	}
	if !isValid {
		return Dropped(c)
	}
	return c
}

package prune

import (
	"cmp"
	"path"
	"strings"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/disk"
)

// review returns the updated record for c, and adds it to Leftovers if it is orphaned.
func (p *Records) review(c *model.Creation) *model.Creation {
	if isConcealed(c) {
		return p.reviewConcealed(c)
	}
	owner, isOwned := p.findOwner(c)
	c = p.reviewOwn(c, owner)
	switch {
	case isDrop(c):
		return c
	case c.Keep:
		return p.reviewKept(c, owner, isOwned)
	case isOwned:
		return p.reviewOwned(c, owner)
	case c.IsBaseline(), p.isOffWithKeep(c.ID):
		return Dropped(c)
	}
	if manifest := p.findOtherCheckout(c); manifest != "" {
		return assignToCheckout(c, manifest)
	}
	if isAdopted(c) && !c.Ends { // access stays recorded, so that it is unmet
		return p.reviewAdopted(c)
	}
	return p.reviewUnowned(c)
}

// reviewOwned updates a record whose object a resource still declares.
func (p *Records) reviewOwned(c *model.Creation, owner claimant) *model.Creation {
	ref, _ := model.ParseRef(c.ID)
	switch {
	case p.Options.Prune && owner.needsOtherFileType(c):
		return p.markOrphaned(c, &Leftover{IsInTheWay: true})
	case owner.resource.Prune.Keep:
		return Dropped(c)
	case owner.isOfType(ref.Type):
		next := p.ownedBy(*c, owner.resource, p.Options.Whole)
		next.Part = owner.choosePart(c)
		return next
	case model.IsPiece(c.Part): // whole-file content has replaced the line or block
		return Dropped(c)
	}
	// Keep the old resource id, because only the type that made the fingerprints can interpret them.
	next := *c
	next.Left = 0
	next.Restored = false
	return &next
}

// reviewUnowned marks c as orphaned, unless it is a parent directory that is still in use.
func (p *Records) reviewUnowned(c *model.Creation) *model.Creation {
	if c.Part == model.PartParent {
		if p.aboveKept()[c.Name] {
			return Dropped(c)
		}
		if p.hasClaimBelow(c.Name) {
			return withoutRestored(c)
		}
	}
	var mover *model.Resource
	if c.IsForeign() && c.Kind == model.ObjectPath {
		mover = p.declared()[c.ID]
	}
	if mover != nil && mover.Prune.Keep {
		return Dropped(c)
	}
	return p.markOrphaned(c, &Leftover{HasMoved: mover != nil})
}

// hasClaimBelow reports whether this manifest claims a path below dir, in any case that the disk accepts.
func (p *Records) hasClaimBelow(dir string) bool {
	if _, ok := p.own().findBelow(dir); ok {
		return true
	}
	user, ok := p.findUser(model.CreationKey{Object: model.PathObject(dir)})
	if !ok || user.resource == nil || disk.IsWithin(user.Name, dir) {
		return false
	}
	return strings.HasPrefix(p.Options.Respell(user.Name), p.Options.Respell(dir)+"/")
}

func withoutRestored(c *model.Creation) *model.Creation {
	if !c.Restored {
		return c
	}
	next := *c
	next.Restored = false
	return &next
}

// markOrphaned adds c to Leftovers as l, and returns the updated record.
func (p *Records) markOrphaned(c *model.Creation, l *Leftover) *model.Creation {
	next := *c
	next.Left = cmp.Or(c.Left, p.Options.Now)
	next.Rival = p.chooseRival(c)
	next.Settings = p.withoutOwnOrigin(c)
	l.Creation = &next
	p.Leftovers = append(p.Leftovers, l)
	return &next
}

// findOwner returns the claim that still declares c's object, possibly through a symlink.
func (p *Records) findOwner(c *model.Creation) (claimant, bool) {
	owner, ok := p.own().find(c)
	if ok || c.Kind != model.ObjectPath {
		return owner, ok
	}
	resolved := p.Resolve(c.Name)
	if owner, ok := p.findOwnerByLink(c, resolved); ok {
		return owner, true
	}
	return p.findTreeByLink(c, resolved)
}

// findOwnerByLink finds a claim that owns c's path through a symlink, and records the alias in p.pathAliases.
func (p *Records) findOwnerByLink(c *model.Creation, resolved string) (claimant, bool) {
	user, ok := p.findUser(c.Key())
	if !ok || user.resource == nil {
		return claimant{}, false
	}
	if !user.IsExclusive() || user.editsOnly(c) {
		return claimant{}, false
	}
	if p.Resolve(user.Name) != resolved { // the claim is on a path below c
		return claimant{}, false
	}
	p.pathAliases[model.CreationKey{Object: user.Object, Part: c.Key().Part}] = c.Key()
	return user, true
}

// findTreeByLink finds a copied directory that includes c's path through a symlink, and records the alias in p.pathAliases.
func (p *Records) findTreeByLink(c *model.Creation, resolved string) (claimant, bool) {
	for _, tree := range p.own().trees {
		rest, isBelow := strings.CutPrefix(resolved, p.Options.EvalSymlinks(tree)+"/")
		if !isBelow || disk.IsWithin(c.Name, tree) {
			continue
		}
		respelled := *c
		respelled.Name = path.Join(tree, rest)
		if owner, ok := p.own().find(&respelled); ok {
			p.pathAliases[respelled.Key()] = c.Key()
			return owner, true
		}
	}
	return claimant{}, false
}

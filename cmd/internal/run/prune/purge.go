package prune

import (
	"path"
	"slices"

	"github.com/settle-cm/settle/model"
)

// NameOwner is Ask.Owner for the resources of a type, which knows the entries of its own trees.
// A purge spares each entry that has an owner.
func (p *Records) NameOwner(o model.Object, typ string) string {
	o.Name = storedName(o, p.Options.Sum)
	if user, ok := p.findUser(model.CreationKey{Object: o}); ok {
		return user.String()
	}
	if o.Kind != model.ObjectPath {
		return ""
	}
	if id := p.spared()[p.Resolve(o.Name)]; id != "" {
		return id
	}
	return p.nameTreeAbove(o.Name, typ)
}

// nameTreeAbove returns who fills a directory above a path, or "". The trees of one type in this manifest do not count.
// findUser has listed the claims.
func (p *Records) nameTreeAbove(name, exceptType string) string {
	parent := path.Dir(name)
	for _, start := range []string{parent, p.Options.Real(parent)} {
		for dir := start; len(dir) > 1; dir = path.Dir(dir) {
			for _, claim := range p.all.byObject[model.PathObject(dir)] {
				if claim.Role == model.RoleFills && !claim.isOfType(exceptType) {
					return claim.String()
				}
			}
		}
	}
	return ""
}

// listSpared returns the paths that a purge leaves although no resource owns them now, and the
// directories above them, each with the id of its resource.
func (p *Records) listSpared() map[string]string {
	spared := map[string]string{}
	spare := func(o model.Object, id string) {
		if o.Kind != model.ObjectPath {
			return
		}
		for name := p.Locate(o.Name); len(name) > 1; name = path.Dir(name) {
			if spared[name] != "" { // and so is each directory above it
				return
			}
			spared[name] = id
		}
	}
	for _, l := range p.Leftovers {
		if l.IsInDoubt {
			spare(l.Object, l.ID)
		}
	}
	for _, c := range p.Creations {
		if p.sparesRecord(c) {
			spare(c.Object, c.ID)
		}
	}
	for i := range p.Options.Whole.Resources {
		r := &p.Options.Whole.Resources[i]
		if len(r.OffObjects) == 0 || !p.sparesOff(r) {
			continue
		}
		for _, c := range r.OffObjects {
			spare(c.Object, r.ID())
		}
	}
	return spared
}

// sparesRecord reports whether a path had keep, or is a copy that its tree still owns. The tree owns its
// copies also while its source is empty, which may be an accident.
func (p *Records) sparesRecord(c *model.Creation) bool {
	if c.Keep {
		return true
	}
	isOwnedCopy := c.Part == model.PartCopy && c.Left == 0
	return isOwnedCopy && !p.Options.Confirmed
}

// sparesOff reports whether a resource that is off has keep, or may be on in the next run without an edit.
func (p *Records) sparesOff(r *model.Resource) bool {
	return r.Keep || p.dependsOnEnv(r, nil) || slices.ContainsFunc(r.Settings, isOwnFact)
}

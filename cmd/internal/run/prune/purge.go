package prune

import (
	"path"
	"slices"

	"github.com/settle-cm/settle/model"
)

// NameOwner implements model.Ask.Owner: it returns the resource or manifest that protects o from a purge, or "".
// Directories copied by the calling type typ are ignored, since that type tracks their entries itself.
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

// nameTreeAbove returns the resource or manifest that copies or unpacks into an ancestor of name, or "". It ignores this
// manifest's resources of exceptType. findUser must have been called.
func (p *Records) nameTreeAbove(name, exceptType string) string {
	parent := path.Dir(name)
	for _, start := range []string{parent, p.Options.EvalSymlinks(parent)} {
		for dir := start; len(dir) > 1; dir = path.Dir(dir) {
			for _, claim := range p.all.byObject[model.PathObject(dir)] {
				if claim.Relation == model.ClaimFills && !claim.isOfType(exceptType) {
					return claim.String()
				}
			}
		}
	}
	return ""
}

// listSpared maps the paths that a purge must skip although no resource owns them, and their ancestors, to a resource id.
func (p *Records) listSpared() map[string]string {
	spared := map[string]string{}
	spare := func(o model.Object, id string) {
		if o.Kind != model.ObjectPath {
			return
		}
		for name := p.ResolveCached(o.Name); len(name) > 1; name = path.Dir(name) {
			if spared[name] != "" { // its ancestors are already listed too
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
		if len(r.OffClaims()) == 0 || !p.sparesOff(r) {
			continue
		}
		for _, c := range r.OffClaims() {
			spare(c.Object, r.ID())
		}
	}
	return spared
}

// sparesRecord reports whether a purge must skip c's path: it had `keep: true`, or a copied directory still owns it. That
// includes copies whose source directory is empty, perhaps by accident.
func (p *Records) sparesRecord(c *model.Creation) bool {
	if c.Keep {
		return true
	}
	isOwnedCopy := c.Part == model.PartCopy && c.Left == 0
	return isOwnedCopy && !p.Options.Confirmed
}

// sparesOff reports whether a purge must skip the paths of the disabled resource r: it has `keep: true`, or the environment
// or a fact may enable it again.
func (p *Records) sparesOff(r *model.Resource) bool {
	return r.Prune.Keep || p.dependsOnEnv(r, nil) || slices.ContainsFunc(r.Prune.Settings, isDeclaredFact)
}

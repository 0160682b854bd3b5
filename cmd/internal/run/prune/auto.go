package prune

import (
	"path"
	"slices"

	"github.com/settle-cm/settle/model"
)

// Lines, blocks and the instances of types with `auto_prune: true` are pruned even without `prune`. All rules in stay.go
// apply to them.

// isAutoPruned returns the value of Creation.AutoPrune for the objects of r.
func (p *Records) isAutoPruned(r *model.Resource) bool {
	if r.Prune.Auto {
		return true
	}
	at := slices.IndexFunc(p.Options.Types, func(t model.Type) bool { return t.Name == r.Type })
	return at >= 0 && p.Options.Types[at].Usage.AutoPrune
}

// findStayingInstance keeps an object that all instances of a role share, such as a script, while another instance of that
// role is left behind and may still run.
func (p *Records) findStayingInstance(l *Leftover) Stay {
	if p.Options.Prune || !l.AutoPrune || len(l.Instances) == 0 {
		return Stay{}
	}
	for _, other := range p.Leftovers {
		if p.dependsOnShared(other, l) && (!other.AutoPrune || p.applyRules(doubtRules, other).IsSet()) {
			return Stay{Why: Needed, ID: other.ID, Text: other.ID + " is left behind, and depends on it"}
		}
	}
	return Stay{}
}

// dependsOnShared reports whether orphan l is in another instance of the role of shared, and has depended on that object.
// The id of a shared resource changes with the first instance that declares it, so only the name inside the role is compared.
func (p *Records) dependsOnShared(l, shared *Leftover) bool {
	instance := findInnermost(l.Creation)
	if instance == "" || typeName(instance) != typeName(findInnermost(shared.Creation)) {
		return false
	}
	hasSameName := func(id string) bool {
		return typeName(id) == typeName(shared.ID) && path.Base(id) == path.Base(shared.ID)
	}
	isOwnCopy := func(c *model.Creation) bool { return hasSameName(c.ID) && slices.Contains(c.Instances, instance) }
	return slices.ContainsFunc(l.After, hasSameName) && !slices.ContainsFunc(p.Creations, isOwnCopy)
}

// findInnermost returns the id of the innermost instance that contained the resource of c, or "".
func findInnermost(c *model.Creation) string {
	if len(c.Instances) == 0 {
		return ""
	}
	return c.Instances[len(c.Instances)-1]
}

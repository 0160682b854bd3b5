package prune

import (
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
	typ := p.findTypeByName(r.Type)
	return typ != nil && typ.Usage.AutoPrune
}

// findStayingInstance keeps a file that the instances of a role share, such as a script, while another instance of that
// role is left behind and may still run.
func (p *Records) findStayingInstance(l *Leftover) Stay {
	if p.Options.Prune || !l.AutoPrune {
		return Stay{}
	}
	role := findRole(l)
	if role == "" || l.Kind != model.ObjectPath {
		return Stay{}
	}
	for _, other := range p.Leftovers {
		if findRole(other) != role || !slices.Contains(other.After, l.ID) {
			continue
		}
		if !other.AutoPrune || p.applyRules(doubtRules, other).IsSet() {
			return Stay{Why: Needed, ID: other.ID, Text: other.ID + " is left behind, and depends on it"}
		}
	}
	return Stay{}
}

// findRole returns the type of the innermost instance that contained the resource of l, or "".
func findRole(l *Leftover) string {
	if len(l.Instances) == 0 {
		return ""
	}
	return typeName(l.Instances[len(l.Instances)-1])
}

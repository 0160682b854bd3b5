package engine

import (
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
)

// past sums up the resources of a walk that have ended.
type past struct {
	changed bool              // one has changed something
	failure string            // the first that has failed
	unseen  []*model.Resource // of a preview: those that are going to act in a way that cannot be foreseen
}

func (p *past) add(r *model.Resource, o *model.Result, isIndependent bool) {
	p.changed = p.changed || o.Began || o.Status == model.Changed
	if o.Status == model.Failed && !o.Ignored && p.failure == "" {
		p.failure = o.ID
	}
	if o.Pending && !isIndependent {
		p.unseen = append(p.unseen, r)
	}
}

// chooseMaker returns the id of the candidate that most likely creates what r lacks: a package of a
// similar name, else any package, else a command. It returns "" when none can, as a service cannot.
func chooseMaker(r *model.Resource, candidates []*model.Resource) (id string) {
	best := 0
	for _, c := range candidates {
		if rank := rankMaker(r, c); rank > best {
			id, best = c.ID(), rank
		}
	}
	return id
}

// rankNamesake is the rank of a package whose name resembles that of the resource.
const rankNamesake = 3

func rankMaker(r, candidate *model.Resource) int {
	if slices.ContainsFunc(candidate.Objects, isUnit) {
		return 0
	}
	rank := 1
	for _, c := range candidate.Objects {
		if c.Kind != model.ObjectPackage || c.IsCollective() {
			continue
		}
		if strings.Contains(c.Name, r.Name) || strings.Contains(r.Name, c.Name) {
			return rankNamesake
		}
		rank = 2
	}
	return rank
}

func isUnit(c model.Claim) bool { return c.Kind == model.ObjectUnit && c.Role != model.RoleNeeds }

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

// chooseMaker returns the id of the candidate that most likely creates what r lacks: one that installs
// software of a similar name, else any software, else any other. It returns "" when none can.
func chooseMaker(r *model.Resource, candidates []*model.Resource) (id string) {
	best := 0
	for _, c := range candidates {
		if rank := rankMaker(r, c); rank > best {
			id, best = c.ID(), rank
		}
	}
	return id
}

// rankNamesake is the rank of software whose name resembles that of the resource.
const rankNamesake = 3

func rankMaker(r, candidate *model.Resource) int {
	isNamesake := func(name string) bool { return strings.Contains(name, r.Name) || strings.Contains(r.Name, name) }
	switch {
	case onlyRuns(candidate):
		return 0
	case slices.ContainsFunc(candidate.Footprint.Installs, isNamesake):
		return rankNamesake
	case len(candidate.Footprint.Installs) > 0:
		return 2
	}
	return 1
}

// onlyRuns reports whether a resource makes nothing, and runs what others have made.
func onlyRuns(r *model.Resource) bool { return len(r.Footprint.Definitions) > 0 }

// findInstaller returns the id of the last candidate that installs software, or "".
func findInstaller(candidates []*model.Resource) string {
	for _, c := range slices.Backward(candidates) {
		if len(c.Footprint.Installs) > 0 {
			return c.ID()
		}
	}
	return ""
}

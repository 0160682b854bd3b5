package engine

import (
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
)

// past summarizes the resources that have finished so far.
type past struct {
	changed bool              // at least one resource changed something
	failure string            // id of the first failed resource
	unseen  []*model.Resource // plan only: resources that will make unpredictable changes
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

// chooseMaker returns the id of the candidate most likely to create what r is missing, or "". It prefers a candidate that
// installs software with a name like r's, then one that installs any software, then any other except a service.
func chooseMaker(r *model.Resource, candidates []*model.Resource) (id string) {
	best := 0
	for _, c := range candidates {
		if rank := rankMaker(r, c); rank > best {
			id, best = c.ID(), rank
		}
	}
	return id
}

// rankNamesake is the highest rank: the candidate installs software whose name resembles the resource's name.
const rankNamesake = 3

func rankMaker(r, candidate *model.Resource) int {
	isNamesake := func(name string) bool { return strings.Contains(name, r.Name) || strings.Contains(r.Name, name) }
	switch {
	case onlyRuns(candidate):
		return 0
	case slices.ContainsFunc(candidate.Objects.Installs, isNamesake):
		return rankNamesake
	case len(candidate.Objects.Installs) > 0:
		return 2
	}
	return 1
}

// onlyRuns reports whether r, like a service, creates nothing and only runs what other resources installed.
func onlyRuns(r *model.Resource) bool { return len(r.Objects.Definitions) > 0 }

// findInstaller returns the id of the last candidate that installs software, or "".
func findInstaller(candidates []*model.Resource) string {
	for _, c := range slices.Backward(candidates) {
		if len(c.Objects.Installs) > 0 {
			return c.ID()
		}
	}
	return ""
}

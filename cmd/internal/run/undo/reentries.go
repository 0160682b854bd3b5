package undo

import (
	"slices"

	"github.com/settle-cm/settle/model"
)

// Reentry is a way into the machine that an undo has opened again, or would open.
type Reentry struct {
	model.Reentry
	Closure
}

// Closure says how the undone run has closed a way in.
type Closure struct {
	IDs       []string `json:"ids"`               // of the resources that have changed its object
	IsRemoval bool     `json:"removal,omitempty"` // pruning or a purge has done it, which a run with a selection does not repeat
}

// Join returns the closure that closes the ways in of two closures.
func (c Closure) Join(other Closure) Closure {
	ids := slices.Sorted(slices.Values(slices.Concat(c.IDs, other.IDs)))
	return Closure{IDs: slices.Compact(ids), IsRemoval: c.IsRemoval || other.IsRemoval}
}

// listReentries returns the ways in of the steps that have acted, or would act.
func (a *attempt) listReentries() (reentries []Reentry) {
	for n, node := range a.nodes {
		o := &a.results[n]
		if !o.Pending && o.Status != model.Changed {
			continue
		}
		var closure Closure
		for _, s := range a.choice.owners[node.item] {
			closure = closure.Join(Closure{IDs: []string{s.ID}, IsRemoval: s.IsRemoval})
		}
		for _, way := range o.Reentries {
			if a.manifest.Resources[n].Sensitive {
				way.Comment = ""
			}
			reentries = append(reentries, Reentry{way, closure})
		}
	}
	return reentries
}

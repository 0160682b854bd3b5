package undo

import (
	"slices"

	"github.com/settle-cm/settle/model"
)

// Reentry is access that a rollback restores or would restore, such as a removed ssh key.
type Reentry struct {
	model.Reentry
	Closure
}

// Closure records how the rolled-back run had revoked that access.
type Closure struct {
	IDs       []string `json:"ids"`               // the resources that revoked it
	IsRemoval bool     `json:"removal,omitempty"` // revoked by pruning or a purge, which a filtered run does not repeat
}

// Join returns the union of c and other.
func (c Closure) Join(other Closure) Closure {
	ids := slices.Sorted(slices.Values(slices.Concat(c.IDs, other.IDs)))
	return Closure{IDs: slices.Compact(ids), IsRemoval: c.IsRemoval || other.IsRemoval}
}

// listReentries returns the access that the rollback restored, or would restore.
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
		if it := a.record.items[node.item]; a.record.isNarrowed(it) {
			reentries = append(reentries, Reentry{model.Reentry{Rule: a.opts.Redact(it.String())}, closure})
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

package resolve

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/manifests/internal/patterns"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/budget"
)

// resolveCovers turns the references of each check into the ids of resources.
func resolveCovers(in *entry.Entries, names *names, opts Options, sink *entry.Sink) {
	for i := range in.Checks {
		c := &in.Checks[i]
		if !c.HasCovers {
			continue
		}
		var covered []int
		for _, ref := range c.References {
			found := names.findCovered(c.ID, ref, opts, sink)
			if !sink.Spend(ref.Pos, budget.References, len(found)) {
				return
			}
			covered = append(covered, found...)
		}
		slices.Sort(covered)
		c.Covers = []string{}
		for _, n := range slices.Compact(covered) {
			if in.Resources[n].Type != model.FactType {
				c.Covers = append(c.Covers, in.IDs[n])
			}
		}
		c.Undoes = c.Undoes && len(c.Covers) > 0
	}
}

// findCovered returns the resources that a reference of a check names. It reports one that can name none.
func (x *names) findCovered(check string, v model.Value, opts Options, sink *entry.Sink) []int {
	subject := entry.Subject{ID: check, Property: "covers"}
	ref, ok := model.ParseRef(v.Text)
	if !ok {
		suggestion := cmp.Or(entry.DidYouMean(x.suggestType(v.Text, opts.Types)), "write TYPE#NAME, such as service#nginx")
		sink.Refuse(subject.Problem(v.Pos, fmt.Sprintf("%q is not a reference", v.Text), suggestion))
		return nil
	}
	if n, ok := x.indexes[ref]; ok {
		return []int{n}
	}
	found, isKnown := patterns.Find(&x.in, ref, v.Pos, sink)
	if !isKnown && !x.in.Unread[ref] && !opts.Partial && !x.in.Incomplete[ref.Type] {
		sink.Refuse(subject.Problem(v.Pos, "no resource "+ref.String(), cmp.Or(x.suggestName(v.Text, ref.Name), "declare it, or drop the reference")))
	}
	return found
}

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
		c.Covers = names.listIDs(entry.Subject{ID: c.ID, Property: "covers"}, c.References, opts, sink)
		c.Undoes = c.Undoes && (len(c.Covers) > 0 || c.CoversAll)
	}
}

// resolvePins turns the property pins of each command into the ids of resources.
func resolvePins(in *entry.Entries, names *names, opts Options, sink *entry.Sink) {
	for _, p := range in.Pins {
		subject := entry.Subject{ID: in.IDs[p.From], Property: entry.Pins}
		in.Resources[p.From].Pins = names.listIDs(subject, p.References, opts, sink)
	}
}

// listIDs returns the resources that references without an edge name, in the order of the manifest. It is not nil.
func (x *names) listIDs(subject entry.Subject, references []model.Value, opts Options, sink *entry.Sink) []string {
	ids := []string{}
	var named []int
	for _, ref := range references {
		found := x.findAll(subject, ref, opts, sink)
		if !sink.Spend(ref.Pos, budget.References, len(found)) {
			return ids
		}
		named = append(named, found...)
	}
	slices.Sort(named)
	for _, n := range slices.Compact(named) {
		if x.in.Resources[n].Type != model.FactType {
			ids = append(ids, x.in.IDs[n])
		}
	}
	return ids
}

// findAll returns the resources that a reference or a pattern names. It reports one that can name none.
func (x *names) findAll(subject entry.Subject, v model.Value, opts Options, sink *entry.Sink) []int {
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

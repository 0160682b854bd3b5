package patterns

import (
	"maps"
	"slices"
	"strings"

	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/budget"
	"github.com/settle-cm/settle/model/value"
)

// AddUnnamed handles resources whose names depend on a fact that has not been read yet. It points each unresolved reference
// at all such resources that the reference may turn out to match.
func AddUnnamed(in *entry.Entries, exists func(model.Ref) bool, sink *entry.Sink) {
	if len(in.Unnamed) == 0 {
		return
	}
	unnamed := slices.Sorted(maps.Values(in.Unnamed))
	for kind := range in.Links {
		for i := range in.Links[kind] {
			links := &in.Links[kind][i]
			var items []entry.Reference
			for j, item := range links.Items {
				ref, ok := model.ParseRef(item.Text)
				if !ok || exists(ref) || !sink.Spend(links.Link(j).Pos, budget.References, len(unnamed)) {
					items = append(items, item)
					continue
				}
				found := listMeant(in, unnamed, ref, links.From)
				if len(found) == 0 || strings.Contains(ref.Name, "*") {
					items = append(items, item)
				}
				for _, n := range found {
					item.Text = in.IDs[n]
					items = append(items, item)
				}
			}
			links.Items = items
		}
	}
}

// listMeant returns the resources in unnamed, other than from, whose final name may match ref.
func listMeant(in *entry.Entries, unnamed []int, ref model.Ref, from int) (found []int) {
	for _, n := range unnamed {
		r := &in.Resources[n]
		isMeant := r.Type == ref.Type && value.MayBecome(r.Name, ref.Name)
		if strings.Contains(ref.Name, "*") {
			isMeant = mayOverlap(ref, model.Ref{Type: r.Type, Name: value.AsPattern(r.Name)})
		}
		if isMeant && n != from {
			found = append(found, n)
		}
	}
	return found
}

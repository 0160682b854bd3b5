package resolve

import (
	"slices"

	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/model"
)

// refuseGroupTriggers refuses `subscribe`, `notify` and `closes` with the exact name of a group. A group never runs, so the
// refresh or the cleanup would be lost. Call it before patterns are expanded, which may match a group by chance.
func refuseGroupTriggers(in entry.Entries, names *names, sink *entry.Sink) {
	if !slices.ContainsFunc(in.Resources, func(r model.Resource) bool { return r.IsGroup() }) {
		return
	}
	for by := range in.Links {
		kind := model.EdgeKind(by)
		for _, links := range in.Links[by] {
			property := kind.String()
			if links.Closes {
				property = entry.Closes
			} else if links.IsDerived || kind != model.BySubscribe && kind != model.ByNotify {
				continue
			}
			for i := range links.Items {
				link := links.Link(i)
				ref, _ := model.ParseRef(link.Text)
				if n, exists := names.indexes[ref]; exists && in.Resources[n].IsGroup() {
					subject := entry.Subject{ID: in.IDs[link.From], Property: property}
					sink.Refuse(subject.Problem(link.Pos, in.IDs[n]+" is a group, which neither changes nor runs", "name its commands instead"))
				}
			}
		}
	}
}

// expandGroups replaces each group in indexes by the resources that it requires, also through nested groups. It leaves
// out their concurrent commands, which change nothing.
func expandGroups(resources []model.Resource, indexes []int) (expanded []int) {
	isSeen := map[int]bool{}
	for open := slices.Clone(indexes); len(open) > 0; open = open[1:] {
		n := open[0]
		if !resources[n].IsGroup() {
			expanded = append(expanded, n)
			continue
		}
		for _, e := range resources[n].Upstream {
			if e.By == model.ByRequire && !isSeen[n] && !resources[e.On].IsConcurrent() {
				open = append(open, e.On)
			}
		}
		isSeen[n] = true
	}
	return expanded
}

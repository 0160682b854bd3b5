package resolve

import (
	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/model"
)

// refuseGroupRefreshes refuses a subscription to a group by its exact name, and a `notify` on it. A group never runs, so the
// refresh would be lost. Call it before patterns are expanded, which may match a group by chance.
func refuseGroupRefreshes(in entry.Entries, names *names, sink *entry.Sink) {
	hasGroup := false
	for n := 0; !hasGroup && n < len(in.Resources); n++ {
		hasGroup = in.Resources[n].Footprint.IsGroup
	}
	if !hasGroup {
		return
	}
	for _, by := range []model.EdgeKind{model.BySubscribe, model.ByNotify} {
		for _, links := range in.Links[by] {
			for i := 0; !links.IsDerived && i < len(links.Items); i++ {
				link := links.Link(i)
				ref, _ := model.ParseRef(link.Text)
				if n, exists := names.indexes[ref]; exists && in.Resources[n].Footprint.IsGroup {
					subject := entry.Subject{ID: in.IDs[link.From], Property: by.String()}
					sink.Refuse(subject.Problem(link.Pos, in.IDs[n]+" is a group, which neither changes nor runs", "name its commands instead"))
				}
			}
		}
	}
}

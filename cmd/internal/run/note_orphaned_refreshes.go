package run

import (
	"fmt"
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/shelltext"
)

// warnOfOrphanedRefreshes warns about pending refreshes for resources that are no longer declared, and that
// state.FollowRenames has not passed on to a successor.
func (r *run) warnOfOrphanedRefreshes() {
	l := r.l
	if len(l.Facts.Unread) > 0 { // a resource may get such a name once the facts are read
		return
	}
	var oldest []model.OwedRefresh // one for each subscriber
	publishers := map[string][]string{}
	for _, owed := range r.state.OrphanedRefreshes(l.Whole) {
		if publishers[owed.ID] == nil {
			oldest = append(oldest, owed)
		}
		publishers[owed.ID] = append(publishers[owed.ID], owed.By)
	}
	for _, owed := range oldest {
		message := "the manifest no longer has this resource, but a refresh is owed to it"
		suggestion := suggestDelivery(l.Whole, owed.ID, publishers[owed.ID])
		if owed.IsCleanup {
			suggestion = "if you renamed it, give it its previous name as alias; otherwise clean up by hand, and run settle forget " + shelltext.Quote(owed.ID)
			message = "the manifest no longer has this command, but its cleanup is outstanding"
		}
		l.Report.Warnings = append(l.Report.Warnings, model.Problem{
			File: l.Report.Manifest, ID: owed.ID, OnceKey: owed.Since,
			Message:    message,
			Suggestion: suggestion,
		})
	}
}

// suggestDelivery returns advice on how to deliver or drop the refresh that publishers owe to the undeclared resource id.
func suggestDelivery(whole *model.Manifest, id string, publishers []string) string {
	var flags []string
	for i := range whole.Resources {
		if p := &whole.Resources[i]; slices.Contains(publishers, p.ID()) {
			for _, subscriber := range p.Subscribers {
				flags = append(flags, "--refresh "+shelltext.Quote(subscriber))
			}
		}
	}
	const most = 3
	if flags = slices.Compact(slices.Sorted(slices.Values(flags))); len(flags) == 0 || len(flags) > most {
		flags = []string{"--refresh and its new id"}
	}
	_, name, _ := strings.Cut(id, "#")
	return fmt.Sprintf("if you renamed it, give it alias: %q, or apply once with %s; after that refresh, or if none is needed, run settle forget %s",
		name, strings.Join(flags, " or "), shelltext.Quote(id))
}

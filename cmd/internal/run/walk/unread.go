package walk

import (
	"context"
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
)

// reportUnreadRemovals reports a removed setting as unmet while a running daemon still uses it. A plan or a partial run only
// adds a note, because the complete apply may reload the daemon.
func (w *Walk) reportUnreadRemovals(ctx context.Context, results []model.Result) {
	if w.run.Report().IsTask {
		return
	}
	for _, unread := range w.pruning.records.ListUnreadRemovals(ctx, w.listRemovedPaths(results)) {
		switch {
		case isReportedAsUnmet(results, unread.Message): // by a resource that still edits the file
		case w.isPlan:
			w.noteRun(unread.Message, "")
		case !w.run.Selection.SelectsAll():
			w.alertRun(unread.Message, "")
		default:
			w.run.AddUnmet(unread.ID, model.Pos{}, unread.Message)
		}
	}
}

// listRemovedPaths maps each path that this run has removed, or from which it has removed text, to the id of the resource.
// That covers pruning, `ensure: absent` and purges.
func (w *Walk) listRemovedPaths(results []model.Result) map[string]string {
	ids := map[string]string{}
	for n := range results {
		o := &results[n]
		if o.Status != model.Changed {
			continue
		}
		id := o.ID
		if r := w.removalAt(n); r != nil && !r.isPurge() {
			id = r.orphan.ID
		}
		for _, path := range listRemoved(o) {
			ids[path] = id
		}
		for _, t := range o.Traces {
			if t.How == model.TraceGone && t.Kind == model.ObjectPath {
				ids[t.Name] = id
			}
		}
	}
	return ids
}

func isReportedAsUnmet(results []model.Result, message string) bool {
	hasMessage := func(text string) bool { return strings.HasPrefix(text, message) }
	return slices.ContainsFunc(results, func(o model.Result) bool { return slices.ContainsFunc(o.Unmet, hasMessage) })
}

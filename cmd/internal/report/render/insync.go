package render

import (
	"github.com/settle-cm/settle/cmd/internal/report/escape"
	"github.com/settle-cm/settle/cmd/internal/report/fold"
	"github.com/settle-cm/settle/model"
)

// listInSync returns the "may run" resources that a plan counts in one row. Nothing is counted with -v or --quiet.
func listInSync(r *model.Report, opts Options) (list []*model.ResourceReport) {
	if opts.Verbose || opts.Quiet {
		return nil
	}
	for i := range r.Resources {
		if fold.IsInSync(&r.Resources[i]) {
			list = append(list, &r.Resources[i])
		}
	}
	return list
}

// inSyncRows returns the row that counts the resources of listInSync, if there are any. A single resource gets its own row.
func inSyncRows(r *model.Report, opts Options) []row {
	list := listInSync(r, opts)
	switch len(list) {
	case 0:
		return nil
	case 1:
		return []row{resourceRow(r, list[0], opts)}
	}
	return []row{{
		symbol: maySymbol,
		color:  symbolColors[maySymbol],
		id:     model.CountNoun(len(list), "resource"),
		status: statusText(model.MayRun),
		note:   escape.Text("no change needed now, but maybe after " + model.ListPaths(listUpstream(list)) + "; -v shows all"),
	}}
}

// listUpstream returns the ids of the resources that those in list depend on, each once. It omits the members of list,
// because they have no row.
func listUpstream(list []*model.ResourceReport) (ids []string) {
	omitted := map[string]bool{}
	for _, o := range list {
		omitted[o.ID] = true
	}
	for _, o := range list {
		if id := o.Causes[0].Object.Name; !omitted[id] {
			omitted[id] = true
			ids = append(ids, id)
		}
	}
	return ids
}

// inSyncBlock returns a collapsible Markdown table of the resources that inSyncRows counts, or "".
func inSyncBlock(r *model.Report) string {
	var rows []string
	for _, o := range listInSync(r, Options{}) {
		rows = append(rows, markdownRow(resourceRow(r, o, Options{})))
	}
	if len(rows) < 2 {
		return ""
	}
	m := markdownReport{left: markdownLimit}
	m.table(model.CountNoun(len(rows), "resource")+" that may run, with no change needed now", rows)
	return m.b.String()
}

package render

import (
	"slices"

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

// inSyncRows returns the row that counts the resources of listInSync, if there are any. The row names the changes that they
// depend on.
func inSyncRows(r *model.Report, opts Options) []row {
	list := listInSync(r, opts)
	if len(list) == 0 {
		return nil
	}
	var upstream []string
	for _, o := range list {
		if id := o.Causes[0].Object.Name; !slices.Contains(upstream, id) {
			upstream = append(upstream, id)
		}
	}
	return []row{{
		symbol: maySymbol,
		color:  symbolColors[maySymbol],
		id:     model.CountNoun(len(list), "resource"),
		status: statusText(model.MayRun),
		note:   escape.Text("no change needed now, but maybe after " + model.ListPaths(upstream) + "; -v shows all"),
	}}
}

// inSyncBlock returns a collapsible Markdown table of the resources that inSyncRows counts, or "".
func inSyncBlock(r *model.Report) string {
	var rows []string
	for _, o := range listInSync(r, Options{}) {
		rows = append(rows, markdownRow(resourceRow(r, o, Options{})))
	}
	m := markdownReport{left: markdownLimit}
	m.table(model.CountNoun(len(rows), "resource")+" that may run, with no change needed now", rows)
	return m.b.String()
}

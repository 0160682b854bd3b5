package render

import (
	"github.com/settle-cm/settle/cmd/internal/health"
	"github.com/settle-cm/settle/model"
)

// listQuietNotes returns the notes that are printed even with --quiet: alerts, and notes about newly orphaned objects.
func listQuietNotes(r *model.Report, o Options) (texts []string) {
	texts = listAlerts(r, o)
	var news model.Report
	for _, l := range r.LeftBehind {
		if l.IsNew {
			news.LeftBehind = append(news.LeftBehind, l)
		}
	}
	for _, note := range leftBehindNotes(&news) {
		texts = append(texts, WarningText(note, o))
	}
	return texts
}

func remarkOnKept(h *health.Status) string {
	return textIf(len(h.Kept) > 0, "left behind to keep ssh open: "+health.AbbreviateIDs(nameLeftBehind(h.Kept)))
}

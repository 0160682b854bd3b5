package render

import (
	"github.com/settle-cm/settle/cmd/internal/report/escape"
	"github.com/settle-cm/settle/cmd/internal/report/fold"
	"github.com/settle-cm/settle/model"
)

// RunningText writes the text report of an apply incrementally: each resource's row appears as soon as its result is known,
// and is not repeated at the end.
type RunningText struct {
	text   textReport
	report *model.Report

	additions map[string]bool // ids of new files and packages deferred to a role's summary row
}

// NewRunningText starts the report for a run of the given resources.
func NewRunningText(r *model.Report, resources []model.Resource, o Options) *RunningText {
	t := &RunningText{text: textReport{Options: o}, report: r, additions: map[string]bool{}}
	t.Renumber(resources, nil)
	t.text.title(r)
	t.text.runWarnings(r)
	return t
}

// Renumber switches to a new resource list. moved maps the old index of each resource already passed to Add to its new
// index.
func (t *RunningText) Renumber(resources []model.Resource, moved map[int]int) {
	ids, listed := make([]string, len(resources)), make([]bool, len(resources))
	for i := range resources {
		ids[i] = escape.Text(resources[i].ID())
	}
	for was, n := range moved {
		listed[n] = t.text.listed[was]
	}
	t.text.listed, t.text.idColumn = listed, max(t.text.idColumn, t.text.fitIDs(ids))
}

// Add writes the row of resource n. Skipped resources are deferred to End, which merges those with the same cause into one
// row.
func (t *RunningText) Add(n int, o *model.ResourceReport) {
	if isListed(o, t.text.Options) && foldKey(o) == "" && !t.holdsBack(o) {
		t.text.listed[n] = true
		t.text.rows([]row{resourceRow(t.report, o, t.text.Options)})
	}
}

// holdsBack reports whether o's row is deferred to End, because it may be folded into a role's summary row.
func (t *RunningText) holdsBack(o *model.ResourceReport) bool {
	if t.text.Verbose {
		return false
	}
	if fold.IsAddition(o) {
		t.additions[o.ID] = true
		return true
	}
	return len(t.additions) > 0 && fold.MayFollow(o, t.additions)
}

// End writes the rest of the report. r is the complete report.
func (t *RunningText) End(r *model.Report) {
	t.report = r
	t.text.runWarnings(t.report)
	t.text.results(t.report)
}

// Take returns the text written since the last call.
func (t *RunningText) Take() []byte {
	text := append([]byte(nil), t.text.b.Bytes()...)
	t.text.b.Reset()
	return text
}

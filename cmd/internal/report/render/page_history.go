package render

import (
	"fmt"
	"html"
	"html/template"
	"strings"
	"time"

	"github.com/settle-cm/settle/cmd/internal/mode"
	"github.com/settle-cm/settle/cmd/internal/report/escape"
	"github.com/settle-cm/settle/cmd/internal/runinfo"
	"github.com/settle-cm/settle/model"
)

// pageIndex is the list of runs on the page of a history.
type pageIndex struct {
	Heading, Manifest string
	Trends            []template.HTML
	Rows              []indexRow
}

// indexRow is one run. Href leads to its report on the page.
type indexRow struct {
	style
	Href, Run, Started, Took, User, End string
	Changed, Failed, Total              int
}

// maxIndexResources bounds the size of a history's page: older runs have only their
// summary beyond this number of resources.
const maxIndexResources = 20_000

// HistoryPage returns the history of a manifest as a page: trends, a list of the
// runs, and the report of each run. Runs come newest first.
func HistoryPage(name, manifest string, runs []runinfo.PastRun) []byte {
	index := &pageIndex{Heading: escape.Text(name), Manifest: escape.Text(manifest)}
	p := page{Title: index.Heading + ": settle history", Index: index}
	p.Runs = index.addRuns(name, runs, 0, maxIndexResources)
	return p.bytes()
}

// addRuns lists runs, and returns their reports, which the page numbers from first on. They show at most room resources.
func (index *pageIndex) addRuns(name string, runs []runinfo.PastRun, first, room int) (reports []pageRun) {
	resources := 0
	for i := range runs {
		r := &runs[i]
		row := newIndexRow(&r.RunRecord)
		if r.Report != nil {
			resources += len(r.Report.Resources)
		}
		var run pageRun
		if r.Report != nil && resources <= room {
			run = newPageRun(r.Report, nil, first+i)
		} else {
			run = newSummaryRun(name, r, first+i)
		}
		row.Href = "#" + run.Key
		reports, index.Rows = append(reports, run), append(index.Rows, row)
	}
	if len(runs) > 1 {
		index.Trends = drawTrends(runs, index.Rows)
	}
	return reports
}

// newSummaryRun returns report n of a page from the record of a run alone, and says why
// it lists no resources.
func newSummaryRun(name string, r *runinfo.PastRun, n int) pageRun {
	p := newPageRun(&model.Report{Mode: mode.Apply.String(), Name: name, Summary: r.Summary, DurationMS: r.DurationMS}, nil, n)
	p.Facts = []fact{{"run", escape.Text(r.Run)}, {"started", r.Started.UTC().Format(time.RFC3339)}, {"user", escape.Text(describeRunUser(&r.RunRecord))}, {"result", endOfRun(&r.RunRecord)}}
	switch {
	case r.Refusal != "":
		p.Line, p.Note = escape.Text(r.Refusal), "The run ended before its first resource, and changed nothing."
	case r.Running:
		p.Verdict, p.Tone, p.Line = "running", "still", "The run has not ended yet."
	case r.ExitCode == nil:
		p.Verdict, p.Tone, p.Line = "killed", "bad", "The run was killed and left no report."
	case r.Converged():
		p.Note = "Every resource was as declared. settle stores only the summary of such a run."
	case r.Report != nil:
		p.Note = "This page has no room for the resources of this run. To see them, run settle show " + escape.Text(r.Run) + "."
	default:
		p.Note = "The state directory has only the summary of this run."
	}
	if p.Tone != "bad" && newIndexRow(&r.RunRecord).Tone == "bad" { // the counts do not show an error of the run itself
		p.Verdict, p.Tone = endOfRun(&r.RunRecord), "bad"
	}
	return p
}

func newIndexRow(r *model.RunRecord) indexRow {
	n := &r.Summary.Count
	status := model.Stable
	switch {
	case r.ExitCode == nil && !r.Running, n[model.Failed]+n[model.Interrupted] > 0, r.ExitCode != nil && *r.ExitCode != 0 && *r.ExitCode != 2:
		status = model.Failed
	case n[model.Changed] > 0:
		status = model.Changed
	}
	return indexRow{
		style: statusStyle(status), Run: r.Run, Started: r.Started.UTC().Format(time.DateTime), Took: Duration(r.DurationMS),
		User: escape.Text(describeRunUser(r)), End: endOfRun(r) + escape.Text(outcomeText(r.Outcome)), Changed: n[model.Changed], Failed: n[model.Failed], Total: r.Summary.Total,
	}
}

// The size of a trend in pixels.
const (
	trendHeight = 56
	trendBar    = 14
	trendGap    = 3
)

// drawTrends returns a bar chart of duration, changed and failed resources, with
// the oldest run on the left.
func drawTrends(runs []runinfo.PastRun, rows []indexRow) []template.HTML {
	return []template.HTML{
		drawTrend("Duration", rows, func(i int) (int64, string) { return runs[i].DurationMS, rows[i].Took }),
		drawTrend("Changed", rows, func(i int) (int64, string) { return int64(rows[i].Changed), fmt.Sprint(rows[i].Changed) }),
		drawTrend("Failed", rows, func(i int) (int64, string) { return int64(rows[i].Failed), fmt.Sprint(rows[i].Failed) }),
	}
}

func drawTrend(title string, rows []indexRow, value func(i int) (n int64, text string)) template.HTML {
	most, mostText := int64(0), "0"
	for i := range rows {
		if n, text := value(i); n > most {
			most, mostText = n, text
		}
	}
	var b strings.Builder
	width := len(rows) * (trendBar + trendGap)
	fmt.Fprintf(&b, `<figure class="trend"><figcaption>%s <span>(at most %s)</span></figcaption><svg class="timeline" width="%d" height="%d" role="img" aria-label="%s of each run">`+"\n",
		title, html.EscapeString(mostText), width, trendHeight, title)
	for i := range rows {
		n, text := value(i)
		height := int(n * int64(trendHeight) / max(most, 1))
		if n > 0 {
			height = max(height, 2)
		}
		row := &rows[i]
		bar := fmt.Sprintf(`<g class="%s"><title>%s: %s</title><rect x="%d" y="%d" width="%d" height="%d"/></g>`,
			row.Tone, html.EscapeString(row.Started), html.EscapeString(text), width-(i+1)*(trendBar+trendGap), trendHeight-height, trendBar, height)
		fmt.Fprintf(&b, `<a href="%s">%s</a>`+"\n", row.Href, bar)
	}
	b.WriteString("</svg></figure>\n")
	return template.HTML(b.String()) // every text in it is escaped
}

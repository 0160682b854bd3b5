package render

import (
	"cmp"
	"fmt"
	"html"
	"slices"
	"strings"
	"time"

	"github.com/settle-cm/settle/cmd/internal/mode"
	"github.com/settle-cm/settle/cmd/internal/report/columns"
	"github.com/settle-cm/settle/cmd/internal/report/escape"
	"github.com/settle-cm/settle/model"
)

// maxBars is how many rows a timeline has at most, so that it fits on a screen.
const maxBars = 20

// span is the time in which a resource was checked and run, counted from the
// start of its run. Both are zero for a resource that was never started.
type span struct{ from, to time.Duration }

func listSpans(r *model.Report) []span {
	spans := make([]span, len(r.Times))
	for i, t := range r.Times {
		spans[i] = span{time.Duration(t.FromMS) * ms, time.Duration(t.ToMS) * ms}
	}
	return spans
}

// bar is one resource on the timeline.
type bar struct {
	n int
	span
}

// selectBars returns the bars in the order of their start. It leaves out spans that are too
// short to be seen, unless their resource ran, and then all but the slowest. It returns how
// many it left out for each reason.
func selectBars(r *model.Report) (bars []bar, end time.Duration, short, fast int) {
	spans := listSpans(r)
	for _, s := range spans {
		end = max(end, s.to)
	}
	for _, n := range startOrder(spans) {
		s := spans[n]
		if n >= len(r.Resources) || r.Resources[n].Attempts == 0 && s.to-s.from < end/80 {
			short++
			continue
		}
		bars = append(bars, bar{n: n, span: s})
	}
	if fast = len(bars) - maxBars; fast > 0 {
		slices.SortStableFunc(bars, func(a, b bar) int { return cmp.Compare(b.to-b.from, a.to-a.from) })
		bars = bars[:maxBars]
		slices.SortStableFunc(bars, func(a, b bar) int { return cmp.Compare(a.from, b.from) })
	}
	return bars, end, short, max(fast, 0)
}

// startOrder returns the indexes of the resources that were started, in the order
// of their start.
func startOrder(spans []span) []int {
	var order []int
	for n, s := range spans {
		if s.to > 0 {
			order = append(order, n)
		}
	}
	slices.SortStableFunc(order, func(a, b int) int { return cmp.Compare(spans[a].from, spans[b].from) })
	return order
}

// maxBarLabel is how many cells of an id fit into the first column of .lane in report.css.
const maxBarLabel = 40

// slowPlan is how long a plan must take to get a timeline. A faster one shows only noise.
const slowPlan = time.Second

// drawTimeline returns a drawing of when each resource ran. Each has a row of its own,
// because most bars are too narrow for a label.
func drawTimeline(r *model.Report, target func(n int) string) string {
	bars, end, short, fast := selectBars(r)
	if len(bars) == 0 || mode.Parse(r.Mode) == mode.Plan && end < slowPlan {
		return ""
	}
	var b strings.Builder
	b.WriteString(`<div class="timeline" role="group" aria-label="Timeline">` + "\n" + `<div class="lane axis"><span></span><svg>`)
	grid := ""
	for _, at := range ticks(end) {
		fmt.Fprintf(&b, `<text class="tick" x="%s" y="14">%s</text>`, percent(at, end), tickText(at, end))
		grid += fmt.Sprintf(`<line x1="%s" x2="%[1]s" y2="100%%"/>`, percent(at, end))
	}
	b.WriteString("</svg><span>check</span><span>run</span></div>\n")
	for _, bar := range bars {
		o := &r.Resources[bar.n]
		l, id := styleOf(o), escape.Text(o.ID)
		title := fmt.Sprintf("%s %s, from %s to %s", id, l.Word, exactTime(bar.from), exactTime(bar.to))
		fmt.Fprintf(&b, `<a href="%s" class="lane bar %s" title="%s"><span>%s %s</span>%s</a>`+"\n",
			html.EscapeString(target(bar.n)), l.Tone, html.EscapeString(title), l.Marker, html.EscapeString(columns.ShortenID(id, maxBarLabel)), drawSpan(o, bar.span, end, grid))
	}
	b.WriteString("</div>\n" + `<p class="note">A line is the check of a resource, with its guards and the time to save state. A bar is its run.`)
	switch {
	case fast > 0:
		fmt.Fprintf(&b, " These are the slowest %d of %d resources.", maxBars, maxBars+fast+short)
	case short > 0:
		fmt.Fprintf(&b, " %d more took almost no time and changed nothing.", short)
	}
	b.WriteString("</p>\n")
	return b.String()
}

// drawSpan returns the drawing and the two times of a row. The bar is the duration that every
// report gives for the resource. The rest of the span is a line before it.
func drawSpan(o *model.ResourceReport, s span, end time.Duration, grid string) string {
	began, run, took := s.to, "", ""
	if o.Attempts > 0 {
		began, took = max(s.to-time.Duration(o.DurationMS)*ms, s.from), Duration(o.DurationMS)
		run = fmt.Sprintf(`<rect x="%s" y="4" width="%s" height="14" rx="2"/>`, percent(began, end), percent(max(s.to-began, end/400), end))
	}
	return fmt.Sprintf(`<svg aria-hidden="true">%s<line class="check" x1="%s" x2="%s" y1="11" y2="11"/>%s</svg><span>%s</span><span>%s</span>`,
		grid, percent(s.from, end), percent(began, end), run, Duration((began - s.from).Milliseconds()), took)
}

func percent(at, end time.Duration) string {
	return fmt.Sprintf("%.2f%%", 100*float64(at)/float64(max(end, 1)))
}

// ticks divides a time into at most ten steps of a usual length.
func ticks(end time.Duration) []time.Duration {
	step := time.Millisecond
	for _, factor := range stepFactors {
		if end/step <= 8 {
			break
		}
		step = factor
	}
	var at []time.Duration
	for t := time.Duration(0); t <= end && len(at) < 20; t += step {
		at = append(at, t)
	}
	return at
}

const (
	ms   = time.Millisecond
	day  = 24 * time.Hour
	year = 365 * day
)

var stepFactors = []time.Duration{
	2 * ms, 5 * ms, 10 * ms, 20 * ms, 50 * ms, 100 * ms, 200 * ms, 500 * ms, time.Second, 2 * time.Second, 5 * time.Second, 10 * time.Second,
	15 * time.Second, 30 * time.Second, time.Minute, 2 * time.Minute, 5 * time.Minute, 10 * time.Minute, 15 * time.Minute, 30 * time.Minute,
	time.Hour, 2 * time.Hour, 6 * time.Hour, 12 * time.Hour, day, 7 * day, 30 * day, year,
}

// tickText returns a time in the unit that suits the whole duration.
func tickText(at, end time.Duration) string {
	switch {
	case at == 0:
		return "0"
	case end < time.Second:
		return fmt.Sprintf("%dms", at.Milliseconds())
	case end < 10*time.Second:
		return strings.TrimSuffix(fmt.Sprintf("%.1f", at.Seconds()), ".0") + "s"
	case end < time.Minute:
		return fmt.Sprintf("%ds", int(at.Seconds()))
	}
	minutes, seconds := int(at.Minutes()), int(at.Seconds())%60
	switch {
	case minutes == 0:
		return fmt.Sprintf("%ds", seconds)
	case minutes >= 60:
		return fmt.Sprintf("%dh%02dm", minutes/60, minutes%60)
	case seconds > 0:
		return fmt.Sprintf("%dm%02ds", minutes, seconds)
	}
	return fmt.Sprintf("%dm", minutes)
}

// exactTime returns a time for the tooltip of a bar.
func exactTime(d time.Duration) string { return d.Round(ms).String() }

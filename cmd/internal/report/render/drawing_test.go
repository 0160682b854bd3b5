package render

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/settle-cm/settle/cmd/internal/report/columns"
	"github.com/settle-cm/settle/model"
)

// A link to the node itself, or to a node outside of the graph, has no line.
func TestSVGLeavesOutLinksWithoutTwoNodes(t *testing.T) {
	g := Graph{Nodes: []Node{{ID: "a#a"}}, Edges: []Edge{{From: "a#a", To: "a#a"}, {From: "a#a", To: "b#missing"}}}
	if out := string(renderSVG(g)); strings.Contains(out, `class="edge`) {
		t.Errorf("such a link is drawn: %s", out)
	}
}

// A graph that is too large to read may be drawn badly, but quickly.
func TestHugeGraphsStayBounded(t *testing.T) {
	var g Graph
	for i := range 5_000 {
		g.Nodes = append(g.Nodes, Node{ID: fmt.Sprint("exec#", i)})
		if i > 0 {
			g.Edges = append(g.Edges, Edge{From: g.Nodes[i-1].ID, To: g.Nodes[i].ID}, Edge{From: g.Nodes[0].ID, To: g.Nodes[i].ID})
		}
	}
	if n := len(renderSVG(g)); n > 10<<20 {
		t.Errorf("%d bytes", n)
	}
}

func TestShortenCutsByCells(t *testing.T) {
	for _, row := range []struct {
		in   string
		most int
		want string
	}{
		{"exec#a", 6, "exec#a"}, {"exec#ab", 6, "exec#…"}, {"日本語", 6, "日本語"}, {"日本語", 5, "日本…"}, {"", 3, ""},
	} {
		if got := columns.Shorten(row.in, row.most); got != row.want || columns.Cells(got) > row.most {
			t.Errorf("columns.Shorten(%q, %d) = %q of %d cells, want %q", row.in, row.most, got, columns.Cells(got), row.want)
		}
	}
}

func TestShortenIDKeepsBothEnds(t *testing.T) {
	for _, row := range []struct {
		in   string
		most int
		want string
	}{
		{"exec#a", 6, "exec#a"}, {"exec#ab", 6, "exe…ab"}, {"exec#ab", 1, "…"}, {"日本語", 5, "日…語"}, {"日本語", 4, "日…"},
		{"file#/srv/www/example/current/a.conf", 30, "file#/srv/www/e…current/a.conf"},
	} {
		if got := columns.ShortenID(row.in, row.most); got != row.want || columns.Cells(got) > row.most {
			t.Errorf("columns.ShortenID(%q, %d) = %q of %d cells, want %q", row.in, row.most, got, columns.Cells(got), row.want)
		}
	}
}

func TestTimelineLeavesOutShortChecks(t *testing.T) {
	var r model.Report
	for range 5 {
		r.Resources = append(r.Resources, model.ResourceReport{Attempts: 1})
	}
	r.Resources[4].Attempts = 0
	r.Times = []model.Times{{FromMS: 0, ToMS: 500}, {FromMS: 10, ToMS: 20}, {}, {FromMS: 20, ToMS: 500}, {FromMS: 499, ToMS: 500}}
	bars, end, short, fast := selectBars(&r)
	if end != 500*time.Millisecond || short != 1 || fast != 0 || len(bars) != 3 {
		t.Fatalf("%d bars to %v, %d too short, %d too fast", len(bars), end, short, fast)
	}
}

func TestTimelineSeparatesASlowGuardFromTheRun(t *testing.T) {
	o := outcome("exec#guarded", 1, model.Changed, "")
	o.Attempts, o.DurationMS = 1, 10
	r := model.Report{Resources: []model.ResourceReport{o}, Times: []model.Times{{FromMS: 590, ToMS: 1000}}}
	out := drawTimeline(&r, func(int) string { return "#" })
	for _, want := range []string{
		"~ exec#guarded</span>", `x1="59.00%" x2="99.00%"`, `<rect x="99.00%" y="4" width="1.00%"`,
		"<span>0.4s</span><span>" + newPageResource(&o).Took + "</span>",
	} {
		if !strings.Contains(out, want) {
			t.Errorf("%s is missing in %s", want, out)
		}
	}
}

func TestTimelineShowsTheSlowestResources(t *testing.T) {
	var r model.Report
	for i := range 30 {
		r.Resources = append(r.Resources, outcome(fmt.Sprint("exec#", i), i, model.Changed, ""))
		r.Resources[i].Attempts = 1
		r.Times = append(r.Times, model.Times{FromMS: int64(i) * 1000, ToMS: int64(i+1)*1000 + int64(i%3)*60_000})
	}
	out := drawTimeline(&r, func(int) string { return "#" })
	if n := strings.Count(out, `class="lane bar `); n != 20 || strings.Contains(out, " exec#0</span>") || !strings.Contains(out, " exec#1</span>") || !strings.Contains(out, " exec#29</span>") {
		t.Errorf("%d bars: %s", n, out)
	}
	if !strings.Contains(out, "These are the slowest 20 of 30 resources.") {
		t.Error("it does not say that some are left out")
	}
}

func TestTicksAreUsualSteps(t *testing.T) {
	for end, want := range map[time.Duration]string{
		0:                         "0",
		7 * time.Millisecond:      "0 1ms 2ms 3ms 4ms 5ms 6ms 7ms",
		2500 * time.Millisecond:   "0 0.5s 1s 1.5s 2s 2.5s",
		40 * time.Second:          "0 5s 10s 15s 20s 25s 30s 35s 40s",
		4 * time.Minute:           "0 30s 1m 1m30s 2m 2m30s 3m 3m30s 4m",
		150 * time.Minute:         "0 30m 1h00m 1h30m 2h00m 2h30m",
		20 * 365 * 24 * time.Hour: "0 8760h00m",
	} {
		var got []string
		for _, at := range ticks(end) {
			got = append(got, tickText(at, end))
		}
		if text := strings.Join(got, " "); !strings.HasPrefix(text+" ", want+" ") {
			t.Errorf("%v: %s", end, text)
		}
	}
}

package render

import (
	"fmt"
	"strings"
	"testing"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/testdata/tier"
)

func htmlOf(r model.Report, g Graph) []byte {
	return HTML([]model.Report{r}, Options{Graphs: []Graph{g}})
}

// One browser serves all these tests, because starting it takes longer than they do.
func TestPageInBrowser(t *testing.T) {
	tier.RequireLong(t, "it starts a browser")
	c := startChromium(t)
	for name, test := range map[string]func(*testing.T, *chromium){
		"use": useThePage, "contrast": measureContrast, "hostile": showHostileText, "graphs": readGraphs, "files": openGraphFiles,
		"status": walkTheSite, "roles": openARole,
	} {
		t.Run(name, func(t *testing.T) {
			defer c.serve(t)()
			c.media("screen", "light") // whatever the test before made of it
			test(t, c)
		})
	}
}

func useThePage(t *testing.T, c *chromium) {
	t.Helper()
	r, graph := siteReport(50)
	c.open(htmlOf(r, graph), ".html")
	c.quiet()
	shown := `[...document.querySelectorAll(".resource")].filter(r => r.getClientRects().length > 0).length`
	fourth := `document.querySelectorAll(".resource")[3]`
	isOpen := fourth + `.open ? 1 : 0`

	if n := c.number(shown); n != 50 {
		t.Errorf("%v of 50 resources are shown", n)
	}
	if n, want := c.number(`document.querySelectorAll(".graph .edge").length`), len(graph.Edges); int(n) != want {
		t.Errorf("%v of %d edges are drawn", n, want)
	}
	t.Run("a status is filtered by a click, and again is not", func(t *testing.T) {
		defer c.serve(t)()
		c.click(`.tile[data-status="failed"]`)
		if n := c.number(shown); int(n) != r.Summary.Count[model.Failed] {
			t.Errorf("%v resources are shown", n)
		}
		if s := c.text(`document.querySelector(".shown [role=status]").textContent`); s != "1 of 50 resources shown" {
			t.Errorf("it says %q", s)
		}
		c.click(`.tile[data-status="failed"]`)
		if n := c.number(shown); n != 50 {
			t.Errorf("%v resources are shown", n)
		}
	})
	t.Run("a link leads to the matches, also below the drawings", func(t *testing.T) {
		defer c.serve(t)()
		for status, list := range map[string]string{"changed": "#r0-list", "stable": "#r0-rest"} {
			c.click(`.tile[data-status="` + status + `"]`)
			if at := c.text(`document.querySelector(".shown a").hash`); at != list {
				t.Errorf("%s: it leads to %s", status, at)
			}
			c.click(`.tile[data-status="` + status + `"]`)
		}
	})
	t.Run("text is filtered by keys, and Escape shows all", func(t *testing.T) {
		defer c.serve(t)()
		c.key("/")
		for _, k := range "is locked" {
			c.key(string(k))
		}
		if n := c.number(shown); n != 1 {
			t.Errorf("%v resources hold the text", n)
		}
		c.key("Escape")
		if n := c.number(shown); n != 50 {
			t.Errorf("%v resources are shown", n)
		}
	})
	t.Run("what matches nothing says so", func(t *testing.T) {
		defer c.serve(t)()
		c.key("/")
		for _, k := range "zzz" {
			c.key(string(k))
		}
		if n := c.number(`document.querySelector(".none").getClientRects().length`); n == 0 {
			t.Error("it does not")
		}
		c.click(`[data-clear]`)
		if n := c.number(shown); n != 50 {
			t.Errorf("%v resources are shown", n)
		}
	})
	t.Run("j goes on, Enter opens", func(t *testing.T) {
		defer c.serve(t)()
		c.eval(nil, `document.activeElement.blur()`)
		for range 4 {
			c.key("j")
		}
		if id := c.text(`document.activeElement.parentElement.id`); id != c.text(fourth+`.id`) {
			t.Fatalf("four j are at %q", id)
		}
		c.key("Enter")
		if c.number(isOpen) != 1 {
			t.Error("Enter did not open it")
		}
		c.key("k")
		if id := c.text(`document.activeElement.parentElement.id`); id != c.text(`document.querySelectorAll(".resource")[2].id`) {
			t.Errorf("k is at %q", id)
		}
	})
	t.Run("a node leads to its resource, although it is filtered", func(t *testing.T) {
		defer c.serve(t)()
		c.click(`.tile[data-status="failed"]`)
		c.eval(nil, `document.activeElement.blur()`)
		c.key("g") // opens the graph
		c.click(`.graph .node.still`)
		c.until(`document.activeElement.parentElement?.matches(".resource.still[open]")`)
		c.until(`document.activeElement.getClientRects().length > 0`)
	})
	t.Run("focus traces what a node waits for and what waits for it", func(t *testing.T) {
		e := graph.Edges[0]
		for i, n := range graph.Nodes {
			if n.ID == e.To {
				c.eval(nil, fmt.Sprintf(`document.querySelector('.node[href="#r0-%d"]').focus()`, i))
			}
		}
		if n := c.number(`document.querySelectorAll(".graph.traced .edge.near").length`); n == 0 {
			t.Error("nothing is traced")
		}
	})
	t.Run("paper shows what the screen has closed", func(t *testing.T) {
		defer c.serve(t)()
		open := `document.querySelectorAll(".resource[open]").length`
		before := c.number(open)
		c.eval(nil, `dispatchEvent(new Event("beforeprint"))`)
		if n, want := c.number(open), 50-r.Summary.Count[model.Stable]; int(n) < want {
			t.Errorf("%v of %d resources are printed open", n, want)
		}
		c.eval(nil, `dispatchEvent(new Event("afterprint"))`)
		if n := c.number(open); n != before {
			t.Errorf("%v are open after printing, %v before", n, before)
		}
	})
	c.quiet()
}

// contrast returns the visible texts whose contrast to their background is below
// the AA level of WCAG.
const contrast = `(() => {
	const parse = (c) => { const m = c.match(/[\d.]+/g).map(Number); return {r: m[0], g: m[1], b: m[2], a: m[3] ?? 1}; };
	const over = (t, b) => ({r: t.r * t.a + b.r * (1 - t.a), g: t.g * t.a + b.g * (1 - t.a), b: t.b * t.a + b.b * (1 - t.a), a: 1});
	const lum = (c) => { const f = (v) => { v /= 255; return v <= 0.03928 ? v / 12.92 : ((v + 0.055) / 1.055) ** 2.4; }; return 0.2126 * f(c.r) + 0.7152 * f(c.g) + 0.0722 * f(c.b); };
	const behind = (e) => {
		const layers = [];
		for (; e; e = e.parentElement) {
			const shape = e.matches(".node") && e.querySelector("path, rect");
			const c = parse(shape ? getComputedStyle(shape).fill : getComputedStyle(e).backgroundColor);
			layers.push(c);
			if (c.a === 1) break;
		}
		return layers.reverse().reduce((b, t) => over(t, b), {r: 255, g: 255, b: 255, a: 1});
	};
	const low = [];
	let n = 0;
	const walk = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT);
	while (walk.nextNode()) {
		const e = walk.currentNode.parentElement;
		if (!walk.currentNode.data.trim() || e.closest("script, style, title") || e.getClientRects().length === 0) continue;
		n++;
		const s = getComputedStyle(e), b = behind(e);
		const ink = over(parse(e.closest("svg") ? s.fill : s.color), b);
		const [hi, lo] = [lum(ink), lum(b)].sort((x, y) => y - x);
		const ratio = (hi + 0.05) / (lo + 0.05);
		if (ratio < 4.5) low.push(ratio.toFixed(2) + " " + e.tagName + "." + (e.className.baseVal ?? e.className) + ": " + walk.currentNode.data.trim().slice(0, 40));
	}
	return {n, low};
})()`

// everyStatus returns reports in which every style occurs.
func everyStatus() []model.Report {
	return []model.Report{applyReport(), planReport(), invalidReport()}
}

func measureContrast(t *testing.T, c *chromium) {
	t.Helper()
	reports := everyStatus()
	reports[0].Resources[0].Diff = "@@ -1 +1 @@\n-a\n+b\n"
	var o Options
	for i := range reports {
		o.Graphs = append(o.Graphs, graphOf(&reports[i]))
	}
	c.open(HTML(reports, o), ".html")
	c.eval(nil, `document.querySelectorAll("details").forEach((d) => { d.open = true; d.style.contentVisibility = "visible"; })`)
	for _, scheme := range []string{"light", "dark"} {
		c.media("screen", scheme)
		var got struct {
			N   int
			Low []string
		}
		c.eval(&got, contrast)
		if got.N < 200 {
			t.Fatalf("only %d texts were measured", got.N)
		}
		for _, low := range got.Low {
			t.Errorf("%s: %s", scheme, low)
		}
		c.screenshot("every-status-"+scheme, 1300, 2400)
	}
	dark := c.text(`getComputedStyle(document.body).backgroundColor`)
	c.media("print", "dark")
	if paper := c.text(`getComputedStyle(document.body).backgroundColor`); paper != "rgb(255, 255, 255)" || paper == dark {
		t.Errorf("paper is %s, the dark screen %s", paper, dark)
	}
	if n := c.number(`document.querySelector(".tools").getClientRects().length`); n != 0 {
		t.Error("buttons are printed")
	}
}

// Texts of a command, a helper or a manifest must stay texts, and must not make the
// page load anything.
func showHostileText(t *testing.T, c *chromium) {
	t.Helper()
	r := hostileReport()
	graph := graphOf(&r)
	c.open(htmlOf(r, graph), ".html")
	c.quiet()
	if n := c.number(`document.querySelectorAll("script").length`); n != 1 {
		t.Errorf("%v scripts", n)
	}
	var texts []string
	c.eval(&texts, `[...document.querySelectorAll(".output")].map((e) => e.textContent)`)
	if len(texts) != len(r.Resources) {
		t.Fatalf("%d of %d outputs", len(texts), len(r.Resources))
	}
	for _, text := range texts {
		if text != escapeLines(hostile) {
			t.Errorf("%q", text)
		}
	}
	if n := c.number(`document.querySelectorAll(".resource a:not([href^='#']), .graph a:not([href^='#'])").length`); n != 0 {
		t.Errorf("%v links lead out of the page", n)
	}
	var ids []string
	c.eval(&ids, `[...document.querySelectorAll("[id]")].map((e) => e.id)`)
	seen := map[string]bool{}
	for _, id := range ids {
		if seen[id] {
			t.Errorf("id %s is there twice", id)
		}
		seen[id] = true
	}
}

// overlaps finds boxes that lie over each other, and texts that leave their box.
const overlaps = `(() => {
	const boxes = [...document.querySelectorAll(".node")].map((n) => ({n, b: n.querySelector("path").getBBox(), t: n.querySelector("text").getBBox()}));
	const bad = [];
	boxes.forEach((x, i) => {
		if (x.t.x < x.b.x || x.t.x + x.t.width > x.b.x + x.b.width + 1) bad.push("text leaves " + x.n.textContent);
		boxes.slice(i + 1).forEach((y) => {
			if (x.b.x < y.b.x + y.b.width && y.b.x < x.b.x + x.b.width && x.b.y < y.b.y + y.b.height && y.b.y < x.b.y + x.b.height)
				bad.push(x.n.textContent + " lies over " + y.n.textContent);
		});
	});
	return bad;
})()`

func readGraphs(t *testing.T, c *chromium) {
	t.Helper()
	for _, n := range []int{5, 50, 500} {
		t.Run(fmt.Sprint(n), func(t *testing.T) {
			defer c.serve(t)()
			r, graph := siteReport(n)
			c.open(htmlOf(r, graph), ".html")
			c.quiet()
			c.key("g") // opens a large graph
			if c.number(`document.querySelector(".graphs[open] .canvas") === document.activeElement ? 1 : 0`) != 1 {
				t.Error("g does not lead to the graph")
			}
			var bad []string
			c.eval(&bad, overlaps)
			for _, b := range bad {
				t.Error(b)
			}
			if size := c.number(`Math.min(...[...document.querySelectorAll(".node text")].map((t) => t.getBoundingClientRect().height))`); size < 8 {
				t.Errorf("the smallest text is %v pixels high", size)
			}
			if wide := c.number(`document.documentElement.scrollWidth - document.documentElement.clientWidth`); wide > 0 {
				t.Errorf("the page is %v pixels too wide", wide)
			}
			for _, scheme := range []string{"light", "dark"} {
				c.media("screen", scheme)
				c.screenshot(fmt.Sprintf("report-%d-%s", n, scheme), 1300, 1800)
			}
			c.screenshot(fmt.Sprintf("report-%d-narrow", n), 420, 1600)
			c.media("print", "light")
			c.screenshot(fmt.Sprintf("report-%d-print", n), 1000, 1400)
			c.media("", "light")
		})
	}
}

func openGraphFiles(t *testing.T, c *chromium) {
	t.Helper()
	_, graph := siteReport(50)
	graph.Edges = append(graph.Edges, Edge{From: graph.Nodes[9].ID, To: graph.Nodes[0].ID, Kind: "require", Loop: true})
	for i := range graph.Nodes {
		graph.Nodes[i].Status = model.Status(i % 11).String()
	}
	for _, format := range []string{"svg", "html"} {
		c.open(Graphs[format](graph), "."+format)
		c.quiet()
		if n := c.number(`document.querySelectorAll(".node").length`); n != 50 {
			t.Errorf("%s: %v of 50 resources", format, n)
		}
		if n := c.number(`document.querySelectorAll(".edge.loop[data-f]").length`); n != 1 {
			t.Errorf("%s: the loop is not marked", format)
		}
		c.screenshot("graph-"+format, 1300, 1100)
	}
}

// A report without resources has no graph, whatever the manifest had.
func TestHTMLWithoutResourcesHasNoGraph(t *testing.T) {
	_, graph := siteReport(5)
	for _, r := range []model.Report{refusedReport(), invalidReport(), report("validate", 0, nil)} {
		page := string(htmlOf(r, graph))
		if strings.Contains(page, "<svg class=") || strings.Contains(page, `class="graph"`) {
			t.Errorf("%s %q has a graph", r.Mode, r.Error)
		}
	}
}

func TestSVGIsWellFormed(t *testing.T) {
	r := hostileReport()
	g := graphOf(&r)
	for i, o := range r.Resources {
		g.Nodes[i] = Node{ID: fmt.Sprint(i, o.ID), Status: o.Status.String()}
	}
	wellFormed(t, renderSVG(g))
	f := newFigure(g)
	wellFormed(t, []byte(f.svg("")))
	wellFormed(t, []byte(drawTimeline(&r, func(int) string { return "#\"<" })))
}

func TestHTMLSaysOnceHowAResourceFailed(t *testing.T) {
	r, graph := siteReport(5)
	_, card, _ := strings.Cut(string(htmlOf(r, graph)), `<details class="resource bad"`)
	card, _, _ = strings.Cut(card, "</details>")
	if n := strings.Count(card, "exit 3"); n != 1 || !strings.Contains(card, "exit 3, expected 0") {
		t.Errorf("exit 3 is there %d times: %s", n, card)
	}
}

func TestHTMLSumsUpTheFirstFailures(t *testing.T) {
	r, graph := siteReport(20)
	for i := range r.Resources {
		r.Resources[i].Status, r.Resources[i].Ignored = model.Failed, false
	}
	_, sum, _ := strings.Cut(string(htmlOf(r, graph)), "What went wrong")
	sum, _, _ = strings.Cut(sum, "</section>")
	if n := strings.Count(sum, "<li>"); n != 10 || !strings.Contains(sum, "10 more failures") {
		t.Errorf("%d failures: %s", n, sum)
	}
}

// Many changed resources would hide the timeline, so they stand below it.
func TestHTMLOrder(t *testing.T) {
	const failed, changed, timeline = `<details class="resource bad"`, `<details class="resource change"`, ">Timeline<"
	for n, order := range map[int][]string{10: {failed, changed, timeline}, 500: {failed, timeline, changed}} {
		r, graph := siteReport(n)
		page := string(htmlOf(r, graph))
		at := -1
		for _, part := range append(append([]string{">What went wrong<"}, order...), `<details class="resource still"`) {
			next := strings.Index(page, part)
			if next <= at {
				t.Errorf("%d resources: %s is at %d, what comes before it at %d", n, part, next, at)
			}
			at = next
		}
	}
}

// A graph shows dependencies: a resource without any says nothing there.
func TestHTMLGraphHasOnlyResourcesWithEdges(t *testing.T) {
	r, graph := siteReport(5)
	graph.Edges = []Edge{{From: r.Resources[1].ID, To: r.Resources[3].ID, Kind: "require"}, {From: r.Resources[0].ID, To: "exec#not-selected", Kind: "require"}}
	page := string(htmlOf(r, graph))
	if n := strings.Count(page, `class="node `); n != 2 || !strings.Contains(page, `<a href="#r0-1" class="node`) || !strings.Contains(page, `<a href="#r0-3" class="node`) {
		t.Errorf("%d nodes", n)
	}
	if !strings.Contains(page, `<details class="card graphs" open>`) {
		t.Error("a small graph is closed")
	}
}

func TestHTMLLoadsNothing(t *testing.T) {
	r, graph := siteReport(5)
	page := string(htmlOf(r, graph))
	for _, bad := range []string{" src=", "url(", "@import", "<link", "fetch(", "style=\""} {
		if strings.Contains(page, bad) {
			t.Errorf("the page holds %q", bad)
		}
	}
}

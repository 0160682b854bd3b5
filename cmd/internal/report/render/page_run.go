package render

import (
	"cmp"
	"fmt"
	"html/template"
	"slices"
	"time"

	"github.com/settle-cm/settle/cmd/internal/mode"
	"github.com/settle-cm/settle/cmd/internal/report/escape"
	"github.com/settle-cm/settle/model"
)

// pageRun is one report on the page.
type pageRun struct {
	Key                  string // prefix of the anchors of this run
	Heading              string // the manifest's name, or its path
	Checks               string // how many checks a plan found, "" for zero
	Legend               []edgeStyle
	Mode, Manifest, Name string
	Verdict, Tone        string
	Line                 string // the summary line of the text report
	Note                 string // why no resources are listed
	Error                string
	Facts                []fact
	Tiles                []tile
	Problems, Warnings   []string
	HasWarning           bool // one of Warnings is no note
	Cards                []pageCard
	Failures             []pageFailure
	MoreFailures         string // how many are not in Failures, "" for none
	Graph, Timeline      template.HTML
	NotDrawn             string // how many resources the graph leaves out, "" for none
	LargeGraph           bool   // closed until the reader opens it
	Resources            []pageResource
	First, Rest          pageList // the resources above and below the drawings
}

// pageList is a part of the resources under a title.
type pageList struct {
	Key, Title string
	Resources  []pageResource
}

// largeGraph is the number of resources from which a graph is closed at first.
const largeGraph = 40

// fact is a label with its text.
type fact struct{ Label, Text string }

// tile shows the count of one status, and filters by it.
type tile struct {
	style
	Status string
	N      int
}

// pageFailure is one line of "What went wrong".
type pageFailure struct {
	Anchors                []pageLink
	Reason, LastLine, Cost string
	Owed                   []pageLink // the resources whose refresh waits for it
}

// newPageRun returns report n of a page. edges are those between its resources; a stored
// report has none.
func newPageRun(r *model.Report, edges []Edge, n int) pageRun {
	p := pageRun{
		Key: fmt.Sprintf("r%d", n), Mode: r.Mode, Manifest: escape.Text(r.Manifest), Name: escape.Text(r.Name),
		Heading: escape.Text(displayName(r)), Line: summaryLine(r), Error: escape.Text(r.Error),
	}
	p.Verdict, p.Tone = verdict(r)
	checks := 0
	for i := range r.Resources {
		if isDueCheck(&r.Resources[i]) {
			checks++
		}
	}
	if checks > 0 {
		p.Checks = fmt.Sprintf("%d to check", checks)
	}
	p.Facts, p.Cards = listFacts(r), listCards(r)
	for _, problem := range r.Problems {
		p.Problems = append(p.Problems, ProblemLine(problem))
	}
	for _, warning := range allWarnings(r) {
		p.Warnings, p.HasWarning = append(p.Warnings, ProblemLine(warning)), p.HasWarning || !warning.Note
	}
	p.Tiles = countTiles(r)
	p.addResources(r, edges)
	p.splitResources()
	target := func(n int) string { return "#" + p.resourceKey(n) }
	if f := newRunFigure(r, edges, target); len(f.Nodes) > 0 {
		p.Graph = template.HTML(f.svg("")) // every text in it is escaped
		p.Legend, p.LargeGraph = usedEdgeStyles(f.Edges), len(f.Nodes) >= largeGraph
		if n := len(r.Resources) - len(f.Nodes); n > 0 {
			p.NotDrawn = model.CountNoun(n, "resource")
		}
	}
	p.Timeline = template.HTML(drawTimeline(r, target)) // every text in it is escaped
	return p
}

// newRunFigure returns the graph of the resources of a report that have an edge.
func newRunFigure(r *model.Report, edges []Edge, target func(n int) string) figure {
	index := make(map[string]int, len(r.Resources))
	for i := range r.Resources {
		index[r.Resources[i].ID] = i
	}
	linked := make([]bool, len(r.Resources))
	var f figure
	for _, e := range edges {
		from, known := index[e.From]
		to, also := index[e.To]
		if known && also && from != to {
			linked[from], linked[to] = true, true
			f.Edges = append(f.Edges, e)
		}
	}
	var numbers []int // of the nodes, in the report
	for i := range r.Resources {
		if o := &r.Resources[i]; linked[i] {
			numbers = append(numbers, i)
			f.Nodes, f.styles = append(f.Nodes, Node{ID: o.ID}), append(f.styles, styleOf(o))
		}
	}
	f.target = func(n int) string { return target(numbers[n]) }
	f.titles = func(n int) string {
		o := &r.Resources[numbers[n]]
		return escape.Text(o.ID) + "\n" + joinReason(f.styles[n].Word, reasonText(o))
	}
	return f
}

// verdict returns the result of a run in a few words, and their tone.
func verdict(r *model.Report) (words, tone string) {
	n := &r.Summary.Count
	switch {
	case len(r.Problems) > 0:
		return model.CountNoun(len(r.Problems), "problem"), "bad"
	case describeAlarm(r) != "" && (n[model.Failed] == 0 || r.IsUndone()):
		return describeAlarm(r), "bad"
	case n[model.Failed] > 0:
		return fmt.Sprintf("%d failed", n[model.Failed]), "bad"
	case r.Error != "":
		return "not run", "bad"
	case n[model.Interrupted]+n[model.NotReached] > 0:
		return "interrupted", "bad"
	case mode.Parse(r.Mode) == mode.Validate:
		return "valid", "run"
	case n[model.Deferred] > 0:
		return fmt.Sprintf("%d deferred", n[model.Deferred]), "off"
	case countDueRemovals(r) > 0:
		return fmt.Sprintf("%d to do, %d of them to remove", r.Pending(), countDueRemovals(r)), "remove"
	case mode.Parse(r.Mode) == mode.Plan && r.Pending() > 0:
		return fmt.Sprintf("%d to do", r.Pending()), "run"
	case n[model.Changed] > 0:
		return fmt.Sprintf("%d changed", n[model.Changed]), "change"
	case r.Summary.Total == 0:
		return "no resources", "still"
	}
	return "all as declared", "run"
}

func countDueRemovals(r *model.Report) (n int) {
	for i := range r.Resources {
		if isDueRemoval(&r.Resources[i]) {
			n++
		}
	}
	return n
}

// listFacts returns the facts about the run, without those that are not known.
func listFacts(r *model.Report) []fact {
	state := escape.Text(r.State.Dir)
	switch {
	case state == "":
		state = "none"
	case !r.State.Found:
		state += " (new)"
	}
	all := []fact{
		{"manifest", escape.Text(r.Manifest)},
		{"host", escape.Text(r.Host)},
		{"run", escape.Text(r.Run)},
		{"started", r.Started.UTC().Format(time.RFC3339)},
		{"took", Duration(r.DurationMS)},
		{"exit code", fmt.Sprint(r.ExitCode)},
		{"state", state},
		{"settle", escape.Text(r.Version)},
	}
	return slices.DeleteFunc(all, func(f fact) bool { return f.Text == "" })
}

// countTiles returns a tile for each result that occurs, worst first.
func countTiles(r *model.Report) []tile {
	index := map[string]int{}
	var all []tile
	groups := map[string]pageGroup{}
	for i := range r.Resources {
		o := &r.Resources[i]
		key := resultKey(o)
		if n, ok := index[key]; ok {
			all[n].N++
			continue
		}
		index[key], groups[key] = len(all), groupOf(o)
		all = append(all, tile{tileStyle(o), key, 1})
	}
	slices.SortStableFunc(all, func(a, b tile) int {
		return cmp.Or(cmp.Compare(groups[a.Status], groups[b.Status]), cmp.Compare(symbolRank(a.Marker), symbolRank(b.Marker)), cmp.Compare(a.Status, b.Status))
	})
	return all
}

// tileStyle is the style of all resources with the result of this one.
func tileStyle(o *model.ResourceReport) style {
	if o.IsCertain() {
		return styleOf(o)
	}
	return styleOf(&model.ResourceReport{Status: o.Status, Ignored: o.Ignored})
}

// symbolRank returns the position of a symbol in the legend.
func symbolRank(symbol string) int {
	for i, l := range legend {
		if l.symbol == symbol {
			return i
		}
	}
	return len(legend)
}

// addResources adds the resources with the links between them, and the failures.
func (p *pageRun) addResources(r *model.Report, edges []Edge) {
	anchors := make(map[string]pageLink, len(r.Resources))
	for i := range r.Resources {
		id := r.Resources[i].ID
		anchors[id] = pageLink{"#" + p.resourceKey(i), escape.Text(id)}
	}
	linked := func(id string) pageLink {
		if a, ok := anchors[id]; ok {
			return a
		}
		return pageLink{Text: escape.Text(id)}
	}
	before, after := map[string][]pageLink{}, map[string][]pageLink{}
	for _, e := range edges {
		before[e.To] = append(before[e.To], linked(e.From))
		after[e.From] = append(after[e.From], linked(e.To))
	}
	owed := map[string][]pageLink{} // by root cause
	for i := range r.Resources {
		if o := &r.Resources[i]; o.Has(model.CauseOwed) {
			owed[o.RootCause] = append(owed[o.RootCause], linked(o.ID))
		}
	}
	for i := range r.Resources {
		o := &r.Resources[i]
		x := newPageResource(o)
		x.Key = p.resourceKey(i)
		x.Before, x.After = before[o.ID], after[o.ID]
		for _, id := range o.RefreshedBy {
			x.RefreshedBy = append(x.RefreshedBy, linked(id))
		}
		if o.RootCause != "" {
			a := linked(o.RootCause)
			x.RootCause = &a
		}
		if x.Open {
			p.Failures = append(p.Failures, pageFailure{[]pageLink{anchors[o.ID]}, x.Reason, lastOutputLine(o), failureCost(r, o), owed[o.ID]})
		}
		_, x.Reason = trimStatus(x.Word, x.Reason) // only the row has the status beside it
		p.Resources = append(p.Resources, x)
	}
	if more := len(p.Failures) - maxBlocks; more > 0 {
		p.Failures, p.MoreFailures = p.Failures[:maxBlocks], model.CountNoun(more, "more failure")
	}
	counted := findCounted(r, Options{}, nil)
	p.openPlanned(r, counted)
	p.foldRoles(counted)
	p.sortResources()
}

// openPlanned opens the diffs and commands of a short plan, because a reviewer has to read
// them. The resources must still have the order of the report.
func (p *pageRun) openPlanned(r *model.Report, counted *countedRows) {
	var due []int
	for i := range r.Resources {
		if o := &r.Resources[i]; !counted.has(i) && o.Status.IsDue() && (o.Diff != "" || isDueRemoval(o) || o.Type == "exec" || possibleAction(o) != "") {
			due = append(due, i)
		}
	}
	if len(due) > maxAboveTimeline {
		return
	}
	for _, i := range due {
		p.Resources[i].Open = true
	}
}

// resourceKey returns the anchor of the resource with index n in the report.
func (p *pageRun) resourceKey(n int) string { return fmt.Sprintf("%s-%d", p.Key, n) }

// sortResources puts the groups of resources in their order, and a title on the
// first resource of each, if there are several.
func (p *pageRun) sortResources() {
	slices.SortStableFunc(p.Resources, func(a, b pageResource) int { return cmp.Compare(a.group, b.group) })
	if n := len(p.Resources); n == 0 || p.Resources[0].group == p.Resources[n-1].group {
		return
	}
	for i := range p.Resources {
		if i == 0 || p.Resources[i].group != p.Resources[i-1].group {
			p.Resources[i].GroupTitle = groupTitles[p.Resources[i].group]
		}
	}
}

// maxAboveTimeline is how many changed resources may stand above the timeline. More of
// them would hide it.
const maxAboveTimeline = 20

// splitResources puts the resources that need a reader above the drawings, and those
// that were skipped or are unchanged below.
func (p *pageRun) splitResources() {
	firstOf := func(g pageGroup) int {
		n := slices.IndexFunc(p.Resources, func(x pageResource) bool { return x.group >= g })
		if n < 0 {
			return len(p.Resources)
		}
		return n
	}
	n := firstOf(skippedGroup)
	if changed := firstOf(changedGroup); n-changed > maxAboveTimeline {
		n = changed
	}
	title := "Resources"
	if mode.Parse(p.Mode) == mode.Plan {
		title = "What apply would do"
	}
	p.First = pageList{p.Key + "-list", title, p.Resources[:n]}
	p.Rest = pageList{p.Key + "-rest", "Other resources", p.Resources[n:]}
	if n == 0 {
		p.Rest.Key, p.Rest.Title = p.First.Key, "Resources"
	}
}

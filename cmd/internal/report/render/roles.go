package render

import (
	"cmp"
	"slices"
	"strings"

	"github.com/settle-cm/settle/cmd/internal/report/escape"
	"github.com/settle-cm/settle/cmd/internal/report/fold"
	"github.com/settle-cm/settle/model"
)

// countedRows tracks which resources are folded into a role's summary row; see package fold.
type countedRows struct {
	report *model.Report
	roles  []*fold.Role          // per resource; nil if it keeps its own row
	unseen map[string]*fold.Role // the roles that begin has not returned yet, by id
}

// findCounted determines the folded resources of a report. Nothing is folded with -v or --quiet. written is as in
// fold.Find.
func findCounted(r *model.Report, opts Options, written []bool) *countedRows {
	c := &countedRows{report: r, unseen: map[string]*fold.Role{}}
	if opts.Verbose || opts.Quiet {
		c.roles = make([]*fold.Role, len(r.Resources))
	} else {
		c.roles = fold.Find(r.Resources, written)
	}
	for _, role := range c.roles {
		if role != nil {
			c.unseen[role.ID] = role
		}
	}
	return c
}

// has reports whether resource n is folded into a role's summary row.
func (c *countedRows) has(n int) bool { return c.roles[n] != nil }

// begin returns the role whose summary row goes before resource n, or nil. It returns each role once.
func (c *countedRows) begin(n int) *fold.Role {
	id := c.report.Resources[n].Brief.Role.ID
	role := c.unseen[id]
	delete(c.unseen, id)
	return role
}

// beginRow returns the role summary row that goes before resource n, if any.
func (c *countedRows) beginRow(n int) []row {
	if role := c.begin(n); role != nil {
		return []row{roleRow(c.report, role)}
	}
	return nil
}

// roleRow returns the summary row for the resources that a role instance adds.
func roleRow(r *model.Report, role *fold.Role) row {
	isDone := r.Resources[role.Members()[0]].Status == model.Changed
	word := func(future, past string) string {
		if isDone {
			return past
		}
		return "would " + future
	}
	line := row{symbol: createSymbol, color: symbolColors[createSymbol], id: escape.Text(role.ID), status: word("add", "added")}
	if len(role.Itself) > 0 {
		line.status = word("create", "created")
	}
	phrases := []string{countAdditions(role)}
	if len(role.Packages) > 0 {
		phrases = append(phrases, word("install", "installed")+" "+nameMembers(r, role, role.Packages))
	}
	if len(role.Services) > 0 {
		phrases = append(phrases, word("start", "started")+" "+nameMembers(r, role, role.Services))
	}
	for _, n := range role.Refreshed {
		phrases = append(phrases, describeRefresh(&r.Resources[n]))
	}
	given, long := describeGiven(role.ListGiven(r.Resources))
	if given != "" {
		phrases = append(phrases, given)
	}
	line.note = escape.Text(strings.Join(phrases, phraseEnd))
	if !isDone { // like diffs and commands, long values appear only in a plan
		line.below = long
	}
	return line
}

func countAdditions(role *fold.Role) string {
	var counts []string
	for i, members := range [][]int{role.Packages, role.Files, role.Services} {
		if len(members) > 0 {
			counts = append(counts, model.CountNoun(len(members), []string{"package", "file", "service"}[i]))
		}
	}
	return strings.Join(counts, ", ")
}

func nameMembers(r *model.Report, role *fold.Role, members []int) string {
	names := make([]string, len(members))
	for i, n := range members {
		names[i] = strings.TrimPrefix(r.Resources[n].Name, role.ID+"/")
	}
	return strings.Join(names, ", ")
}

// longValue is the length at which a property value moves to separate lines.
const longValue = 60

// describeGiven formats a role instance's properties: short for its summary row, and long as escaped lines for the long
// values.
func describeGiven(given []model.Given) (short string, long []string) {
	var texts []string
	for _, g := range given {
		value := g.Value
		if len(value) >= longValue || strings.Contains(value, "\n") {
			long = append(long, labelLines(escape.Text(g.Name), value, Options{})...)
			value = fold.Hidden
		}
		texts = append(texts, g.Name+" "+cmp.Or(value, `""`))
	}
	return strings.Join(texts, ", "), long
}

// describeRefresh returns a phrase such as "reloaded nginx".
func describeRefresh(o *model.ResourceReport) string {
	verb := model.Verb{Future: "refresh", Past: "refreshed"}
	if slices.ContainsFunc(o.Causes, namesRefresh) {
		verb = verbOf(o)
	}
	switch {
	case o.Status == model.Changed:
		return verb.Past + " " + o.Name
	case o.Status == model.WouldRefresh || o.IsCertain():
		return "would " + verb.Future + " " + o.Name
	}
	return "may " + verb.Future + " " + o.Name
}

// spareAfterRoles is the number of bytes that the blocks of roles leave for warnings.
const spareAfterRoles = 4_000

// roles writes a collapsible block for each folded role, with diffs if they fit the size limit.
func (m *markdownReport) roles(counted *countedRows) {
	for n := range counted.roles {
		role := counted.begin(n)
		if role == nil {
			continue
		}
		block := roleBlock(counted.report, role, true)
		if len(block) > (m.left-spareAfterRoles)/2 { // leave room for later roles
			block = roleBlock(counted.report, role, false)
		}
		m.block(block, spareAfterRoles)
	}
}

// roleBlock returns a collapsible Markdown block that lists a role's folded resources.
func roleBlock(r *model.Report, role *fold.Role, hasDiffs bool) string {
	var rows, diffs strings.Builder
	for _, n := range role.Members() {
		if o := &r.Resources[n]; hasDiffs && o.Diff != "" {
			diffs.WriteString(diffBlock(r, o))
		} else {
			rows.WriteString(markdownRow(resourceRow(r, o, Options{})))
		}
	}
	body := diffs.String()
	if rows.Len() > 0 {
		body += tableHead + rows.String() + "\n"
	}
	summary := htmlCode(role.ID) + ": " + countAdditions(role)
	return "<details><summary>" + summary + "</summary>\n\n" + body + "</details>\n\n"
}

// foldRoles nests folded resources under their role's row. p.Resources must still be in report order.
func (p *pageRun) foldRoles(counted *countedRows) {
	var rows []pageResource
	for n := range p.Resources {
		if role := counted.begin(n); role != nil {
			rows = append(rows, p.newRole(counted.report, role))
		}
		if !counted.has(n) {
			rows = append(rows, p.Resources[n])
		}
	}
	p.Resources = rows
}

func (p *pageRun) newRole(r *model.Report, role *fold.Role) pageResource {
	line := roleRow(r, role)
	ref, _ := model.ParseRef(line.id)
	x := pageResource{Marker: line.symbol, Tone: tones[line.symbol], Word: line.status, Type: ref.Type, Name: ref.Name, Reason: line.note}
	for _, n := range role.Members() {
		x.Members = append(x.Members, p.Resources[n])
	}
	x.group = x.Members[0].group
	x.Values = line.below
	return x
}

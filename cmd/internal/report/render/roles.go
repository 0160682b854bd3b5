package render

import (
	"cmp"
	"slices"
	"strings"

	"github.com/settle-cm/settle/cmd/internal/report/escape"
	"github.com/settle-cm/settle/cmd/internal/report/fold"
	"github.com/settle-cm/settle/model"
)

// countedRows tells the resources that the row of a role counts from those that have their own.
type countedRows struct {
	report *model.Report
	roles  []*fold.Role          // by resource
	unseen map[string]*fold.Role // the roles that begin has not returned yet, by id
}

// findCounted returns what the roles of a report count. With -v that is nothing. written is as in fold.Find.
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

// has reports whether the row of a role counts resource n.
func (c *countedRows) has(n int) bool { return c.roles[n] != nil }

// begin returns the role whose row comes before resource n, or nil. It returns each role once.
func (c *countedRows) begin(n int) *fold.Role {
	id := c.report.Resources[n].Brief.Role.ID
	role := c.unseen[id]
	delete(c.unseen, id)
	return role
}

// beginRow is begin for a table: it returns the row of the role, or none.
func (c *countedRows) beginRow(n int) []row {
	if role := c.begin(n); role != nil {
		return []row{roleRow(c.report, role)}
	}
	return nil
}

// roleRow returns the row that counts what a role only adds.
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
	if !isDone { // an apply shows no diffs and commands either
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

// longValue is the length from which a value has lines of its own.
const longValue = 60

// describeGiven returns the properties for the row of a role, and the escaped lines of those with a long value.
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

// roles adds a block that opens for each role that the table counts, with the diffs where they fit.
func (m *markdownReport) roles(counted *countedRows) {
	const spare = 4_000 // for the warnings
	for n := range counted.roles {
		role := counted.begin(n)
		if role == nil {
			continue
		}
		block := roleBlock(counted.report, role, true)
		if len(block) > (m.left-spare)/2 { // the roles after it need room too
			block = roleBlock(counted.report, role, false)
		}
		m.block(block, spare)
	}
}

// roleBlock returns Markdown that opens to show what the row of a role counts.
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

// foldRoles moves the resources that a role counts into its row. They must still have the order of the report.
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
	x := pageResource{style: style{Marker: line.symbol, Tone: tones[line.symbol], Word: line.status}, Type: ref.Type, Name: ref.Name, Reason: line.note}
	for _, n := range role.Members() {
		x.Members = append(x.Members, p.Resources[n])
	}
	x.group = x.Members[0].group
	x.Values = line.below
	return x
}

package render

import (
	"fmt"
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
	o := &c.report.Resources[n]
	if o.Status == model.Stable { // it may be shared with a role that stands much earlier
		return nil
	}
	role := c.unseen[o.Brief.Role.ID]
	delete(c.unseen, o.Brief.Role.ID)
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
	var counts []string
	for i, members := range [][]int{role.Packages, role.Files, role.Services} {
		if len(members) > 0 {
			counts = append(counts, model.CountNoun(len(members), []string{"package", "file", "service"}[i]))
		}
	}
	phrases := []string{strings.Join(counts, ", ")}
	for _, n := range role.Refreshed {
		phrases = append(phrases, describeRefresh(&r.Resources[n]))
	}
	if role.Properties != "" {
		phrases = append(phrases, role.Properties)
	}
	verb := model.Verb{Future: "add", Past: "added"}
	if len(role.Itself) > 0 {
		verb = model.Verb{Future: "create", Past: "created"}
	}
	status := "would " + verb.Future
	if r.Resources[role.Members()[0]].Status == model.Changed {
		status = verb.Past
	}
	return row{
		symbol: createSymbol, color: symbolColors[createSymbol], id: escape.Text(role.ID), status: status,
		note: escape.Text(strings.Join(phrases, phraseEnd)),
	}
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

// roles adds a block for the row of each role, with the diffs where they fit. It marks the resources in them as listed.
func (m *markdownReport) roles(counted *countedRows, listed []bool, spare int) {
	for n := range listed {
		role := counted.begin(n)
		if role == nil {
			continue
		}
		block := roleBlock(counted.report, role, true)
		if len(block) > (m.left-spare)/2 { // the roles after it need room too
			block = roleBlock(counted.report, role, false)
		}
		isShown := m.block(block, spare)
		for _, member := range role.Members() {
			listed[member] = isShown
		}
	}
}

// roleBlock returns the row of a role as Markdown that opens to show what it counts.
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
	line := roleRow(r, role)
	return fmt.Sprintf("<details><summary>%s %s %s: %s</summary>\n\n%s</details>\n\n", emblems[line.symbol], htmlCode(role.ID), line.status, htmlCode(line.note), body)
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
	return x
}

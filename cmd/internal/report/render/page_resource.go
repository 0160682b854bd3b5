package render

import (
	"fmt"
	"slices"
	"strings"

	"github.com/settle-cm/settle/cmd/internal/report/escape"
	"github.com/settle-cm/settle/model"
)

// pageLink is a link to a resource of the page. A resource that the selection left
// out has no Href.
type pageLink struct{ Href, Text string }

// pageLinks are the links of a resource to others.
type pageLinks struct {
	RefreshedBy, Before, After []pageLink
	RootCause                  *pageLink
}

// pageResource is one resource as the page shows it.
type pageResource struct {
	style
	Key, ID, Type, Name, Status string
	Reason, Took, Place         string
	Alias, Description          string
	Tags                        []string
	Command                     fact
	Ended                       string
	Facts                       []fact // of what it does: action, path, cwd, user and environment
	Guards, Values              []string
	pageLinks
	Output     string
	Truncated  bool
	Diff       []diffLine
	Warnings   []string
	Open       bool
	GroupTitle string // above the first resource of a group
	group      pageGroup

	Members []pageResource // of the row of a role: the resources that it counts
}

// diffLine is a line of a diff. Class is add, del, at or empty.
type diffLine struct{ Class, Text string }

// pageGroup orders the resources of a page: failures first, unchanged ones last.
type pageGroup int

const (
	failedGroup pageGroup = iota
	owedGroup
	ignoredGroup
	removalGroup // of a plan
	pendingGroup // of a plan: to do
	changedGroup
	checkGroup
	skippedGroup
	stableGroup
)

var groupTitles = map[pageGroup]string{
	failedGroup: "Failed", owedGroup: "Refresh owed", ignoredGroup: "Failed and ignored", removalGroup: "To remove", pendingGroup: "To do", changedGroup: "Changed",
	checkGroup: "To check", skippedGroup: "Skipped", stableGroup: "Unchanged",
}

func groupOf(o *model.ResourceReport) pageGroup {
	switch {
	case isFailure(o):
		return failedGroup
	case isUnresolved(o):
		return ignoredGroup
	case o.Has(model.CauseOwed):
		return owedGroup
	case isDueCheck(o):
		return checkGroup
	case isDueRemoval(o):
		return removalGroup
	case o.Status.IsDue():
		return pendingGroup
	case o.Status == model.Changed:
		return changedGroup
	case o.Status == model.Stable:
		return stableGroup
	}
	return skippedGroup
}

// isDueRemoval reports whether a plan is going to remove something for a resource, or may.
func isDueRemoval(o *model.ResourceReport) bool {
	return o.Status.IsDue() && (o.Action == model.ActionRemove || o.Has(model.CauseRemoved) || o.Has(model.CauseUnwanted))
}

// resultKey returns the key by which the page filters: the status, or for a plan
// the kind of change.
func resultKey(o *model.ResourceReport) string {
	switch v := verbOf(o); {
	case o.Ignored:
		return "ignored"
	case isDueCheck(o):
		return "check"
	case o.IsCertain() && v.Future != "":
		return "would_" + v.Future
	}
	return o.Status.String()
}

// newPageResource returns a resource without its key and its links.
func newPageResource(o *model.ResourceReport) pageResource {
	x := pageResource{
		style: styleOf(o), ID: escape.Text(o.ID), Type: escape.Text(o.Type), Name: escape.Text(o.Name), Status: resultKey(o), group: groupOf(o), Reason: reasonText(o),
		Place: escape.Text(o.String()), Alias: escape.Text(o.Alias), Description: escape.JoinLines(o.Description),
		Command: fact{commandLabel(o), escapeLines(o.Command)}, Output: escapeLines(strings.Join(outputLines(o), "\n")), Truncated: o.Truncated,
		Ended: endText(o), Diff: diffLines(o.Diff), Open: isFailure(o),
	}
	if x.Reason != "" && strings.HasPrefix(x.Ended+",", x.Reason+",") { // "exit 3" is both: say it once
		x.Reason, x.Ended = x.Ended, ""
	}
	if o.Attempts > 0 {
		x.Took = Duration(o.DurationMS)
	}
	for _, tag := range o.Tags {
		x.Tags = append(x.Tags, escape.Text(tag))
	}
	for _, g := range o.Guards {
		x.Guards = append(x.Guards, guardText(g))
	}
	surroundings := o.Brief.Surroundings
	surroundings.Cwd = o.Cwd // absolute, and also set if it is not declared
	x.Values, x.Facts = valueLines(o), append([]fact{{"action", escape.Text(possibleAction(o))}}, listSurroundings(surroundings)...)
	if o.Diff != "" { // it shows what the item of a loop has become
		x.Values = slices.DeleteFunc(x.Values, func(line string) bool { return strings.HasPrefix(line, "${each.") })
	}
	if path := escape.Text(pathOf(o)); o.Command == "" && !strings.Contains(x.ID+" "+x.Reason, path) {
		x.Facts = append(x.Facts, fact{"path", path})
	}
	x.Facts = slices.DeleteFunc(x.Facts, func(f fact) bool { return f.Text == "" })
	for _, w := range o.Warnings {
		x.Warnings = append(x.Warnings, escape.Text(w.Message))
	}
	return x
}

// endText returns how the last attempt ended.
func endText(o *model.ResourceReport) string {
	var parts []string
	switch {
	case o.Signal != "":
		parts = append(parts, "killed by "+escape.Text(o.Signal))
	case o.Exit != nil:
		parts = append(parts, fmt.Sprintf("exit %d", *o.Exit))
	}
	if o.Expects != "" && len(parts) > 0 {
		parts = append(parts, escape.Text(o.Expects))
	}
	if o.Attempts > 1 {
		parts = append(parts, fmt.Sprintf("%d attempts", o.Attempts))
	}
	return strings.Join(parts, ", ")
}

func diffLines(diff string) []diffLine {
	var all []diffLine
	lines := splitLines(escapeLines(diff))
	for i, line := range lines {
		class := ""
		switch {
		case startsFile(lines[i:]), i > 0 && startsFile(lines[i-1:]):
			class = "at"
		case strings.HasPrefix(line, "+"):
			class = "add"
		case strings.HasPrefix(line, "-"):
			class = "del"
		case strings.HasPrefix(line, "@@"):
			class = "at"
		}
		all = append(all, diffLine{class, line})
	}
	return all
}

// NameParts returns the name in the parts between which a line may break.
func (x pageResource) NameParts() []string { return strings.SplitAfter(x.Name, "/") }

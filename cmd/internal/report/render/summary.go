package render

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/settle-cm/settle/cmd/internal/mode"
	"github.com/settle-cm/settle/cmd/internal/report/escape"
	"github.com/settle-cm/settle/model"
)

// summaryLine returns the line that sums a report up.
func summaryLine(r *model.Report) string {
	switch {
	case mode.Parse(r.Mode) == mode.Validate && r.Summary.Total == 0:
		return "valid: no resources"
	case mode.Parse(r.Mode) == mode.Validate:
		return "valid: " + model.CountNoun(r.Summary.Total, "resource")
	case r.Summary.Total == 0 && (r.Undo != nil || r.IsTask):
		return "nothing changed" + owedText(r) + checkCounts(r)
	case r.Summary.Total == 0:
		return "no resources" + owedText(r) + checkCounts(r)
	case mode.Parse(r.Mode) == mode.Plan:
		return planCounts(r) + owedText(r) + checkCounts(r)
	}
	return applySummary(r)
}

// planCounts counts the resources of a plan by the kind of their change.
func planCounts(r *model.Report) string {
	n := map[string]int{}
	for i := range r.Resources {
		if o := &r.Resources[i]; o.Status.IsDue() {
			n[kindOf(o)]++
		}
	}
	var parts []string
	for _, kind := range slices.SortedFunc(maps.Keys(n), compareKinds) {
		parts = append(parts, fmt.Sprintf("%d %s", n[kind], kind))
	}
	undecided := statusCounts(r, model.Failed, model.Skipped, model.Interrupted, model.NotReached)
	if r.Pending() == 0 && len(undecided) == 0 {
		parts = append([]string{"nothing to do"}, parts...)
	}
	parts = append(parts, undecided...)
	parts = append(parts, statusCounts(r, model.Stable)...)
	return strings.Join(parts, ", ")
}

// kinds is the order in which a plan counts changes. Those with other verbs come first.
var kinds = []string{
	"to create", "to write", "to install", "to start", "to change", "to remove", "to stop", "to disable", "to run", "to refresh", "may run", "to check",
}

func compareKinds(a, b string) int {
	return cmp.Or(cmp.Compare(slices.Index(kinds, a), slices.Index(kinds, b)), cmp.Compare(a, b))
}

// kindOf returns the kind of change by which a plan counts a resource that would or may run.
func kindOf(o *model.ResourceReport) string {
	switch {
	case o.Action == model.ActionCheck:
		return "to check"
	case o.Status == model.WouldRefresh, o.IsCertain() && symbol(o) == refreshSymbol:
		return "to refresh"
	case !o.IsCertain():
		return "may run"
	}
	return "to " + cmp.Or(escape.Text(verbOf(o).Future), "run")
}

// outcomeColor returns the colour that sums a report up: red for a failure,
// yellow for work that is left to do, green for success.
func outcomeColor(r *model.Report) string {
	n := &r.Summary.Count
	switch {
	case r.Error != "" || len(r.Problems) > 0 || n[model.Failed]+n[model.Interrupted]+n[model.NotReached] > 0, describeAlarm(r) != "":
		return red
	case r.Pending()+n[model.Deferred]+n[model.Skipped]+r.Summary.Owed+r.Summary.Ignored > 0:
		return yellow
	}
	return green
}

func applySummary(r *model.Report) string {
	return applyCounts(r) + " in " + Duration(r.DurationMS) + owedText(r) + checkCounts(r)
}

// applyCounts counts the resources of an apply by status.
func applyCounts(r *model.Report) string {
	parts := []string{fmt.Sprintf("%d changed", r.Summary.Count[model.Changed])}
	parts = append(parts, statusCounts(r, model.Failed, model.Skipped, model.Deferred, model.Shutdown,
		model.Interrupted, model.NotReached, model.Stable)...)
	return strings.Join(parts, ", ")
}

// statusCounts returns the count of each status that occurs, and always that of
// Stable.
func statusCounts(r *model.Report, statuses ...model.Status) []string {
	var parts []string
	for _, s := range statuses {
		if n := r.Summary.Count[s]; s == model.Stable {
			parts = append(parts, fmt.Sprintf("%d %s", n-countUncalledTasks(r), statusText(s)))
		} else if n > 0 {
			parts = append(parts, fmt.Sprintf("%d %s", n, statusText(s)))
		}
		if s == model.Failed && r.Summary.Ignored > 0 {
			parts = append(parts, fmt.Sprintf("%d failed and ignored", r.Summary.Ignored))
		}
	}
	return parts
}

// countUncalledTasks returns how many of the unchanged resources are tasks that the run has not selected.
func countUncalledTasks(r *model.Report) (count int) {
	for i := range r.Resources {
		if o := &r.Resources[i]; o.IsUncalledTask && o.Status == model.Stable {
			count++
		}
	}
	return count
}

// countOwed returns how many resources are owed a refresh. One refresh of a resource
// delivers those of all its publishers.
func countOwed(r *model.Report) int {
	if r.Summary.Owed > 0 && r.Summary.OwedTo > 0 {
		return r.Summary.OwedTo
	}
	return r.Summary.Owed
}

func owedText(r *model.Report) string {
	cleanups := textIf(r.Summary.Cleanups > 0, ", "+model.CountNoun(r.Summary.Cleanups, "cleanup")+" outstanding")
	switch n := countOwed(r) - r.Summary.Cleanups; n {
	case 0:
		return cleanups
	case 1:
		return cleanups + ", 1 refresh owed"
	default:
		return fmt.Sprintf("%s, %d refreshes owed", cleanups, n)
	}
}

func stateText(r *model.Report) string {
	switch {
	case r.State.Dir == "":
		return " (no state)"
	case !r.State.Found:
		return " (state: none yet in " + escape.Text(r.State.Dir) + ")"
	}
	return " (state: " + escape.Text(r.State.Dir) + ")"
}

package typetest

import (
	"cmp"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/settle-cm/settle/cmd/internal/exit"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/providers/posix"
)

// change is an apply that can be rolled back.
type change struct {
	manifest      string
	flags         string // extra flags of the plan
	plan, applied model.Report
}

// endsWithChange reports whether the case's last apply changes something, so that undo can be tested without disturbing
// later steps.
func (c *Case) endsWithChange() bool {
	if c.Pruned != "" || len(c.Then) == 0 {
		return c.Pruned != "" || len(c.Conflict) == 0 && c.ByHand == ""
	}
	last := c.Then[len(c.Then)-1]
	return last.Refused == "" && !last.Stable && last.Faults == nil
}

func (c *Case) hasUndo() bool {
	return c.endsWithChange() || c.Undone != "" || slices.ContainsFunc(c.Then, func(s Step) bool { return s.Undone != "" })
}

// formatRecording returns the flag that records undo snapshots if p.records is set, and otherwise "".
func (p *Place) formatRecording() string {
	if p.records {
		return " --undo manual"
	}
	return ""
}

// keepChange remembers an apply for the next undo test.
func (p *Place) keepChange(flags string, plan, applied *model.Report) {
	if p.records && applied.Summary.Count[model.Changed] > 0 {
		manifest, _ := os.ReadFile(filepath.Join(p.Outside, "settle.yaml")) // settle has just read it
		p.last = &change{string(manifest), flags, *plan, *applied}
	}
}

// applyAndUndo calls ApplyAsPlanned. If the script undone is not empty, it also tests rolling the change back.
func (p *Place) applyAndUndo(mayRun, shows []string, undone string, isLast bool) {
	p.records = undone != "" || isLast
	p.ApplyAsPlanned(mayRun, shows)
	p.records = false
	if undone != "" {
		p.undo(undone)
	}
}

// checkUndo tests rolling back the case's last change.
func (p *Place) checkUndo() {
	if p.last == nil && p.Drift != "" && len(p.Then) == 0 {
		p.Script("drift", p.Drift)
		p.applyAndUndo([]string{AnyID}, nil, "", true)
	}
	p.undo("")
}

// undo rolls back the last change, and verifies that each object is restored or reported as not undone. An object counts as
// restored if a new plan matches the original plan. Finally it reapplies the change.
func (p *Place) undo(script string) {
	last := p.last
	if last == nil {
		p.Script("undone", script)
		return
	}
	p.last = nil
	stayed := p.runUndo()
	p.Script("undone", script)
	p.Write("settle.yaml", last.manifest)
	plan := p.Settle(exit.OK, "plan --again --undo manual"+last.flags)
	for i := range last.applied.Resources {
		applied := &last.applied.Resources[i]
		// Skip exec resources: a plan cannot show whether a command was rolled back.
		if applied.Status == model.Changed && applied.Type != "exec" && !slices.ContainsFunc(stayed, func(s model.Stayed) bool { return s.ID == applied.ID }) {
			p.compareUndone(applied, findResource(&last.plan, applied), findResource(&plan, applied), len(stayed) == 0)
		}
	}
	p.Settle(exit.OK, "apply --again --undo manual"+last.flags)
}

// runUndo rolls back the last run, including its changes of access, and returns the changes that were not rolled back.
func (p *Place) runUndo() (stayed []model.Stayed) {
	first := p.callUndo("")
	var flags []string
	for _, s := range first.Undo.Stayed {
		if s.NeedsOnly {
			flags = append(flags, "--only", s.ID)
		} else {
			stayed = append(stayed, s)
		}
	}
	p.refuseFailedUndo(first)
	if flags == nil {
		return stayed
	}
	if len(first.Resources) > 0 { // the first undo has finished with the run
		flags = append(flags, "--force")
	}
	second := p.callUndo(" " + posix.Join(flags))
	p.refuseFailedUndo(second)
	return append(stayed, second.Undo.Stayed...)
}

// callUndo runs `settle undo`, and returns its report. It ignores the exit code, which is 1 if an irreversible change blocked
// the rollback of others.
func (p *Place) callUndo(flags string) *model.Report {
	out, code := p.Run(p.Command + " undo --yes --output json" + flags + " >report.json")
	text, _ := os.ReadFile(filepath.Join(p.Outside, "report.json")) // a missing file fails as invalid JSON below
	p.Output.Write(text)
	var report model.Report
	if err := json.Unmarshal(text, &report); err != nil || report.Undo == nil {
		p.fail("settle undo exits %d, and has taken back no run:\n%s%s", code, out, text)
		return &model.Report{Undo: &model.UndoReport{}}
	}
	return &report
}

func (p *Place) refuseFailedUndo(report *model.Report) {
	for i := range report.Resources {
		if r := &report.Resources[i]; r.Status == model.Failed {
			p.fail("the undo of %s fails: %s\n%s", r.ID, r.Reason, r.Output)
		}
	}
}

// compareUndone compares a resource's plan before the change with its plan after the undo. They must be equal only if
// isWhole is set, which means that everything was rolled back.
func (p *Place) compareUndone(applied, before, after *model.ResourceReport, isWhole bool) {
	isOnlyRefreshed := before.Status != model.WouldRun && applied.Action != model.ActionCreate && applied.Action != model.ActionRemove
	switch {
	case isOnlyRefreshed:
	case after.Status == model.Stable:
		p.fail("%s is not as before the change, and the report does not list it as not undone", applied.ID)
	case isWhole && before.Status == model.WouldRun && after.Status == model.WouldRun && !isSameChange(before, after):
		p.fail("%s is not as before the change. The plan was: %s\nAfter the undo it is: %s", applied.ID, formatChange(before), formatChange(after))
	}
}

// formatChange formats the fields that isSameChange compares.
func formatChange(r *model.ResourceReport) string {
	lines := []string{fmt.Sprintf("%s (%s)", r.Action, r.Reason)}
	for _, c := range r.Causes {
		if c.Property != "" {
			lines = append(lines, fmt.Sprintf("%s: %q → %q", c.Property, c.From, c.To))
		}
	}
	return strings.Join(append(lines, cmp.Or(r.Diff, "no diff")), "\n")
}

// isSameChange reports whether two plans of a resource match. It ignores the diffs of removals, which depend on their
// order.
func isSameChange(a, b *model.ResourceReport) bool {
	if a.Type == "user" && a.Action == model.ActionCreate { // undo keeps the home, so the next plan finds its keys and uid
		return b.Action == a.Action
	}
	hasSameValues := func(a, b model.Cause) bool { return a.Property == b.Property && a.From == b.From && a.To == b.To }
	return a.Action == b.Action && (a.Action == model.ActionRemove || a.Diff == b.Diff && (a.Diff != "" || slices.EqualFunc(a.Causes, b.Causes, hasSameValues)))
}

// findResource returns the plan entry that matches applied. It prefers the same action, because removals of the resource's
// previous objects share its id. If there is no entry, it returns an unchanged one.
func findResource(plan *model.Report, applied *model.ResourceReport) *model.ResourceReport {
	found := &model.ResourceReport{Status: model.Stable}
	for i := range plan.Resources {
		r := &plan.Resources[i]
		if r.ID == applied.ID && r.Action == applied.Action {
			return r
		}
		if r.ID == applied.ID || r.Action == model.ActionRemove && applied.Action == r.Action && trimObject(r.ID) == trimObject(applied.ID) {
			found = r
		}
	}
	return found
}

// trimObject strips the " (object)" suffix from an id. A resource's second and later removals have that suffix.
func trimObject(id string) string {
	id, _, _ = strings.Cut(id, " (")
	return id
}

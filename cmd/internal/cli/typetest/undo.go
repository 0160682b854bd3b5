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
)

// change is an apply that has a record for undo.
type change struct {
	manifest      string
	flags         string // of its plan
	plan, applied model.Report
}

// endsWithChange reports whether the last apply of the case changes something, so that an undo disturbs no later step.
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

// formatRecording returns the flag that makes a run record, if its change is to be undone.
func (p *Place) formatRecording() string {
	if p.records {
		return " --undo manual"
	}
	return ""
}

// keepChange notes an apply for the next undo.
func (p *Place) keepChange(flags string, plan, applied *model.Report) {
	if p.records && applied.Summary.Count[model.Changed] > 0 {
		manifest, _ := os.ReadFile(filepath.Join(p.Outside, "settle.yaml")) // settle has just read it
		p.last = &change{string(manifest), flags, *plan, *applied}
	}
}

// applyAndUndo is ApplyAsPlanned. With a script, it also checks the undo of that change.
func (p *Place) applyAndUndo(mayRun, shows []string, undone string, isLast bool) {
	p.records = undone != "" || isLast
	p.ApplyAsPlanned(mayRun, shows)
	p.records = false
	if undone != "" {
		p.undo(undone)
	}
}

// checkUndo takes back the last change of the case.
func (p *Place) checkUndo() {
	if p.last == nil && p.Drift != "" && len(p.Then) == 0 {
		p.Script("drift", p.Drift)
		p.applyAndUndo([]string{AnyID}, nil, "", true)
	}
	p.undo("")
}

// undo wants each object to be as before the last change, unless the report says that it has stayed.
// An object is as before when the plan of that change is the same again. In the end it makes the change again.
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
		// What a command has done is known only to its own undo.
		if applied.Status == model.Changed && applied.Type != "exec" && !slices.ContainsFunc(stayed, func(s model.Stayed) bool { return s.ID == applied.ID }) {
			p.compareUndone(applied, findResource(&last.plan, applied), findResource(&plan, applied), len(stayed) == 0)
		}
	}
	p.Settle(exit.OK, "apply --again --undo manual"+last.flags)
}

// runUndo returns what an undo has left. It exits 1 when that includes the company of a lasting change.
func (p *Place) runUndo() []model.Stayed {
	out, code := p.Run(p.Command + " undo --yes --output json >report.json")
	text, _ := os.ReadFile(filepath.Join(p.Outside, "report.json")) // an empty one is no JSON
	p.Output.Write(text)
	var report model.Report
	if err := json.Unmarshal(text, &report); err != nil || report.Undo == nil {
		p.fail("settle undo exits %d, and has taken back no run:\n%s%s", code, out, text)
		return nil
	}
	for i := range report.Resources {
		if r := &report.Resources[i]; r.Status == model.Failed {
			p.fail("the undo of %s fails: %s\n%s", r.ID, r.Reason, r.Output)
		}
	}
	return report.Undo.Stayed
}

// compareUndone compares the plans of a resource before its change and after the undo. They can be
// equal only when all else has returned too.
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

// formatChange shows all that isSameChange compares.
func formatChange(r *model.ResourceReport) string {
	lines := []string{fmt.Sprintf("%s (%s)", r.Action, r.Reason)}
	for _, c := range r.Causes {
		if c.Property != "" {
			lines = append(lines, fmt.Sprintf("%s: %q → %q", c.Property, c.From, c.To))
		}
	}
	return strings.Join(append(lines, cmp.Or(r.Diff, "no diff")), "\n")
}

// isSameChange compares two plans of a resource. Removals may come in another order, which changes their diffs.
func isSameChange(a, b *model.ResourceReport) bool {
	if a.Type == "user" && a.Action == model.ActionCreate { // an undo keeps the home, so the next plan finds its keys and its uid
		return b.Action == a.Action
	}
	hasSameValues := func(a, b model.Cause) bool { return a.Property == b.Property && a.From == b.From && a.To == b.To }
	return a.Action == b.Action && (a.Action == model.ActionRemove || a.Diff == b.Diff && (a.Diff != "" || slices.EqualFunc(a.Causes, b.Causes, hasSameValues)))
}

// findResource returns the plan for a resource that has acted. Its former objects have the same id. One that is missing has nothing to do.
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

// trimObject returns the id of a removal without its object, which all but the first removal of a resource have.
func trimObject(id string) string {
	id, _, _ = strings.Cut(id, " (")
	return id
}

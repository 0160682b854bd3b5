//go:build linux

package crash

import (
	"encoding/json"
	"os"
	"os/exec"

	"github.com/settle-cm/settle/model"
)

// plan asks settle what an apply would do; nil for every other world, to save time.
func (w *world) plan() *model.Report {
	if w.seed%2 != 0 {
		return nil
	}
	cmd := exec.Command("settle", "plan", "-o", "json")
	cmd.Dir = w.dir
	cmd.Env = append(os.Environ(), "SETTLE_STATE_DIR="+w.store().Dir)
	out, _ := cmd.Output() // it fails where a command of a killed apply still runs
	report := &model.Report{}
	if err := json.Unmarshal(out, report); err != nil {
		w.fail("plan: %v\n%s", err, out)
		return nil
	}
	w.tally.add(&w.tally.plans, 1)
	return report
}

// planned holds an apply against the plan that was made just before: what ran
// was planned, and all that was planned ran, if all of it was certain and
// succeeded.
func (w *world) planned(plan *model.Report, ran []attempt) {
	if plan == nil {
		return
	}
	started, certain := map[string]bool{}, true
	for _, a := range ran {
		started["exec#"+w.nodes[a.node].name] = true
		certain = certain && a.how == "ok" // of a failed attempt nothing was foreseen
	}
	for i := range plan.Resources {
		if plan.Resources[i].Status == model.Failed {
			return // a command of a killed apply was still running: the machine was not ours alone
		}
		certain = certain && plan.Resources[i].Status != model.MayRun
	}
	for i := range plan.Resources {
		o := &plan.Resources[i]
		switch would := o.Status == model.WouldRun || o.Status == model.WouldRefresh; {
		case started[o.ID] && !would && o.Status != model.MayRun:
			w.fail("%s ran, and the plan said %v: %s", o.ID, o.Status, o.Reason)
		case certain && would && !started[o.ID]:
			w.fail("%s did not run, and the plan said %v: %s", o.ID, o.Status, o.Reason)
		}
	}
}

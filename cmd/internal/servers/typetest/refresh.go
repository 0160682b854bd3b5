package typetest

import (
	"fmt"
	"slices"
	"strings"

	"github.com/settle-cm/settle/cmd/internal/exit"
	"github.com/settle-cm/settle/model"
)

// gateID is the gate: an added exec resource that refreshes every resource of a case, and makes their `onlyif` guards pass.
const gateID = "exec#contract-gate"

// checkGuardedRefresh tests drift correction with `onlyif` guards, a refresh and a saved plan combined. The guards fail at
// plan time, and pass after the gateID resource has run.
func (p *Place) checkGuardedRefresh() {
	entries := firstEntry().FindStringSubmatch(p.Resources.Text)
	if entries == nil {
		p.Err = Skipped(`it needs resources whose entries begin with "- "`)
		return
	}
	defer p.writeManifest("settle.yaml", p.Resources, "")
	types := p.listTypes()
	gate := fmt.Sprintf("%s- exec: [contract-gate: {command: touch contract-gate, creates: contract-gate, onlyif: 'true', notify: [%s#*]}]\n",
		entries[1], strings.Join(types, "#*, "))
	guards := p.formatDefaults("onlyif: test -e @DIR@/contract-gate, on_refresh: check")

	p.Script("drift", p.Drift)
	bare := p.Settle(exit.Pending, "plan --detailed-exitcode")
	plan, _ := p.applyBehindGate(gate + guards)
	p.checkShowsFirstChange(&bare, &plan)
	p.Script("verify", p.Verify)

	// With the drift corrected, a passing guard must not affect the result of a refresh.
	if slices.ContainsFunc(bare.Resources, func(r model.ResourceReport) bool { return r.Type == "exec" || r.Type == "provision" }) {
		return // for commands, the result also depends on `creates`
	}
	_, want := p.applyBehindGate(gate)
	_, got := p.applyBehindGate(gate + guards)
	for i := range min(len(want.Resources), len(got.Resources)) {
		if w, g := &want.Resources[i], &got.Resources[i]; g.Status != w.Status {
			p.fail("after a refresh %s is %s, but %s behind a guard that passes", w.ID, w.Status, g.Status)
		}
	}
}

// firstEntry captures the indentation of a YAML list item.
var firstEntry = model.Pattern(`(?m)^( *)-\s`)

// applyBehindGate appends the YAML in gate to the manifest, saves a plan and applies it.
func (p *Place) applyBehindGate(gate string) (plan, applied model.Report) {
	p.writeManifest("settle.yaml", p.Resources, gate)
	plan = p.Settle(exit.OK, "plan --out saved")
	applied = p.Settle(exit.OK, "apply --plan saved")
	p.Script("the removal of the gate", "rm contract-gate")
	if applied.Summary.Owed > 0 {
		p.fail("%d refreshes stay owed although the guards pass", applied.Summary.Owed)
	}
	for i := range min(len(applied.Resources), len(plan.Resources)) {
		if o := &applied.Resources[i]; o.Status == model.Changed && plan.Resources[i].Status == model.Stable {
			p.fail("%s is changed, and the plan did not list it", o.ID)
		}
	}
	return plan, applied
}

// checkShowsFirstChange verifies that the guarded plan still shows the action and a diff for the first change of the bare
// plan. Later changes are ignored, because they may depend on the first, which is now uncertain.
func (p *Place) checkShowsFirstChange(bare, guarded *model.Report) {
	at := slices.IndexFunc(bare.Resources, func(o model.ResourceReport) bool { return o.Status == model.WouldRun })
	if at < 0 {
		return
	}
	want := &bare.Resources[at]
	for i := range guarded.Resources {
		got := &guarded.Resources[i]
		if got.ID == want.ID && (got.Status != model.MayRun || got.Action != want.Action || got.Diff == "" && want.Diff != "") {
			p.fail("behind the guard of %s the plan says %s of %s, to %q\n%s\nwant to %q\n%s", gateID, got.Status, got.ID, got.Action, got.Diff, want.Action, want.Diff)
		}
	}
}

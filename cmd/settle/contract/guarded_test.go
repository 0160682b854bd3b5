//go:build linux

package contract_test

import (
	"fmt"
	"slices"
	"strings"

	"github.com/settle-cm/settle/cmd/internal/exit"
	"github.com/settle-cm/settle/model"
)

// gateID is the command that refreshes every resource of a case, and lets its guard pass.
const gateID = "exec#contract-gate"

// checkGuardedRefresh repairs the drift of a case with a guard, a refresh and a saved plan together.
// The guards fail when the plan is made, and pass after the gate has run.
func (p *place) checkGuardedRefresh() {
	if p.Drift == "" || strings.Contains(p.Resources, "onlyif:") || strings.Contains(p.Resources, "unless:") {
		return
	}
	defer p.write("settle.yaml", p.formatHead()+"resources:\n"+p.Resources)
	p.script(p.Drift)
	bare := p.settle(exit.Pending, "plan --detailed-exitcode")
	plan, _ := p.applyBehindGate(true)
	p.checkShowsFirstChange(&bare, &plan)
	p.script(p.Verify)

	// Now that all is as declared, a guard that passes must not change what the refresh does.
	types := p.listTypes()
	if slices.Contains(types, "exec") || slices.Contains(types, "provision") { // for commands, creates decides too
		return
	}
	_, want := p.applyBehindGate(false)
	_, got := p.applyBehindGate(true)
	for i := range want.Resources {
		if w, g := &want.Resources[i], &got.Resources[i]; g.Status != w.Status {
			p.t.Errorf("after a refresh %s is %s, but %s behind a guard that passes", w.ID, w.Status, g.Status)
		}
	}
}

// applyBehindGate saves and applies the plan of the case with the gate as its last entry.
func (p *place) applyBehindGate(isGuarded bool) (plan, applied model.Report) {
	manifest := p.formatHead()
	var all []string
	if isGuarded {
		manifest += "defaults:\n"
	}
	for _, name := range p.listTypes() {
		if all = append(all, name+"#*"); isGuarded {
			manifest += fmt.Sprintf("  %s: {onlyif: test -e @DIR@/contract-gate, on_refresh: check}\n", name)
		}
	}
	indent := p.Resources[:len(p.Resources)-len(strings.TrimLeft(p.Resources, " "))]
	manifest += fmt.Sprintf("resources:\n%s\n%s- exec: [contract-gate: {command: touch contract-gate, creates: contract-gate, onlyif: 'true', notify: [%s]}]\n",
		p.Resources, indent, strings.Join(all, ", "))
	p.write("settle.yaml", manifest)
	plan = p.settle(exit.OK, "plan --out saved")
	applied = p.settle(exit.OK, "apply --plan saved")
	p.script("rm contract-gate")
	if applied.Summary.Owed > 0 {
		p.t.Errorf("%d refreshes stay owed although the guards pass", applied.Summary.Owed)
	}
	for i := range applied.Resources {
		if o := &applied.Resources[i]; o.Status == model.Changed && plan.Resources[i].Status == model.Stable {
			p.t.Errorf("%s is changed, and the plan did not list it", o.ID)
		}
	}
	return plan, applied
}

// checkShowsFirstChange wants the action and a diff of a plan without guards also behind them.
// Later changes may depend on the first one, which is no longer certain.
func (p *place) checkShowsFirstChange(bare, guarded *model.Report) {
	at := slices.IndexFunc(bare.Resources, func(o model.ResourceReport) bool { return o.Status == model.WouldRun })
	if at < 0 {
		return
	}
	want := &bare.Resources[at]
	for i := range guarded.Resources {
		got := &guarded.Resources[i]
		if got.ID == want.ID && (got.Status != model.MayRun || got.Action != want.Action || got.Diff == "" && want.Diff != "") {
			p.t.Errorf("behind the guard of %s the plan says %s of %s, to %q\n%s\nwant to %q\n%s", gateID, got.Status, got.ID, got.Action, got.Diff, want.Action, want.Diff)
		}
	}
}

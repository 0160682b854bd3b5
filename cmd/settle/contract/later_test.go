//go:build linux

package contract_test

import (
	"cmp"
	"strings"

	"github.com/settle-cm/settle/cmd/internal/exit"
)

// laterStep is a change of the manifest or of the machine, with what settle then has to do.
// Unless it is refused or stable, one apply does as its plan says, and the next one nothing.
type laterStep struct {
	Resources string   // replaces the list of resources
	Do        string   // script
	Shows     []string // texts in the plan
	Refused   string   // a text with which both plan and apply fail
	Stable    bool     // there is nothing to do
	Verify    string   // script that succeeds afterwards, and replaces that of the case
}

func (p *place) checkLaterSteps() {
	for i, step := range p.Then {
		p.t.Logf("step %d of then", i+1)
		if step.Resources != "" {
			p.write("settle.yaml", p.formatHead()+"resources:\n"+step.Resources)
		}
		p.script(step.Do)
		p.Verify = cmp.Or(step.Verify, p.Verify)
		switch {
		case step.Refused != "":
			p.checkRefusal(step.Refused)
		case step.Stable:
			p.settle(exit.OK, "apply --detailed-exitcode")
		default:
			p.checkApplyIsAsPlanned([]string{anyID}, step.Shows)
		}
		p.script(p.Verify)
	}
}

func (p *place) checkRefusal(text string) {
	for _, command := range []string{"plan", "apply"} {
		out, code := p.run(p.program + " " + command)
		if code == exit.OK || !strings.Contains(strings.Join(strings.Fields(out), " "), p.expand(text)) {
			p.t.Errorf("%s: want a failure with %q, got exit %d:\n%s", command, text, code, out)
		}
	}
}

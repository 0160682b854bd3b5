package typetest

import (
	"encoding/json"
	"slices"

	"github.com/settle-cm/settle/cmd/internal/health"
	"github.com/settle-cm/settle/cmd/internal/report/render"
)

// checkFaults verifies that `settle check` reports exactly the ids in want. A failing alert counts even before its `for`
// duration has passed.
func (p *Place) checkFaults(want []string) {
	out, _ := p.Run(p.Command + " check -o json 2>/dev/null")
	var found struct {
		Hosts []health.Faults `json:"hosts"`
	}
	if json.Unmarshal([]byte(out), &found) != nil || len(found.Hosts) != 1 {
		out, _ = p.Run(p.Command + " check")
		p.fail("settle check gives no answer:\n%s", formatRun("settle check", out))
		return
	}
	var ids []string
	for _, f := range slices.Concat(found.Hosts[0].Faults, found.Hosts[0].Pending) {
		ids = append(ids, f.ID)
	}
	slices.Sort(ids)
	if want = slices.Sorted(slices.Values(p.expandAll(want))); !slices.Equal(ids, want) {
		p.fail("want the faults %v, got %v:\n%s", want, ids, formatRun("settle check", string(render.FaultsText(found.Hosts, render.Options{}))))
	}
}

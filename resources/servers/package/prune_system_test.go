//go:build linux

package pkg_test

import (
	"encoding/json"
	"slices"
)

// outcome is the part of a report on which a plan and its apply agree.
type outcome struct{ ID, Action, Diff string }

// outcomes runs settle with a manifest, and returns what it says of each resource.
func (h *host) outcomes(command, path string) []outcome {
	h.t.Helper()
	text := h.Shell(h.t, "/share/settle "+command+" --state-dir /root/state -o json "+path+" 2>/root/errors || { cat /root/errors; exit 1; }")
	var report struct{ Resources []outcome }
	if err := json.Unmarshal([]byte(text), &report); err != nil {
		h.t.Fatalf("%v in the report:\n%s", err, text)
	}
	return report.Resources
}

// testPrune takes an application and its library out of a manifest. The package that was declared
// last goes first, so the library either takes the application along or finds it gone.
func (h *host) testPrune() {
	h.Shell(h.t, reset+"rm -rf /root/state")
	app, lib := outcome{"package#app", "remove", "- app 1.0"}, outcome{"package#lib", "remove", "- lib 1.0"}
	for _, row := range []struct {
		first, second string
		want          []outcome
	}{{"app", "lib", []outcome{lib, app}}, {"lib", "app", []outcome{app, lib}}} {
		h.exits(0, "2 changed", "apply", row.first+": {}", row.second+": {}")
		path := h.Write(h.t, "settle.yaml", "name: packages\nresources: []\n")
		for _, command := range []string{"plan --prune --out /root/plan.json", "apply --plan /root/plan.json"} {
			if got := h.outcomes(command, path); !slices.Equal(got, row.want) {
				h.t.Errorf("%s installed first: %s has %q, want %q", row.first, command, got, row.want)
			}
		}
		h.expect("app", "")
		h.expect("lib", "")
	}

	h.converges("lib: {}", "app: {}")
	h.exits(0, "package#lib: its removal would also remove app", "apply --prune", "app: {}")
	h.exits(0, "    - app 1.0\n    + rival 1.0\n", "plan --prune --out /root/plan.json", "rival: {}") // in one transaction
	h.exits(0, "3 changed", "apply --plan /root/plan.json", "rival: {}")
}

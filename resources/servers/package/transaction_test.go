package pkg

import (
	"errors"
	"testing"

	"github.com/settle-cm/settle/model/packages"
)

func TestAdviceForImpossibleTransaction(t *testing.T) {
	const (
		depends   = "a depends on b (= 2) but 1 is to be installed"
		conflicts = "a conflicts with b but 1 is to be installed"
		list      = "name both in one list, package: [a=VERSION, b=VERSION]"
		unhold    = "b is held (apt-mark hold): run apt-mark unhold b"
	)
	a, b := []target{{name: "a"}}, []target{{name: "b"}}
	for name, row := range map[string]struct {
		resource        resource
		held, err, want string
	}{
		"no hold":                      {resource{targets: a}, "", depends, ": " + list},
		"the dependency is held":       {resource{targets: a, hold: new(true)}, "b", depends, ": " + list},
		"the dependent is held":        {resource{targets: b, hold: new(true)}, "a", depends, ": " + list},
		"the resource may not unhold":  {resource{targets: a}, "b", depends, ": " + list + "; " + unhold},
		"a conflict with a held one":   {resource{targets: a, hold: new(true)}, "b", conflicts, ": " + unhold},
		"another error names the hold": {resource{targets: a}, "b", "b breaks", ": " + unhold},
		"both are named already":       {resource{targets: append(a, b...)}, "b", depends, ""},
	} {
		row.resource.machine = &machine{}
		table := packages.Table{row.held: {{Name: row.held, Arch: "amd64", State: packages.Installed, Held: true}}}
		if got := row.resource.advise(manager, table, errors.New(row.err)).Error(); got != row.err+row.want {
			t.Errorf("%s: got %q, want %q", name, got, row.err+row.want)
		}
	}
}

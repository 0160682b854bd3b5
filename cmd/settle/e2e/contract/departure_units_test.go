//go:build linux

package contract_test

import (
	"testing"

	"github.com/settle-cm/settle/cmd/internal/exit"
	"github.com/settle-cm/settle/cmd/internal/servers/typetest"
)

// declareWithUnit declares a service with its unit file.
func declareWithUnit(name, command string) string {
	return "file: [/etc/systemd/system/" + name + `.service: {content: "[Unit]\nDefaultDependencies=no\n[Service]\nType=exec\nExecStart=` + command + `\n", ` +
		"notify: service#" + name + "}], service: [" + name + ": {steady: 0}]"
}

func TestARenamedServiceOutlastsATypoInItsNewUnit(t *testing.T) {
	t.Parallel()
	const sleep, showOther = "/bin/sleep 1000", "systemctl show -p InvocationID other"
	p, other := newPlace(t, typetest.Case{Machine: true, Offline: true}), declareWithUnit("other", sleep)+", "
	for _, d := range []departure{
		{resources: other + declareWithUnit("shop", sleep), after: showOther + " >run"},
		{other + declareWithUnit("store", "/bin/slep"), exit.Failed, "started it again", "systemctl is-active shop"},
		{other + declareWithUnit("store", sleep), exit.OK, "", "! systemctl cat shop && " + showOther + " | cmp - run"},
	} {
		p.depart(d)
	}
}

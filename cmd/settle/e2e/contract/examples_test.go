//go:build linux

package contract_test

import (
	"os"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/settle-cm/settle/testdata/machine"
)

// The examples for a server pass as they are under --confirm, on a terminal of 80 columns.
func TestExamplesUnderConfirm(t *testing.T) {
	m := machine.StartOffline(t) // they listen on all addresses
	// The machine begins with the host's packages, and an installed sshd would add diffs to the plan.
	m.Shell(t, "dpkg --purge openssh-server")
	m.Download(t, "openssh-server sudo iproute2 cron nginx")
	for _, example := range []struct{ path, verify string }{
		{"server.yaml", "sshd -T | grep -x 'passwordauthentication no'"},
		{"nginx/settle.yaml", "systemctl is-active nginx && nginx -T | grep 'listen 8080'"},
	} {
		text, err := os.ReadFile("../../../../manifests/examples/" + example.path)
		if err != nil {
			t.Fatal(err)
		}
		path := m.Write(t, "example.yaml", string(text))
		out := m.Shell(t, "echo y | LC_ALL=C.UTF-8 NO_COLOR=1 script -qec 'stty cols 80; /share/settle apply --confirm "+path+"' /dev/null")
		m.Shell(t, example.verify+"\n/share/settle plan --detailed-exitcode "+path)
		plan, _, asked := strings.Cut(strings.ReplaceAll(out, "\r", ""), "apply this plan?")
		if !asked || strings.Contains(plan, "may run") && !strings.Contains(plan, "action: remove") {
			t.Errorf("%s: want a question after a plan that names each action:\n%s", example.path, out)
		}
		if example.path == "server.yaml" {
			checkFitsScreen(t, plan)
		}
	}
}

// checkFitsScreen bounds the size of a plan. How many packages it lists depends on the machine.
func checkFitsScreen(t *testing.T, plan string) {
	t.Helper()
	const mostLines, columns = 29, 80
	lines := 0
	for line := range strings.SplitSeq(strings.TrimSpace(plan), "\n") {
		if !strings.HasPrefix(line, "    + ") {
			lines++
		}
		if utf8.RuneCountInString(line) > columns {
			t.Errorf("the terminal breaks this line: %s", line)
		}
	}
	if lines > mostLines {
		t.Errorf("the plan has %d lines beside its packages, want at most %d:\n%s", lines, mostLines, plan)
	}
}

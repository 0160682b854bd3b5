package effect_test

import (
	"strings"
	"testing"

	"github.com/settle-cm/settle/testdata/machine"
)

func TestEffect(t *testing.T) {
	const packages = "sudo openssh-server openssh-client ufw iptables"
	h := host{machine.StartOffline(t)}
	h.Install(t, packages)
	h.Shell(t, `echo "127.0.1.1 $(hostname)" >>/etc/hosts; systemctl start systemd-user-sessions ssh
mkdir -p /root/.ssh; ssh-keygen -qN '' -t ed25519 -f /root/effect; cp /root/effect.pub /root/.ssh/authorized_keys
echo "127.0.0.1 $(cat /etc/ssh/ssh_host_ed25519_key.pub)" >/root/.ssh/known_hosts
printf 'HostName 127.0.0.1\nIdentityFile /root/effect\nKexAlgorithms curve25519-sha256\n' >/root/.ssh/config`)
	t.Run("sudoers", h.testSudoers)
	t.Run("firewall", h.testKeptRule) // before any login is known
	t.Run("narrowing", h.testUndoOfNarrowedRule)
	t.Run("older", h.testOlderAccounts)
	t.Run("older keys", h.testOlderKeys)
	t.Run("older admin", h.testOlderAdmin)
	t.Run("own", h.testOwn)
	t.Run("held package", h.testHeldPackage)
	t.Run("needs", h.testNeedsOfUnits)
	t.Run("login", h.testClosedLogin)
	t.Run("unread removal", h.testUnreadRemoval)
	t.Run("unread", h.testUnread)
	t.Run("sshd", h.testSettings)
	t.Run("socket", h.testSocket)
	t.Run("unread behind the socket", h.testUnreadBehindSocket)
}

type host struct{ *machine.Machine }

// declare writes the manifest.
func (h host) declare(t *testing.T, head string, resources ...string) {
	t.Helper()
	h.Write(t, "settle.yaml", head+"\nname: effect\nresources:\n- "+strings.Join(resources, "\n- ")+"\n")
}

// expect runs a command line beside the manifest. Its output has to contain each text, and none that begins with "!".
// Each test has a state of its own.
func (h host) expect(t *testing.T, line string, code int, texts ...string) string {
	t.Helper()
	out, got := h.Run(t, "env", "SETTLE_STATE_DIR=/var/lib/"+t.Name(), "sh", "-c", "cd /share; PATH=/share:$PATH; "+line)
	if got != code {
		t.Fatalf("%s: exit %d, want %d:\n%s", line, got, code, out)
	}
	for _, text := range texts {
		if text, isUnwanted := strings.CutPrefix(text, "!"); strings.Contains(out, text) == isUnwanted {
			t.Errorf("%s: contains %q is %t:\n%s", line, text, isUnwanted, out)
		}
	}
	t.Logf("$ %s\n%s", line, out)
	return out
}

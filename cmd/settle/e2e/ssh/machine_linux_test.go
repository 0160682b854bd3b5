// Package ssh tests plan and apply over ssh with Debian's sshd and sudo, in disposable machines.
// The scripts testdata/script/ssh_*.txtar test the rest, without a connection.
package ssh

import (
	"fmt"
	"os"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/settle-cm/settle/testdata/loopback"
	"github.com/settle-cm/settle/testdata/machine"
)

// box is a machine with an sshd on loopback.
type box struct {
	*machine.Machine
	port int
}

// startSSHD installs sshd and starts it, with an account admin that may use sudo. The machines
// share the network of the test, so it must not start before it listens on loopback only.
func startSSHD(t *testing.T, m *machine.Machine, publicKey string) box {
	t.Helper()
	m.Shell(t, `printf '#!/bin/sh\nexit 101\n' >/usr/sbin/policy-rc.d; chmod +x /usr/sbin/policy-rc.d`)
	m.Install(t, "openssh-server sudo cron")
	m.Shell(t, `echo "127.0.1.1 $(hostname)" >>/etc/hosts
		useradd -m -p '*' admin; echo 'admin ALL=(ALL) NOPASSWD: ALL' >/etc/sudoers.d/test`)
	port := loopback.Port(t)
	m.Shell(t, fmt.Sprintf(`echo '%s' >/etc/ssh/test_keys
		printf 'ListenAddress 127.0.0.1:%d\nMatch User *,!ana,!ben\nAuthorizedKeysFile /etc/ssh/test_keys\n' >/etc/ssh/sshd_config.d/test.conf
		systemctl start systemd-user-sessions.service ssh.service`, publicKey, port))
	return box{m, port}
}

// knownHost returns the line of known_hosts for the sshd.
func (b box) knownHost(t *testing.T) string {
	t.Helper()
	return fmt.Sprintf("[127.0.0.1]:%d %s", b.port, b.Shell(t, "cat /etc/ssh/ssh_host_ed25519_key.pub"))
}

// asOperator runs a script as the user op. Its settle is not in the PATH of other users.
func (b box) asOperator(t *testing.T, script string) (string, int) {
	t.Helper()
	return b.Run(t, "runuser", "-u", "op", "--", "env", "HOME=/home/op", "PATH=/share:/usr/bin:/bin", "EXAMPLES=/share", "bash", "-c", "cd\n"+script)
}

// expect runs a script as the operator, which has to end with a code and print lines that match.
func (b box) expect(t *testing.T, script string, code int, patterns ...string) {
	t.Helper()
	out, got := b.asOperator(t, script)
	if got != code {
		t.Errorf("%s\nexits %d, not %d:\n%s", script, got, code, out)
	}
	for _, pattern := range patterns {
		if !regexp.MustCompile("(?m)" + pattern).MatchString(out) {
			t.Errorf("%s\nprints no %s:\n%s", script, pattern, out)
		}
	}
}

func TestWithSSHD(t *testing.T) {
	if testing.Short() {
		t.Skip("installs sshd twice")
	}
	first := machine.StartWithSettle(t)
	first.Install(t, "openssh-client")
	key := strings.TrimSpace(first.Shell(t, `useradd -m op; runuser -u op -- ssh-keygen -q -t ed25519 -N '' -f /home/op/key; cat /home/op/key.pub`))
	web1, web2 := startSSHD(t, first, key), startSSHD(t, machine.StartRebootable(t), key)
	closed := loopback.Port(t)
	// Every name leads to loopback. Other hosts than these three are accounts of the first machine.
	web1.expect(t, fmt.Sprintf(`mkdir .ssh; printf '%s%s' >.ssh/known_hosts; cat >.ssh/config <<E
Host web2
  Port %d
Host db1
  Port %d
Host *
  HostName 127.0.0.1
  Port %d
  User admin
  IdentityFile ~/key
  KexAlgorithms curve25519-sha256
E`, web1.knownHost(t), web2.knownHost(t), web2.port, closed, web1.port), 0)
	t.Run("page", web1.testPage)
	t.Run("accounts", web1.testAccounts)
	t.Run("capture", web1.testCapture)
	t.Run("cluster", web1.testCluster)
	t.Run("other user", web1.testOtherUser)
	t.Run("sudoers", web1.testSudoers)
	t.Run("jump host", web1.testJumpHost)
	t.Run("ControlMaster", web1.testControlMaster)
	t.Run("reboot", func(t *testing.T) { web1.testReboot(t, web2) })
}

var pageExit = regexp.MustCompile(`# exit (\d+)$`)

// testPage types the commands of the page's walk-through, and writes the files that it shows.
func (b box) testPage(t *testing.T) {
	page, err := os.ReadFile("../../docs/servers/ssh.md")
	if err != nil {
		t.Fatal(err)
	}
	example, err := os.ReadFile("../../../../manifests/examples/server.yaml")
	if err != nil {
		t.Fatal(err)
	}
	// sshd listens on loopback, and the test logs in as admin, who has sudo.
	filled := strings.NewReplacer("198.51.100.1", "127.0.0.1", "[root]", "[root, admin]").Replace(string(example))
	b.Shell(t, "chmod 644 "+b.Write(t, "server.yaml", filled))
	walk, _, found := strings.Cut(string(page), "\n## Jump hosts")
	if !found {
		t.Fatal("the page lacks the heading that ends the walk-through")
	}
	blocks := regexp.MustCompile("(?s)(?:<!-- file: (\\S+) -->\n)?```\\w+\n(.*?)```").FindAllStringSubmatch(walk, -1)
	if len(blocks) < 4 {
		t.Fatalf("the page has %d blocks", len(blocks))
	}
	resume := "mkdir -p site; cd site\n"
	for _, block := range blocks {
		if block[1] == "hosts.yaml" { // the page asks for an empty directory
			resume = "mkdir -p shop; cd shop\n"
		}
		if block[1] != "" {
			b.expect(t, resume+"cat >"+block[1]+" <<'END'\n"+block[2]+"END", 0)
			continue
		}
		for _, step := range strings.Split("\n"+block[2], "\n$ ")[1:] {
			command, shown, _ := strings.Cut(step, "\n")
			code := 0
			if m := pageExit.FindStringSubmatch(command); m != nil {
				code, _ = strconv.Atoi(m[1])
			}
			pattern := regexp.MustCompile(`(?m)^…$`).ReplaceAllString(regexp.QuoteMeta(strings.TrimSpace(shown)), `(?s:.*)`)
			const progress = `(?:INFO .* still runs after .*\n)*` // a busy machine prints it before any line
			pattern = strings.NewReplacer("…", ".*", "\n", "\n"+progress).Replace(pattern)
			b.expect(t, resume+command, code, `\A`+progress+pattern+`\n?\z`)
			if strings.Contains(shown, ":\n") { // after a change sshd reloads, and does not listen for a moment
				b.expect(t, waitFor+"waitfor 'ssh web1 true && ssh web2 true'", 0)
			}
		}
	}
	b.Shell(t, "id ana | grep admins; sshd -T | grep -x 'passwordauthentication no'")
}

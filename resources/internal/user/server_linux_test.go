package user_test

import (
	"fmt"
	"net"
	"os"
	"strings"
	"testing"
)

// freePort returns a port on loopback that nothing listens on.
func freePort(t *testing.T) string {
	t.Helper()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer listener.Close()
	_, port, _ := net.SplitHostPort(listener.Addr().String())
	return port
}

// server is the example server.yaml in a machine, with its sshd on loopback.
type server struct {
	box
	port string
	keys map[string]string // public keys by the name of their file in /root
}

// declare writes the values for the example. Each admin has the keys with these names.
func (s server) declare(t *testing.T, admins map[string][]string) {
	t.Helper()
	text := fmt.Sprintf("sshd: {ListenAddress: 127.0.0.1, Port: %s, PasswordAuthentication: 'no', UsePAM: 'no'}\nadmins:\n", s.port)
	for _, admin := range []string{"ana", "ben"} {
		var lines []string
		for _, name := range admins[admin] {
			lines = append(lines, s.keys[name])
		}
		if lines != nil {
			text += fmt.Sprintf("  %s: [%s]\n", admin, strings.Join(lines, ", "))
		}
	}
	s.Write(t, "values.yaml", text)
}

func (s server) run(t *testing.T, words string, code int, texts ...string) {
	t.Helper()
	s.settle(t, "settle "+words+" --detailed-exitcode --var-file /share/values.yaml /share/server.yaml", code, texts...)
}

// login logs in with a key and uses sudo. It has to succeed, or sshd has to refuse the key.
func (s server) login(t *testing.T, user, key string, works bool) {
	t.Helper()
	line := fmt.Sprintf("ssh -F none -i /root/%s -p %s -o IdentitiesOnly=yes -o BatchMode=yes -o StrictHostKeyChecking=no -o ConnectionAttempts=30 %s@127.0.0.1 sudo -n id",
		key, s.port, user)
	if works {
		s.settle(t, line, 0, "uid=0(root)")
	} else {
		s.settle(t, line, 255)
	}
}

func (m box) testServer(t *testing.T) {
	example, err := os.ReadFile("../../../manifests/examples/server.yaml")
	if err != nil {
		t.Fatal(err)
	}
	m.RequirePackages(t, "openssh-server sudo cron")
	m.Write(t, "server.yaml", string(example))
	s := server{box: m, port: freePort(t), keys: map[string]string{}}
	for _, name := range []string{"old", "new", "ben"} {
		s.keys[name] = strings.TrimSpace(m.Shell(t, fmt.Sprintf("cd /root; ssh-keygen -q -t ed25519 -N '' -C %[1]s -f %[1]s; cat %[1]s.pub", name)))
	}
	s.declare(t, map[string][]string{"ana": {"old", "new"}, "ben": {"ben"}})
	s.run(t, "plan --strict --out /root/plan", 2, "+groups admins", "+key ssh-ed25519 SHA256:")
	s.run(t, "apply --plan /root/plan", 2)
	s.run(t, "apply", 0)
	s.login(t, "ana", "old", true)
	s.login(t, "ben", "ben", true)
	s.login(t, "ben", "old", false)

	s.declare(t, map[string][]string{"ana": {"new"}, "ben": {"ben"}})
	s.run(t, "plan", 2, "-key ssh-ed25519 "+strings.Fields(m.Shell(t, "ssh-keygen -lf /root/old.pub"))[1]+" old")
	s.run(t, "apply", 2, "1 changed")
	s.login(t, "ana", "old", false)

	m.Shell(t, `gpasswd -d ana admins; cat /root/old.pub >>/home/ana/.ssh/authorized_keys; rm /etc/cron.d/apt-clean
		sed -i 's/^PasswordAuthentication no/PasswordAuthentication yes/' /etc/ssh/sshd_config`)
	s.run(t, "plan --out /root/plan", 2, "-PasswordAuthentication yes", "!  may run")
	s.run(t, "apply --plan /root/plan", 2, "4 changed")
	s.run(t, "apply", 0)
	s.login(t, "ana", "old", false)
	s.login(t, "ana", "new", true)

	m.walk(t, []step{
		{name: "lock", code: 2, manifest: `- user: [{ana: {locked: true}}]`},
		{
			name: "sshd refuses a setting", code: 1, before: "cp /etc/ssh/sshd_config /root/config",
			manifest: `- line: [{bad: {path: /etc/ssh/sshd_config, line: Prot 22, validate: sshd -t -f %}}]`,
			shows:    []string{"Bad configuration option"}, after: "cmp /etc/ssh/sshd_config /root/config",
		},
	})
	s.login(t, "ana", "new", false)
}

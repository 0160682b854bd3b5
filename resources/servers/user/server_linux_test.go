package user_test

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/settle-cm/settle/testdata/loopback"
)

// server is the example server.yaml in a machine, with its sshd on loopback.
type server struct {
	box
	port string
	keys map[string]string // public keys by the name of their file in /root
}

// declare writes the values for the example. Each admin has the keys with these names.
func (s server) declare(t *testing.T, admins map[string][]string) {
	t.Helper()
	text := fmt.Sprintf("sshd: {ListenAddress: 127.0.0.1, Port: %s, PasswordAuthentication: 'no', UsePAM: 'no'}\nclients: [127.0.0.1]\nadmins:\n", s.port)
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
	line := fmt.Sprintf("ssh -F none -o KexAlgorithms=curve25519-sha256 -i /root/%s -p %s -o IdentitiesOnly=yes -o BatchMode=yes -o StrictHostKeyChecking=no -o ConnectionAttempts=30 %s@127.0.0.1 sudo -n id",
		key, s.port, user)
	if works {
		s.settle(t, line, 0, "uid=0(root)")
	} else {
		s.settle(t, line, 255)
	}
}

// awaitLogout waits until sshd has ended the processes of a user's sessions.
func (s server) awaitLogout(t *testing.T, user string) {
	t.Helper()
	s.Shell(t, "timeout 60 sh -c 'while pgrep -u "+user+" >/dev/null; do sleep 0.05; done'")
}

func (m box) testServer(t *testing.T) {
	example, err := os.ReadFile("../../../manifests/examples/server.yaml")
	if err != nil {
		t.Fatal(err)
	}
	m.RequirePackages(t, "openssh-server sudo cron")
	m.Shell(t, "systemctl start systemd-user-sessions")
	m.Write(t, "server.yaml", string(example))
	s := server{box: m, port: fmt.Sprint(loopback.Port(t)), keys: map[string]string{}}
	for _, name := range []string{"old", "new", "ben"} {
		s.keys[name] = strings.TrimSpace(m.Shell(t, fmt.Sprintf("cd /root; ssh-keygen -q -t ed25519 -N '' -C %[1]s -f %[1]s; cat %[1]s.pub", name)))
	}
	s.declare(t, map[string][]string{"ana": {"old", "new"}, "ben": {"ben"}})
	s.run(t, "plan --strict --out /root/plan", 2, "groups admins", "+key ssh-ed25519 SHA256:")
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

	s.declare(t, map[string][]string{"ana": {"new"}})
	s.awaitLogout(t, "ben")
	s.settle(t, "SUDO_USER=ben settle apply --prune --var-file /share/values.yaml /share/server.yaml", 1, "would lose access")
	s.login(t, "ben", "ben", true)
	s.awaitLogout(t, "ben")
	s.run(t, "apply", 2, "user#ben (login)", "!left behind")
	s.login(t, "ben", "ben", false)
	s.run(t, "apply --prune", 2, "1 changed")
	s.login(t, "ben", "ben", false)
	s.login(t, "ana", "new", true)
	m.Shell(t, `[ -z "$(getent passwd ben)$(getent group ben)" ]; [ -d /home/ben ]`)

	m.walk(t, []step{
		{name: "lock", code: 2, manifest: "undo: never\nresources: [user: [ana: {locked: true}]]"}, // ana is the last admin
		{
			name: "sshd refuses a setting", code: 1, before: "cp /etc/ssh/sshd_config /root/config",
			manifest: `- line: [{bad: {path: /etc/ssh/sshd_config, line: Prot 22, validate: sshd -t -f %}}]`,
			shows:    []string{"Bad configuration option"}, after: "cmp /etc/ssh/sshd_config /root/config",
		},
	})
	s.login(t, "ana", "new", false)
}

const sites = `name: sites
prune: true
vars: {sites: {type: map, required: true}}
resources:
  - file:
      - /etc/nginx/sites-enabled: {ensure: directory, purge: true, notify: service#nginx}
      - /etc/nginx/conf.d/${each.key}.conf:
          for_each: ${var.sites}
          content: "server { listen 127.0.0.1:${each.value}; return 200 'site ${each.key}'; }"
          notify: service#nginx
  - service:
      - nginx: {}
`

// A site that leaves the manifest is no longer served after one apply, and neither is one that
// a purged directory held.
func (m box) testSites(t *testing.T) {
	m.install(t, "nginx-light curl")
	ports := map[string]string{}
	for _, site := range []string{"shop", "blog", "stray"} {
		ports[site] = fmt.Sprint(loopback.Port(t))
	}
	const refused = 7 // curl's exit code
	get := func(site string) string { return "curl -sS --noproxy '*' http://127.0.0.1:" + ports[site] }
	apply := "settle apply --var-file /share/values.yaml " + m.Write(t, "sites.yaml", sites)
	m.Shell(t, "rm /etc/nginx/sites-enabled/default") // it would listen on every address
	m.Write(t, "values.yaml", fmt.Sprintf("sites: {shop: %s, blog: %s}", ports["shop"], ports["blog"]))
	m.settle(t, apply, 0)
	m.settle(t, get("blog"), 0, "site blog")

	m.Write(t, "values.yaml", fmt.Sprintf("sites: {shop: %s}", ports["shop"]))
	m.settle(t, apply, 0, "blog.conf", "service#nginx")
	m.settle(t, get("blog"), refused)

	m.Shell(t, "echo 'server { listen 127.0.0.1:"+ports["stray"]+"; return 200; }' >/etc/nginx/sites-enabled/stray; systemctl restart nginx")
	m.settle(t, get("stray"), 0)
	m.settle(t, apply, 0, "not declared: stray")
	m.settle(t, get("stray"), refused)
	m.settle(t, get("shop"), 0, "site shop")
}

package main

import (
	"errors"
	"fmt"
	"strings"
)

// checkedServer has the roles of the guides. Its site has no certificate, because the machine has no authority.
const checkedServer = `edition: 3
name: server
resources:
  - baseline: [main: {admins: {ana: "` + benchKey + `"}}]
  - app: [shop: {command: [python3, -m, http.server, -b, 127.0.0.1, "8000"], port: 8000, health: /}]
  - site: [shop.example.org: {proxy: "http://127.0.0.1:8000", https: false}]
  - backup: [main: {repository: /srv/restic, on_root_filesystem: true, password: bench-password, paths: [/etc]}]
`

// checkCases measure settle check.
func checkCases() []benchCase {
	return []benchCase{
		{"check-server", "server with baseline, an application, a site and a backup: settle check", []int{1}, checkServer},
		{"check-services", "running services: settle check", []int{20, 200}, checkServices},
	}
}

func checkServer(l *lab, _ int) ([]program, error) {
	b := l.newBox()
	b.offline = true
	if err := b.boot(); err != nil {
		return nil, err
	}
	err := errors.Join(
		b.install("openssh-server sudo ufw unattended-upgrades python3-systemd fail2ban nginx restic"),
		b.write("server/settle.yaml", checkedServer),
		b.shell(`echo "127.0.1.1 $(hostname)" >>/etc/hosts; systemctl start systemd-user-sessions ssh
			cd /share/server; ../settle type add baseline app site backup; ../settle apply`))
	return []program{{name: settled, argv: []string{"/share/settle", "check", "--name", "server"}, want: " ok ", on: b}}, err
}

func checkServices(l *lab, n int) ([]program, error) {
	b := l.newBox()
	if err := b.boot(); err != nil {
		return nil, err
	}
	var manifest strings.Builder
	manifest.WriteString("name: services\nresources:\n")
	for i := range n {
		fmt.Fprintf(&manifest, "  - service: [idle@%d: {steady: 0}]\n", i)
	}
	err := errors.Join(
		b.write("services.yaml", manifest.String()),
		b.shell(`printf '[Service]\nExecStart=/bin/sleep infinity\n' >/etc/systemd/system/idle@.service; /share/settle apply /share/services.yaml`))
	return []program{{name: settled, argv: []string{"/share/settle", "check", "--name", "services"}, want: fmt.Sprint(n, " questions"), on: b}}, err
}

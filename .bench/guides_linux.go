package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
)

// File names of the two settle binaries in /share.
const (
	ownVersion  = "settle"
	lastVersion = "released"
)

// guides is a server running all roles from the user guides, plus its admin's laptop. The server is its own certificate
// authority and git server. All cases and both settle versions share it.
type guides struct {
	server, laptop *box
}

func guidesCases() []benchCase {
	g := &guides{}
	return []benchCase{
		{"guides", "server with the roles of the guides: the first run, and nothing to do", []int{1}, g.applyLocally},
		{"guides-check", "such server: settle check", []int{1}, g.check},
		{"guides-ssh", "such server, from another machine: nothing to do", []int{1}, g.applyOverSSH},
	}
}

func localApply(version string) []string {
	return []string{"/share/" + version, "apply", "--as", "web1", "/share/project/settle.yaml"}
}

func (g *guides) applyLocally(l *lab, _ int) ([]program, error) {
	g.server = l.newBox()
	converged := func(name, version string) program {
		argv := append(localApply(version), "--detailed-exitcode")
		return program{name: name, argv: argv, on: g.server, prepare: func() error { return g.server.convergeGuides(version, localApply(version)) }}
	}
	return []program{
		{name: firstRun, argv: localApply(ownVersion), on: g.server, prepare: g.server.bootGuides},
		converged(released, lastVersion),
		converged(settled, ownVersion),
	}, nil
}

func (g *guides) check(l *lab, _ int) ([]program, error) {
	err := g.convergeServer(l)
	return []program{{name: settled, argv: []string{"/share/settle", "check", "--name", "server"}, want: " ok ", on: g.server}}, err
}

func (g *guides) applyOverSSH(l *lab, _ int) ([]program, error) {
	if err := g.convergeServer(l); err != nil {
		return nil, err
	}
	g.laptop = l.newBox()
	converged := func(name, version string) program {
		argv := []string{"/share/" + version, "apply", "/share/project/settle.yaml"}
		prepare := func() error {
			if err := g.laptop.convergeGuides(version, argv); err != nil {
				return err
			}
			// The apply above uploaded the settle binary. Apply again, so that the measured run follows a run without an
			// upload, as is typical.
			return g.laptop.run(argv)
		}
		return program{name: name, argv: append(argv, "--detailed-exitcode"), on: g.laptop, prepare: prepare}
	}
	return []program{converged(released, lastVersion), converged(settled, ownVersion)}, g.bootLaptop()
}

// convergeServer applies the project with the settle under test, booting the server first if necessary.
func (g *guides) convergeServer(l *lab) error {
	if g.server == nil {
		g.server = l.newBox()
		if err := g.server.bootGuides(); err != nil {
			return err
		}
	}
	return g.server.convergeGuides(ownVersion, localApply(ownVersion))
}

// bootLaptop boots a machine with a copy of the project and admin ssh access to the server.
func (g *guides) bootLaptop() error {
	g.laptop.offline = true
	if err := g.laptop.boot(); err != nil {
		return err
	}
	if err := g.laptop.install("openssh-client iproute2 git"); err != nil {
		return err
	}
	if err := g.server.machine.Join(context.Background(), "laptop", g.laptop.machine); err != nil {
		return err
	}
	if err := g.server.shell("ip address add 203.0.113.1/24 dev laptop; ip link set laptop up"); err != nil {
		return err
	}
	if err := os.CopyFS(filepath.Join(g.laptop.machine.Share, "project"), os.DirFS(filepath.Join(g.server.machine.Share, "project"))); err != nil {
		return err
	}
	return g.laptop.shell(`ip address add 203.0.113.10/24 dev eth0; ip link set eth0 up
		cd /share/project; install -Dm 600 ana /root/.ssh/id_ed25519
		ssh-keyscan -t ed25519 203.0.113.1 >/root/.ssh/known_hosts
		echo '{user: ana, sudo: true, hosts: {web1: {address: 203.0.113.1}}}' >hosts.yaml`)
}

// convergeGuides installs the roles shipped with a settle version into the project, and applies it.
func (b *box) convergeGuides(version string, apply []string) error {
	if err := b.addRoles(version); err != nil {
		return err
	}
	return b.run(apply)
}

func (b *box) addRoles(version string) error {
	return b.shell(fmt.Sprintf("cd /share/project; rm -rf types; /share/%s type add %s", version, guidesRoles))
}

func (b *box) run(argv []string) error {
	return build(b.machine.Command(context.Background(), argv...), "")
}

// bootGuides boots a fresh server with the project, and downloads the packages for its roles.
func (b *box) bootGuides() error {
	b.offline = true
	if err := b.boot(); err != nil {
		return err
	}
	const shop = "cmd/settle/e2e/catalogue/testdata/"
	for _, path := range []string{guidesManifest, "testdata/machine/pebble.sh", shop + "shop.sh", shop + "shop.py"} {
		text, err := os.ReadFile(filepath.Join(b.lab.root, path))
		if err := errors.Join(err, b.write("project/"+filepath.Base(path), string(text))); err != nil {
			return err
		}
	}
	if err := b.install("openssh-server iproute2 curl openssl git pebble wireguard-go"); err != nil {
		return err
	}
	const download = "apt-get -qq --download-only install sudo ufw unattended-upgrades python3-systemd fail2ban python3-venv postgresql nginx certbot restic apprise && " +
		"apt-get -qq --download-only --no-install-recommends install wireguard-tools"
	if err := build(b.machine.Online().Command(context.Background(), "sh", "-c", download), ""); err != nil {
		return err
	}
	err := b.shell(`cd /share/project; echo "127.0.1.1 $(hostname)" >>/etc/hosts; systemctl start systemd-user-sessions ssh
		sh pebble.sh shop.example.org; sh shop.sh /srv/git/shop.git shop.py; ssh-keygen -qN '' -t ed25519 -f ana
		echo 'hosts: [web1]' >hosts.yaml`)
	return errors.Join(err, b.addRoles(ownVersion))
}

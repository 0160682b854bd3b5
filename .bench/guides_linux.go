package main

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"slices"
)

// guidesCases measure a server with all roles of the guides. The machine is its own certificate authority and git server.
func guidesCases() []benchCase {
	var b *box
	apply := []string{"/share/settle", "apply", "--as", "web1", "/share/settle.yaml"}
	return []benchCase{
		{"guides", "server with the roles of the guides: the first run, and nothing to do", []int{1}, func(l *lab, _ int) ([]program, error) {
			b = l.newBox()
			return []program{
				{name: firstRun, argv: apply, on: b, prepare: b.prepareGuides},
				{name: settled, argv: append(slices.Clone(apply), "--detailed-exitcode"), on: b},
			}, nil
		}},
		{"guides-check", "such server: settle check", []int{1}, func(l *lab, _ int) (_ []program, err error) {
			if b == nil {
				b = l.newBox()
				if err = b.prepareGuides(); err == nil {
					err = build(b.machine.Command(context.Background(), apply...), "")
				}
			}
			return []program{{name: settled, argv: []string{"/share/settle", "check", "--name", "server"}, want: " ok ", on: b}}, err
		}},
	}
}

// prepareGuides boots a fresh machine that has the project, and has downloaded the packages of its roles.
func (b *box) prepareGuides() error {
	b.offline = true
	if err := b.boot(); err != nil {
		return err
	}
	const shop = "cmd/settle/catalogue/testdata/"
	for _, path := range []string{".bench/guides/settle.yaml", "testdata/machine/pebble.sh", shop + "shop.sh", shop + "shop.py"} {
		text, err := os.ReadFile(filepath.Join(b.lab.root, path))
		if err := errors.Join(err, b.write(filepath.Base(path), string(text))); err != nil {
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
	return b.shell(`cd /share; echo "127.0.1.1 $(hostname)" >>/etc/hosts; systemctl start systemd-user-sessions ssh
		sh pebble.sh shop.example.org; sh shop.sh /srv/git/shop.git shop.py; ssh-keygen -qN '' -t ed25519 -f ana
		echo 'hosts: [web1]' >hosts.yaml; ./settle type add baseline postgres app site backup monitor wireguard pull`)
}

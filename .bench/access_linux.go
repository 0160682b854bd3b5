package main

import (
	"errors"
	"fmt"
	"strings"
)

// accessCases benchmark the login test of the manifest's `access` key, on a machine with sshd and ufw.
func accessCases() []benchCase {
	var b *box
	declare := func(l *lab, admins int) error {
		if b == nil {
			b = l.newBox()
			if err := b.bootWithFirewall(); err != nil {
				return err
			}
		}
		return b.declareAdmins(admins)
	}
	return []benchCase{
		{"access", "admins from two addresses, behind ufw: settle access", []int{2, 20}, func(l *lab, n int) ([]program, error) {
			err := declare(l, n)
			login := "/usr/bin/ssh -F/dev/null -i/root/key -oStrictHostKeyChecking=no admin1@127.0.0.1 sudo id"
			return []program{
				{name: "one real login with sudo", argv: strings.Fields(login), want: "root", on: b},
				{name: settled, argv: []string{"/share/settle", "access", "/share/with.yaml"}, want: "203.0.113.11   root", on: b},
			}, err
		}},
		{"access-converged", "admins under the key access: nothing to do", []int{20}, func(l *lab, n int) ([]program, error) {
			err := declare(l, n)
			return []program{
				{name: withoutAccess, argv: []string{"/share/settle", "apply", "/share/without.yaml"}, want: "0 changed", on: b},
				{name: settled, argv: []string{"/share/settle", "apply", "/share/with.yaml"}, want: "0 changed", on: b},
			}, err
		}},
		// This case must be last, because it leaves its accounts on the shared machine.
		{"access-others", "accounts with a key and no sudo, beside two admins: settle access with others", []int{200}, func(l *lab, n int) ([]program, error) {
			err := declare(l, 2)
			if err == nil {
				err = b.addAccounts(n)
			}
			return []program{
				{name: withoutOthers, argv: []string{"/share/settle", "access", "/share/with.yaml"}, want: "203.0.113.11   root", on: b},
				{name: settled, argv: []string{"/share/settle", "access", "/share/others.yaml"}, want: "203.0.113.11   root", on: b},
			}, err
		}},
	}
}

func (b *box) bootWithFirewall() error {
	b.offline = true
	if err := b.boot(); err != nil {
		return err
	}
	if err := b.install("openssh-server sudo ufw nftables"); err != nil {
		return err
	}
	return b.shell(`echo "127.0.1.1 $(hostname)" >>/etc/hosts
		ip link add wan type veth peer name far; ip address add 203.0.113.1/24 dev wan; ip link set wan up; ip link set far up
		ufw allow 22/tcp; ufw --force enable; systemctl start systemd-user-sessions ssh
		echo '%sudo ALL=(ALL) NOPASSWD: ALL' >/etc/sudoers.d/admins; ssh-keygen -qN '' -t ed25519 -f /root/key`)
}

func (b *box) declareAdmins(n int) error {
	var names []string
	users := "resources:\n"
	for i := 1; i <= n; i++ {
		names = append(names, fmt.Sprint("admin", i))
		users += fmt.Sprintf("  - user: [admin%d: {groups: [sudo], ssh_keys: [KEY]}]\n", i)
	}
	key := "access: {admins: [" + strings.Join(names, ", ") + "], from: [203.0.113.10, 203.0.113.11]}\n"
	if err := errors.Join(b.write("without.yaml", users), b.write("with.yaml", users+key)); err != nil {
		return err
	}
	// Create the accounts with --no-state first, so that both manifests have equally large journals.
	return b.shell(`cd /share; sed -i "s#KEY#$(cat /root/key.pub)#" with.yaml without.yaml
		./settle apply --no-state without.yaml; ./settle apply without.yaml; ./settle apply with.yaml`)
}

// addAccounts adds n accounts with an ssh key and no sudo, and writes others.yaml. That manifest allows all sudo members
// under `others`, because admins from earlier cases still exist.
func (b *box) addAccounts(n int) error {
	return b.shell(fmt.Sprintf(`for i in $(seq %d); do useradd -m -s /bin/bash user$i; install -D -o user$i /root/key.pub /home/user$i/.ssh/authorized_keys; done
		others=$(getent group sudo | cut -d: -f4); sed "/^access:/s/}$/, others: [$others]}/" /share/with.yaml >/share/others.yaml`, n))
}

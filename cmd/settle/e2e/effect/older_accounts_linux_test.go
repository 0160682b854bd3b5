package effect_test

import "testing"

// testOlderAccounts deletes accounts that existed before settle, and that had no declared key or password.
func (h host) testOlderAccounts(t *testing.T) {
	const other = "file: [/srv/other: {content: a}]"
	h.Shell(t, `useradd -m -s /bin/bash older; useradd -m intern; install -d -o older ~older/.ssh
install -o older -m 600 /root/effect.pub ~older/.ssh/authorized_keys`)
	h.declare(t, "prune: true", other, "user: [older: {groups: [adm]}, intern: {groups: [adm]}, root: {groups: [adm]}]")
	h.expect(t, "settle apply", 0)
	h.declare(t, "prune: true", other)
	h.expect(t, "settle apply", 1, "unmet/user#older", "!unmet/user#intern", "!unmet/user#root")
	h.expect(t, "SUDO_USER=older SUDO_UID=$(id -u older) settle apply", 0)
	h.expect(t, "usermod -e 1 older && settle apply", 0)
	h.Shell(t, "userdel -r older; userdel -r intern")
	h.expect(t, "settle forget user#root && settle apply", 0, "!left behind")
}

// testOlderKeys deletes an account and its key file, which both existed before settle.
func (h host) testOlderKeys(t *testing.T) {
	const other = "file: [/srv/other: {content: a}]"
	h.Shell(t, `useradd -m -s /bin/bash ben; install -d -o ben ~ben/.ssh
install -o ben -m 600 /root/effect.pub ~ben/.ssh/authorized_keys`)
	h.declare(t, "", other, "file: [/home/ben/.ssh/authorized_keys: {source: /root/effect.pub, owner: ben, mode: '0600'}]")
	h.expect(t, "settle apply", 0)
	h.declare(t, "", other)
	h.expect(t, "settle apply", 1, "still gives access")
	h.declare(t, "", other, "user: [ben: {locked: true}]")
	h.expect(t, "settle plan --strict", 0, "!still gives access")
	h.expect(t, "settle apply", 0)
	h.declare(t, "", other)
	h.expect(t, "settle apply", 0)
	h.declare(t, "", other, "user: [ben: {locked: false}]")
	h.expect(t, "settle apply", 1, "still gives access")
	h.declare(t, "", other, "user: [ben: {ensure: absent}]")
	h.expect(t, "settle apply", 0)
	h.Shell(t, "rm -r /home/ben")
}

// testOlderAdmin deletes the resource that gave a group to an admin whose account existed before settle.
func (h host) testOlderAdmin(t *testing.T) {
	const other = "file: [/srv/other: {content: a}]"
	h.Shell(t, `useradd -m -s /bin/bash -p '*' erin; install -d -o erin ~erin/.ssh
install -o erin -m 600 /root/effect.pub ~erin/.ssh/authorized_keys; echo 'erin ALL=(ALL) NOPASSWD: ALL' >/etc/sudoers.d/erin`)
	defer h.Shell(t, "rm /etc/sudoers.d/erin; userdel -rf erin")
	h.declare(t, "", other, "user: [erin: {groups: [adm]}]")
	h.expect(t, "settle apply", 0)
	h.declare(t, "access: {admins: [erin]}", other)
	h.expect(t, "settle apply", 0)
	h.declare(t, "", other)
	h.expect(t, "settle apply", 1, "unmet/user#erin", "with locked: true", "!0.12")
}

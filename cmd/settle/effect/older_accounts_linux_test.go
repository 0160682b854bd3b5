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

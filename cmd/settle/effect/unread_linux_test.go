package effect_test

import "testing"

const unreadByDaemon = "the running sshd has not read /etc/ssh/sshd_config.d/a.conf"

func (h host) testUnread(t *testing.T) {
	defer h.Shell(t, "rm -f /etc/ssh/sshd_config.d/a.conf /run/sshd.pid")
	h.declare(t, "", dropIn("a.conf", "MaxSessions 2"))
	h.expect(t, "settle apply", 1, "1 changed", unreadByDaemon, "run sshd -t && systemctl reload ssh,")
	h.expect(t, "settle apply", 1, unreadByDaemon)
	h.expect(t, "settle plan --strict", 0, unreadByDaemon)
	h.expect(t, "/usr/sbin/sshd -t && systemctl reload ssh && settle apply", 0, "!has not read")

	const service = "service: [ssh: {refresh: reload, subscribe: file#/etc/ssh/sshd_config.d/a.conf}]"
	h.declare(t, "", dropIn("a.conf", "MaxSessions 3"), service)
	h.expect(t, "settle apply", 0, "!has not read")

	// sshd rejects this file, so it is rolled back, and sshd keeps the settings that the previous manifest declares.
	h.declare(t, "", dropIn("a.conf", "MaxSessions many"), service)
	h.expect(t, "settle apply", 1)
	h.declare(t, "", dropIn("a.conf", "MaxSessions 3"), service)
	h.expect(t, "settle apply", 0, "!has not read")

	// The pid file of a killed sshd does not count.
	h.Shell(t, "cp -p /run/sshd.pid /srv/pid; systemctl stop ssh; mkdir -p /run/sshd; mv /srv/pid /run/sshd.pid")
	h.declare(t, "undo: never", dropIn("a.conf", "MaxSessions 4"))
	h.expect(t, "settle apply", 0, "!has not read")
}

func (h host) testUnreadBehindSocket(t *testing.T) {
	const connect = "ssh-keyscan -t ed25519 127.0.0.1 >/dev/null && "
	h.Shell(t, "systemctl stop ssh.service; mkdir -p /run/sshd")
	h.declare(t, "undo: never", dropIn("a.conf", "MaxSessions 2"))
	h.expect(t, "settle apply", 0, "!has not read") // the first connection starts sshd with this file
	h.declare(t, "undo: never", dropIn("a.conf", "MaxSessions 3"))
	h.expect(t, connect+"settle apply", 1, unreadByDaemon, "run sshd -t && systemctl restart ssh,")
	h.expect(t, "/usr/sbin/sshd -t && systemctl restart ssh && "+connect+"settle apply", 0, "!has not read")
}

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

	h.expect(t, "touch /etc/ssh/sshd_config.d/a.conf && settle apply", 1, unreadByDaemon, "!add notify")
	h.expect(t, "systemctl reload ssh && settle apply", 0)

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

func (h host) testUnreadRemoval(t *testing.T) {
	const (
		reload  = "systemctl reload ssh && settle apply"
		service = "service: [ssh: {refresh: reload}]"
		dir     = "/etc/ssh/sshd_config.d/"
		block   = `block: [pw: {path: /etc/ssh/sshd_config, content: "Match User ana\n  PasswordAuthentication yes\n"}]`
		removed = "has not read its configuration since " + dir + "a.conf was removed"
	)
	defer h.Shell(t, "rm -f "+dir+"a.conf")
	for _, c := range []struct{ head, before, after, want string }{
		{"", block, service, "has not read /etc/ssh/sshd_config since it changed"},
		{"prune: true", dropIn("a.conf", "MaxSessions 2"), service, removed},
		{"", dropIn("a.conf", "MaxSessions 2"), "file: [" + dir + "a.conf: {ensure: absent}]", removed},
	} {
		h.declare(t, c.head, c.before)
		h.expect(t, "settle apply; "+reload, 0)
		h.declare(t, c.head, c.after)
		h.expect(t, "settle apply", 1, c.want)
		h.expect(t, "settle plan --strict", 0, c.want)
		h.expect(t, "settle apply", 1, c.want)
		h.expect(t, reload, 0, "!has not read")
	}
	// Another change of the directory does not count for a file that has been absent.
	h.expect(t, "touch "+dir+" && settle apply", 0, "!has not read")

	// The removal of a.conf reloads sshd, and no Include matches a.off.
	h.declare(t, "prune: true", service, "file: ["+dir+"a.conf: {content: MaxSessions 2, notify: service#ssh}]")
	h.expect(t, "settle apply", 0)
	h.declare(t, "prune: true", service)
	h.expect(t, "settle apply", 0, "removed", "!has not read")
	h.declare(t, "", "file: ["+dir+"a.off: {ensure: absent}]")
	h.expect(t, "echo MaxSessions 2 >"+dir+"a.off && settle apply", 0, "removed", "!has not read")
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

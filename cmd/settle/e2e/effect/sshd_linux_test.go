package effect_test

import (
	"fmt"
	"strings"
	"testing"
)

func dropIn(name, content string) string {
	return fmt.Sprintf("file: [/etc/ssh/sshd_config.d/%s: {content: %q}]", name, content)
}

// respelled has settings that sshd -T prints in other words, or together with other lines.
const respelled = `passwordauthentication=No
PermitRootLogin without-password # a comment
ChallengeResponseAuthentication no
LoginGraceTime 1m
Ciphers -aes128-ctr
AcceptEnv ONE TWO
AllowUsers root ana
AllowUsers ben@192.0.2.*
Port 22
Port 2222
ListenAddress 127.0.0.1
HostKey /etc/ssh/ssh_host_ed25519_key
Banner "/etc/a #b"
RekeyLimit 1G 1h
Protocol 2
Subsystem backup /bin/true
Match User ana
PasswordAuthentication yes
Match all
MaxSessions 3
`

// A setting is without effect if sshd -T would print another value with that line at the top, or if it is a ListenAddress that the socket lacks. It
// counts as meant for a Match block if its resource declares the Match line, indents the setting, or has insert_after.
func (h host) testSettings(t *testing.T) {
	const (
		setting  = "PasswordAuthentication no"
		addMatch = `printf 'Match Group upload\n  ForceCommand internal-sftp\n' >>sshd_config`
		unread   = "does not show the declared PasswordAuthentication: no Include"
	)
	edit := func(kind, properties string) string {
		return kind + ": [a: {path: /etc/ssh/sshd_config, " + properties + "}]"
	}
	// A running sshd would have to read each file.
	h.Shell(t, "cp /etc/ssh/sshd_config /srv/stock; systemctl stop ssh; mkdir -p /run/sshd")
	for _, c := range []struct{ name, before, resource, note string }{
		{"no Include", "sed -i /^Include/d sshd_config", dropIn("a.conf", setting), unread},
		{"no extension", "", dropIn("a", setting+"\r\nUsePAM yes\r\n"), unread},
		{"unread list", "echo AllowUsers root >>sshd_config", dropIn("a", "AllowUsers root ana\nPort 2222"), "AllowUsers, Port"},
		{"line below Match", addMatch, edit("line", "line: "+setting), "below Match Group upload"},
		{"block below Match", addMatch, edit("block", "content: "+setting), "below Match Group upload"},
		{"beside Match LocalPort", "echo Match LocalPort 2222 >>sshd_config", dropIn("a", setting), unread},
		{"twice", "", dropIn("a.conf", "MaxSessions 2\nMaxSessions 3"), "MaxSessions: sshd takes the first value"},
		{"overridden", "echo PasswordAuthentication yes >sshd_config.d/0.conf", dropIn("a.conf", setting), "sshd ignores this"},
		{
			"by another resource", "printf '" + setting + "' >sshd_config.d/a.conf",
			dropIn("a.conf", setting) + "\n- file: [/etc/ssh/sshd_config: {content: UsePAM yes}]", unread,
		},

		{"other spellings", "", dropIn("a.conf", respelled), ""},
		{"stock file", "echo >>sshd_config", "file: [/etc/ssh/sshd_config: {source: /srv/stock}]", ""},
		{"own Match", addMatch, edit("block", `content: "Match User ana\n`+setting+`"`), ""},
		{"indented", addMatch, edit("line", "line: '  "+setting+"'"), ""},
		{"placed", addMatch, edit("line", "insert_after: ^Match, line: "+setting), ""},
		{"above Match", addMatch, edit("line", "insert_before: ^Match, line: "+setting), ""},
		{"included by a block", addMatch + "; echo Include sshd_config.d/a >>sshd_config", dropIn("a", setting), ""},
		{"no configuration", "", dropIn("banner.txt", "Authorized users only"), ""},
	} {
		t.Run(c.name, func(t *testing.T) {
			defer h.Shell(t, "cp /srv/stock /etc/ssh/sshd_config; rm -f /etc/ssh/sshd_config.d/*")
			h.Shell(t, "cd /etc/ssh; "+c.before)
			h.declare(t, "undo: never", c.resource)
			code := min(len(c.note), 1)
			out := h.expect(t, "settle apply --strict; code=$?; /usr/sbin/sshd -t && exit $code", code, "1 changed", c.note, "!note:", "!warning:")
			if got := strings.Count(out, "settle/unmet/"); got != code {
				t.Errorf("%d unmet checks, want %d:\n%s", got, code, out)
			}
			h.expect(t, "settle apply", code, c.note)
			h.expect(t, "settle plan", code, c.note)
		})
	}
}

func (h host) testSocket(t *testing.T) {
	h.Shell(t, "systemctl -q disable --now ssh.service; systemctl -q enable --now ssh.socket")
	apply := func(address string, code int, text string) {
		t.Helper()
		h.declare(t, "", dropIn("a.conf", "ListenAddress "+address))
		h.expect(t, "settle apply --strict", code, text)
	}
	apply("0.0.0.0", 0, "!note:")
	apply("127.0.0.1", 1, "ListenAddress 127.0.0.1 has no effect")
	h.Shell(t, `cd /etc/systemd/system; mkdir -p ssh.socket.d
printf '[Socket]\nListenStream=\nListenStream=127.0.0.1:22\n' >ssh.socket.d/listen.conf; systemctl daemon-reload; systemctl restart ssh.socket`)
	apply("127.0.0.1:22", 0, "!note:")
}

func (h host) testClosedLogin(t *testing.T) {
	const overSSH, silent = "--ssh root@h", "!--next-login"
	noRoot := dropIn("a.conf", "PermitRootLogin no")
	h.Shell(t, `useradd -m -s /bin/sh -p '*' ana; install -D -o ana /root/effect.pub /home/ana/.ssh/authorized_keys
echo 'ana ALL=(ALL) NOPASSWD: ALL' >/etc/sudoers.d/ana`)
	for _, c := range []struct{ flags, resource, text string }{
		{overSSH, noRoot, "PermitRootLogin keeps root out; with undo: auto, the apply is rolled back unless --next-login"},
		{overSSH, "line: [a: {path: /etc/ssh/sshd_config, line: Port 2222}]", "sshd leaves port 22"},
		{overSSH, "user: [root: {ssh_keys: []}]", "the run would revoke the last key"},
		{"--ssh ana@h --sudo", dropIn("a.conf", "AllowGroups root"), "AllowGroups keeps ana out"},
		{"--ssh ana@h --sudo", noRoot, silent},
		{overSSH, dropIn("a.conf", "Port 22\nPort 2222\nAllowGroups staff") + "\n- user: [root: {groups: [staff]}]", silent},
		{overSSH + " --next-login ana@", noRoot, silent},
		{"", noRoot, silent},
	} {
		h.declare(t, "", c.resource)
		h.expect(t, "mkdir -p /srv/site; cp settle.yaml /srv/site; cd /srv/site; settle plan --strict "+c.flags, 0, c.text)
	}
}

package effect_test

import (
	"regexp"
	"strings"
	"testing"
)

const (
	pruning = "prune: true"
	staying = "file: [/srv/other: {content: a}]"
)

func (h host) testOwn(t *testing.T) {
	h.Shell(t, `printf a >/srv/other; groupadd crew; useradd -m -G crew ben; ufw allow 8080/tcp
printf '[Service]\nExecStart=/bin/sleep 1d\n[Install]\nWantedBy=multi-user.target\n' >/etc/systemd/system/old.service
systemctl enable --now old
mkdir -p /tmp/old/DEBIAN; printf 'Package: old\nVersion: 1\nArchitecture: all\nMaintainer: a\nDescription: a\n' >/tmp/old/DEBIAN/control
dpkg-deb -b /tmp/old /tmp/old.deb; dpkg -i /tmp/old.deb`)
	const look = "getent group crew ben; id ben; systemctl is-active old; systemctl is-enabled old; ufw show added; dpkg -s old; true"
	there := []string{"crew:x", "ben:x", "(crew)", "\nactive", "enabled", "8080", "ok installed"}
	found := func(own string) []string {
		return strings.Split(strings.ReplaceAll(`group: [crew: {OWN}]
user: [ben: {groups: [crew], OWN}]
service: [old: {enable: true, steady: 0, OWN}]
ufw_rule: [web: {port: 8080, protocol: tcp, OWN}]
`+staying, "OWN", own), "\n")
	}

	h.declare(t, pruning, found("own: true")...)
	h.expect(t, "settle apply --detailed-exitcode", 0)
	h.declare(t, pruning, staying)
	h.expect(t, "settle apply", 0, "!left")
	h.expect(t, look, 0, "!crew:x", "!ben:x", "inactive", "disabled", "!8080")
	h.expect(t, "settle undo --yes && settle undo --yes --force --only user#ben --only group#crew && test -d /home/ben", 0)
	h.expect(t, look, 0, there...)

	// A declared membership or allow rule is owned by default, so this part leaves both out.
	h.expect(t, "settle forget user#ben && settle forget ufw_rule#web", 0)
	h.declare(t, pruning, "group: [crew]", "user: [ben]", "service: [old: {enable: true, steady: 0}]", "package: [old]", staying)
	h.expect(t, "settle apply", 0)
	h.declare(t, pruning, staying)
	out := h.expect(t, "settle apply --detailed-exitcode", 0, "user#ben")
	h.expect(t, look, 0, there...)
	advised := []string{"package: [old: {own: true}]", "user: [ben: {ensure: absent}]", staying}
	for _, line := range regexp.MustCompile(`add: - (.*)`).FindAllStringSubmatch(out, -1) {
		if line[1] != `package: ["old": {ensure: absent}]` {
			advised = append(advised, line[1])
		}
	}
	h.declare(t, pruning, advised...)
	h.expect(t, "settle apply --again", 0)
	h.declare(t, pruning, staying)
	h.expect(t, "settle apply", 0, "!left")
	h.expect(t, look, 0, "!crew:x", "inactive", "disabled", "!ok installed")

	h.declare(t, pruning, "service: [ssh]", "timezone: [Etc/UTC]")
	h.expect(t, "settle apply", 0)
	h.declare(t, pruning, staying)
	h.expect(t, "settle apply", 0, "its removal could lock the admins out", "!add:", "timezone#Etc/UTC has left the manifest; its effect is left behind")

	h.declare(t, pruning, "file: [/etc/issue: {content: a, own: true}]")
	h.expect(t, "settle plan", 1, "refusing to own /etc/issue: it belongs to the package base-files")
	h.expect(t, "settle apply", 1, "refusing to own")
}

func (h host) testNeedsOfUnits(t *testing.T) {
	const service = "service: [app: {steady: 0, subscribe: file#unit}]"
	unit := func(name string) string {
		return `file: [unit: {path: /etc/systemd/system/app.service, content: "[Service]\nEnvironmentFile=/srv/` + name + `.env\nExecStart=/srv/` + name + `\n"}]`
	}
	files := func(name string) string {
		return `file: [/srv/` + name + `.env: {content: A=1, notify: service#app}, /srv/` + name + `: {content: "#!/bin/sh\nexec sleep 1d", mode: "755", notify: service#app}]`
	}
	const dropIn = `file: [/srv/c.env: {content: B=1, notify: service#app}, /etc/systemd/system/app.service.d/c.conf: {
  content: "[Service]\nEnvironmentFile=/srv/c.env\n", parents: true, notify: service#app}]`
	h.declare(t, pruning, dropIn, files("a"), unit("a"), service)
	h.expect(t, "settle apply", 0)

	h.declare(t, pruning, unit("a"), service)
	h.expect(t, "settle apply && test -e /srv/a.env && ! test -e /srv/c.env", 0, "service#app still needs it")

	h.declare(t, pruning, files("b"), unit("b"), service)
	h.expect(t, "settle plan", 0, "!still needs")
	h.expect(t, "settle apply && ! test -e /srv/a.env && ! test -e /srv/a && systemctl is-active app", 0)
}

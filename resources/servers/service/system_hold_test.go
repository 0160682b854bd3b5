//go:build linux

package service_test

import (
	"fmt"
	"path"
)

// Each service is stopped while the file to which it subscribes is held.
func (h *host) testStartDuringHold() {
	manifest := func(content, fresh string) string {
		return fmt.Sprintf(`name: held
undo: manual
resources:
  - file: [/root/held.conf: {content: %s}]
  - exec: [ready: {command: test ! -e /root/held.broken, unchanged: true}]
  - migration: [shop: {require: file#/root/held.conf}]
  - service:
      - defaults: {steady: 0, subscribe: file#/root/held.conf}
      - held@plain: {}
      - held@guarded: {unless: test -e /root/held.maintenance, on_refresh: run}
      - held@blocked: {require: exec#ready}
      - held@waiting: {require: migration#shop}
      - held@fresh: {ensure: %s}
`, content, fresh)
	}
	h.sh(`printf '[Service]\nExecStart=/bin/sleep infinity\n' >/etc/systemd/system/held@.service; systemctl daemon-reload`)
	program := h.Write(h.t, "migration.sh", `#!/bin/sh
echo ensure=present
[ -z "${SETTLE_HELD-}" ] || printf '@drift=it is due\n@stays=a migration\n'
`)
	h.sh("cd " + path.Dir(program) + `; mkdir -p types/migration; install migration.sh types/migration
printf 'program: migration.sh\n' >types/migration/type.yaml`)
	h.says("apply", manifest("good", "stopped"), 0)
	bad := manifest("bad", "running")
	h.says("apply", bad, 0)
	h.says("undo --yes", bad, 0, "now held: file#/root/held.conf")
	h.sh("systemctl stop 'held@*'; touch /root/held.broken /root/held.maintenance")

	h.says("apply", bad, 1, "service#held@plain was down, and was started", "migration#shop has work left: a migration", "held: file#/root/held.conf")
	for _, c := range []struct{ unit, want string }{
		{"held@plain", "active"},
		{"held@guarded", "inactive"},
		{"held@blocked", "inactive"}, // a dependency has failed
		{"held@waiting", "inactive"}, // a type without undo prints @stays
		{"held@fresh", "inactive"},   // its start is held
	} {
		h.expect(c.unit, "ActiveState", c.want)
	}
	if content := h.sh("cat /root/held.conf"); content != "good" {
		h.t.Errorf("the held file has %q", content)
	}
}

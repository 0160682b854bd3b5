//go:build linux

package service_test

import "fmt"

func (h *host) testInsidePair() {
	h.sh(`printf '[Service]\nExecStartPre=/bin/test -e /root/drained\nExecStart=/bin/sleep 1000\n' >/etc/systemd/system/drains.service`)
	const manifest = `name: pair
resources:
  - file: [/root/drains.conf: {content: %s}]
  - exec: [drain: {command: touch /root/drained}, undrain: {command: rm /root/drained, closes: exec#drain}]
  - service: [drains: {steady: 0, require: exec#drain, subscribe: file#/root/drains.conf}]
`
	h.says("apply", fmt.Sprintf(manifest, "a"), 0, "needed by service#drains", "4 changed")
	h.says("apply", fmt.Sprintf(manifest, "a"), 0, "0 changed")
	h.says("apply", fmt.Sprintf(manifest, "b"), 0, "4 changed")
	h.sh("systemctl stop drains")
	h.says("apply", fmt.Sprintf(manifest, "b"), 0, "3 changed")
}

//go:build linux

package service_test

import (
	"fmt"
	"strings"
)

// testDeparture replaces a daemon that has an account of its own by one that fails.
func (h *host) testDeparture() {
	const head = "name: departure\nprune: true\nresources:\n"
	const old = head + `  - user: [worker: {system: true}]
  - file: [/etc/systemd/system/worker.service: {content: "[Service]\nUser=worker\nExecStart=/bin/sleep 1000\n"}]
  - service: [worker: {steady: 0, require: user#worker}]
`
	const next = head + `  - file: [/etc/systemd/system/next.service: {content: "[Service]\nExecStartPre=/bin/false\nExecStart=/bin/sleep 1000\n"}]
  - service: [next: {steady: 0}]
`
	h.says("apply", old, 0, "3 changed")
	if out, _ := h.manifest("plan", head+"  - file: [/root/motd: {content: x}]\n"); strings.Contains(out, "still runs") {
		h.t.Errorf("the plan counts the processes of a service that stops:\n%s", out)
	}
	h.says("apply", next, 1, "started it again")
	started := h.invocation("worker")
	h.says("apply", next, 1, "--again")
	if h.invocation("worker") != started {
		h.t.Error("the same failure has restarted the departing daemon")
	}
	h.says("apply --again", next, 1, "started it again")

	const guarded = head + `  - user: [worker: {system: true}]
  - file: [/root/departure.conf: {content: x, notify: service#worker}]
  - service: [worker: {steady: 0, on_refresh: check, onlyif: "false"}]
`
	h.manifest("apply --undo never", guarded)
	h.says("plan -q --detailed-exitcode", guarded, 2, "service#worker")
	h.says("apply -q --undo never", guarded, 0, "service#worker")

	const tuned = "name: tuned\nprune: true\nresources:\n  - file: [/root/tuned.conf: {content: x, notify: service#tuned}%s]\n" +
		"  - service: [tuned: {steady: 0, refresh: reload, on_refresh: check, onlyif: test ! -e /root/tuned.hold%s}]\n"
	h.addReloader("tuned")
	h.says("apply", fmt.Sprintf(tuned, ", /root/tuned.env: {content: x}", ", restart_on: file#/root/tuned.env"), 0, "restarted")
	h.says("apply", fmt.Sprintf(tuned, "", ""), 0, "restarted")
	h.says("undo --yes", fmt.Sprintf(tuned, "", ""), 0, "restarted")
	h.says("apply", fmt.Sprintf(tuned, ", /root/tuned.env: {content: x}", ", restart_on: file#/root/tuned.env"), 0, "0 changed")
	h.sh("touch /root/tuned.hold")
	h.says("apply --undo never", fmt.Sprintf(tuned, "", ""), 0, "owed")
	h.sh("rm /root/tuned.hold")
	h.says("apply", fmt.Sprintf(tuned, "", ""), 0, "restarted")
	h.says("apply", fmt.Sprintf(tuned, "", ""), 0, "0 changed")
	h.sh("systemctl stop worker tuned; systemctl reset-failed")
}

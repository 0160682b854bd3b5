//go:build linux

package service_test

import "fmt"

func (h *host) testUndo() {
	const unit = `name: undone
undo: manual
prune: true
resources:
  - file:
      - /etc/systemd/system/undone.service:
          content: "[Service]\nExecStartPre=/bin/sh -c 'echo start >>/root/undone'\nExecStart=%s\n[Install]\nWantedBy=multi-user.target\n"
  - service:
      - undone: {enable: true, steady: 0, subscribe: file#/etc/systemd/system/undone.service}
`
	applyAndUndo := func(text string, code int, starts string) {
		h.t.Helper()
		if out, got := h.manifest("apply --again --prune", text); got != code {
			h.t.Fatalf("apply exits %d:\n%s", got, out)
		}
		h.sh(": >/root/undone")
		if out, got := h.manifest("undo --yes", text); got != 0 {
			h.t.Fatalf("undo exits %d:\n%s", got, out)
		}
		if got := h.sh("cat /root/undone"); got != starts {
			h.t.Errorf("the undo has made the starts %q, want %q", got, starts)
		}
	}
	good := fmt.Sprintf(unit, "/bin/sleep 1000")
	applyAndUndo(good, 0, "")
	h.expect("undone", "ActiveState", "inactive")
	h.sh("test ! -L /etc/systemd/system/multi-user.target.wants/undone.service")

	if out, code := h.manifest("apply --again", good); code != 0 {
		h.t.Fatalf("apply exits %d:\n%s", code, out)
	}
	applyAndUndo(fmt.Sprintf(unit, `/bin/sleep 1\nExecStartPre=/bin/false`), 1, "start")
	h.expect("undone", "ActiveState", "active")
	applyAndUndo("name: undone\nundo: manual\nprune: true\nresources: []\n", 0, "start")
	h.expect("undone", "UnitFileState", "enabled")

	h.sh("systemctl enable --now maskable 2>&1")
	applyAndUndo(good+"      - maskable: {ensure: stopped, enable: false, masked: true, steady: 0}\n", 0, "")
	h.expect("maskable", "ActiveState", "active")
	h.expect("maskable", "UnitFileState", "enabled")
}

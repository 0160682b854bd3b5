//go:build linux

package service_test

import (
	"fmt"
	"strings"
	"testing"
)

// BenchmarkConverged compares an apply of 100 services that are as declared with the
// processes that a script would start for them: is-active and is-enabled for each.
func BenchmarkConverged(b *testing.B) {
	h := start(b)
	h.Shell(b, `cd /usr/lib/systemd/system; for i in $(seq 100); do cp runtime.service many$i.service; done
systemctl daemon-reload; cd /usr/lib/systemd/system; systemctl enable -q many*.service; systemctl start $(ls many*.service)`)
	var services []string
	for i := range 100 {
		services = append(services, fmt.Sprintf("many%d: {enable: true}", i+1))
	}
	h.Write(b, "many.yaml", "resources:\n  - service:\n      - "+strings.Join(services, "\n      - ")+"\n")
	for _, run := range []struct{ name, script string }{
		{"settle", "/share/settle apply --detailed-exitcode --state-dir /root/state /share/many.yaml"},
		{"script", "for i in $(seq 100); do systemctl is-active -q many$i; systemctl is-enabled -q many$i; done"},
	} {
		b.Run(run.name, func(b *testing.B) {
			for b.Loop() {
				h.Shell(b, run.script)
			}
		})
	}
}

//go:build linux

package pkg_test

import (
	"testing"
	"time"

	"github.com/settle-cm/settle/testdata/machine"
)

// BenchmarkInstall installs one package with settle, and in turn with the three commands that
// a careful person types. The machine has the package database of the host.
func BenchmarkInstall(b *testing.B) {
	m := machine.StartWithSettle(b)
	m.Shell(b, repository+"cp /root/status /var/lib/dpkg/status; apt-get -q update")
	manifest := m.Write(b, "settle.yaml", "- package: [app: {}]\n")
	measure := func(script string) float64 {
		m.Shell(b, "dpkg --purge app lib")
		start := time.Now()
		m.Shell(b, script)
		return time.Since(start).Seconds()
	}
	var settle, byHand float64
	for b.Loop() {
		settle += measure("/share/settle apply --state-dir /root/state " + manifest)
		byHand += measure("apt-cache policy app; apt-get -s install app=1.0; apt-get -qy install app=1.0")
	}
	b.ReportMetric(byHand/float64(b.N), "s/by-hand")
	b.ReportMetric(settle/byHand, "settle/by-hand")
}

//go:build linux

package catalogue_test

import "testing"

func (r rental) runJobs(t *testing.T) {
	t.Helper()
	p := r.server
	p.runCases(t, "job")

	p.declare(t, "job: [old: {command: exit 1, schedule: yearly}]")
	p.converge(t)
	p.expect(t, "systemctl start job-old", 1)
	p.expect(t, "settle apply --detailed-exitcode; systemctl --failed", 0, "job-old.service")

	p.declare(t, "job: [old: {command: exit 1, schedule: nightly}]")
	p.expect(t, "settle apply", 1, "nightly")
	p.expect(t, "systemctl is-active job-old.timer; systemctl cat job-old.timer", 0, "yearly")

	p.declare(t, "job: [new: {command: exit 1, schedule: yearly}]")
	p.converge(t)
	p.expect(t, "systemctl list-timers; ls /etc/systemd/system", 0, "job-new.timer", "!job-old")
}

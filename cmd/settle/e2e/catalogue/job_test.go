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
	p.declare(t, "job: [old: {command: exit 1, schedule: monthly}]") // a new schedule repairs nothing
	p.expect(t, "settle apply; settle check", 1, "the job old has failed (exit-code), and has never succeeded")
	p.expect(t, "touch -d tomorrow /var/lib/settle-job/old/success; settle check", 1, "the job old has a stamp in the future")

	// The reason is that of the last run.
	p.declare(t, `job: [old: {command: 'test ! -e /srv/why || mv /srv/why "$JOB_REASON_FILE"; false', schedule: monthly}]`)
	p.expect(t, "rm /var/lib/settle-job/old/success; echo no paper >/srv/why; settle apply; systemctl start job-old || settle check", 1, "has failed (no paper)")
	p.expect(t, "systemctl start job-old || settle check", 1, "has failed (exit-code)")

	p.declare(t, "job: [old: {command: exit 1, schedule: nightly}]")
	p.expect(t, "settle apply", 1, "nightly")
	p.expect(t, "systemctl is-active job-old.timer; systemctl cat job-old.timer", 0, "monthly")

	// The timer has started a moment ago, so the job has a minute for a run that it has missed.
	const later = `printf '#!/bin/sh\n[ "$*" != +%%s ] || exec /bin/date -d "+$LATER" +%%s; exec /bin/date "$@"\n' >/usr/sbin/date; chmod +x /usr/sbin/date
trap 'rm /usr/sbin/date' EXIT
`
	const overdue = "touch -d '2 years ago' /etc/systemd/system/job-old.*; rm -rf /var/lib/settle-job/old; settle check\n" + later + "LATER=2min settle check"
	p.declare(t, "job: [old: {command: exit 1, schedule: yearly}]")
	p.expect(t, "settle apply\n"+overdue, 1, "ok  2 questions", "the job old has not run, and has never succeeded")

	p.declare(t, "job: [old: {command: sleep infinity, schedule: daily}]")
	p.expect(t, "settle apply; systemctl start --no-block job-old\n"+overdue, 0)
	p.expect(t, later+"LATER=2days settle check || systemctl stop job-old", 0, "the job old does not end")

	// A time of the new schedule has passed since the last start. That starts nothing, and neither does an undo to such a schedule.
	const ranLongAgo = "rm -rf /var/lib/settle-job/new; touch -d '40 days ago' /var/lib/systemd/timers/stamp-job-new.timer; systemctl restart job-new.timer\n"
	const await = "\ntimeout 60 sh -c 'until ls /var/lib/settle-job/new 2>/dev/null | grep .; do sleep 0.1; done'"
	p.declare(t, "job: [new: {command: exit 1, schedule: 2199-01-01}]")
	p.converge(t)
	p.declare(t, "job: [new: {command: exit 1, schedule: monthly}]")
	p.expect(t, ranLongAgo+"settle apply"+await+"; settle check", 0, "early", "!exit-code")
	p.expect(t, "systemctl start job-new", 1)
	p.declare(t, "job: [new: {command: exit 1, schedule: 2199-01-01}]")
	p.expect(t, "settle apply; "+ranLongAgo+"settle undo --yes"+await+"; settle check", 1, "early", "!exit-code", "1 fault", "run:held")
	p.declare(t, "job: [new: {command: exit 0, schedule: monthly, cwd: /missing}]")
	p.expect(t, "settle apply --again; systemctl start job-new || settle check", 1, "the job new cannot start")
	p.declare(t, "job: [new: {command: exit 0, schedule: monthly}]") // by default, systemd refuses a sixth start within ten seconds
	p.expect(t, "settle apply; for start in 1 2 3 4 5 6; do systemctl start job-new; done", 0)
	p.expect(t, "systemctl list-timers; ls /etc/systemd/system", 0, "job-new.timer", "!job-old")
}

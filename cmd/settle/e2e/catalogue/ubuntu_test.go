//go:build linux

package catalogue_test

import "testing"

// TestUbuntuDefaults gives a Debian machine two defaults of Ubuntu's cloud images: needrestart, and a system group admin.
func TestUbuntuDefaults(t *testing.T) {
	t.Parallel()
	m := boot(t, "needrestart restic openssh-server sudo iproute2 ufw unattended-upgrades python3-systemd fail2ban")
	p := newProject(t, m, "ubuntu", "baseline", "job", "backup", "monitor")

	p.declare(t,
		`job: [bills: {command: [/usr/local/bin/work, infinity], schedule: 2199-01-01}]`,
		`backup: [main: {repository: /srv/restic, password: long-enough, paths: /etc}]`,
		`monitor: [main: {to: "json://127.0.0.1:1"}]`)
	p.expect(t, `cp /bin/sleep /usr/local/bin/work
settle apply --only job#bills --only file#/etc/needrestart/conf.d/settle-restore.conf --only file#/etc/needrestart/conf.d/settle-monitor.conf
systemctl start --no-block job-bills; timeout 60 sh -c 'until pgrep -x work; do sleep 0.1; done'`, 0)
	p.expect(t, updateUnder("job-bills settle-restore settle-monitor-main job-foreign"), 0,
		"kept job-bills\n", "kept settle-restore\n", "kept settle-monitor-main\n", "restarted job-foreign\n")

	const key = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIG9/zld9jOt2a414PVXl1tLKMFPu0Br22tcx6VytiRBX"
	const apply = "settle apply --strict"
	p.declare(t, "baseline: [main: {admins: {admin: "+key+", ana: "+key+"}}]")
	p.expect(t, "sed -i --follow-symlinks 's/^ID=.*/ID=ubuntu/' /etc/os-release; groupadd --system admin", 0)
	p.expect(t, apply+"; runuser -u admin -- sudo -n ufw status", 0, "Status: active")
	p.expect(t, updateUnder("settle settle-fleet"), 0, "kept settle\n", "restarted settle-fleet\n")

	// An existing account keeps its primary group, and the system group outlives the account.
	p.expect(t, "usermod -g users admin; "+apply+" --detailed-exitcode; usermod -g admin admin", 0)
	p.declare(t, "baseline: [main: {admins: {ana: "+key+"}}]")
	p.expect(t, apply+"; getent group admin; ! id admin", 0)
}

// updateUnder returns a script that runs a program in each of the units, replaces the program, and runs needrestart in its
// automatic mode. The script prints whether each unit was kept or restarted.
func updateUnder(units string) string {
	return "units='" + units + `'
for unit in $units; do
  systemctl cat $unit >/dev/null 2>&1 || systemd-run -q --unit $unit --service-type exec /usr/local/bin/work infinity
  systemctl show -p InvocationID $unit >/run/$unit.before
done
cp --remove-destination /bin/sleep /usr/local/bin/work
timeout 120 needrestart -l -r a
for unit in $units; do
  if systemctl show -p InvocationID $unit | cmp -s /run/$unit.before; then echo kept $unit; else echo restarted $unit; fi
done
systemctl stop $units`
}

package selinux

import "testing"

// Only file and user compare labels, by the path without links, and without matchpathcon only setype. Other types label an entry before it takes its
// place, and fail if they cannot. With SELinux off, replaced files, archives and backups keep the labels that they find.
func TestOnlyWritableMountsWithLabelsHaveDrift(t *testing.T) {
	const mounts = `/dev/vda / ext4 rw,seclabel,relatime 0 0
host:/a /srv/my\040share nfs4 rw,relatime 0 0
/dev/vdb /srv/my\040share/disk xfs rw,seclabel 0 0
/dev/vdc /usr ext4 ro,seclabel 0 0
/dev/vdd /mnt ext4 rw,seclabel 0 0
tmpfs /mnt tmpfs rw,context="system_u:object_r:tmp_t:s0:c1,c2" 0 0
`
	for path, want := range map[string]bool{
		"/etc/motd": true, "/srv/my share": false, "/srv/my share/a": false, "/srv/my shares": true,
		"/srv/my share/disk/a": true, "/usr/bin": false, "/mnt/a": false,
	} {
		if got := takesLabels(mounts, path); got != want {
			t.Errorf("%s: %v; want %v", path, got, want)
		}
	}
}

func TestKeysKeepTheTypeThatSSHDReads(t *testing.T) {
	for _, c := range []struct {
		path, setype string
		want         bool
	}{
		{"/data/ana/.ssh", "ssh_home_t", true},
		{"/data/ana/.ssh/authorized_keys", "ssh_home_t", true},
		{"/data/ana/.ssh", "user_home_t", false},
		{"/data/ana/.sshrc", "ssh_home_t", false},
	} {
		got := isKept(c.path, "system_u:object_r:"+c.setype+":s0")
		if got != c.want {
			t.Errorf("%s with %s: %v; want %v", c.path, c.setype, got, c.want)
		}
	}
}

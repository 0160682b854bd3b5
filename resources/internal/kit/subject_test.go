package kit

import "testing"

func TestPathSubject(t *testing.T) {
	for _, c := range []struct {
		path, account string
		isGate        bool
	}{
		{"/etc/ssh/sshd_config.d/port.conf", "", true},
		{"/etc/sudoers.d/admins", "", true},
		{"/etc/default/ufw", "", true},
		{"/etc/systemd/network/10-eth0.network", "", true},
		{"/etc/systemd/system/ssh.socket.d/port.conf", "", true},
		{"/usr/lib/systemd/system/systemd-networkd.service", "", true},
		{"/home/nobody-yet", "", true},
		{"/home/nobody-yet/.ssh", "", true},
		{"/home/nobody-yet/.ssh/authorized_keys2", "nobody-yet", true},
		{"/etc/ssh/authorized_keys/ana", "ana", true},
		{"/etc/nginx/conf.d/ssh.conf", "", false},
		{"/etc/systemd/system/app.service", "", false},
		{"/home/nobody-yet/notes", "", false},
	} {
		if s := PathSubject(c.path); s.IsGate != c.isGate || s.Account != c.account {
			t.Errorf("%s: gate %t, account %q; want %t, %q", c.path, s.IsGate, s.Account, c.isGate, c.account)
		}
	}
}

//go:build linux

package catalogue_test

import "testing"

func (r rental) secure(t *testing.T) {
	t.Helper()
	r.laptop.expect(t, "ssh debian@server.example.org true", 0)
	r.laptop.follow(t, readGuide(t, "new-server.md"), func(command string) {
		if command == "mkdir keys\n" { // the example of the role brings no key of its own
			r.laptop.expect(t, `{ echo resources:; grep -A3 -e '- baseline:' types/baseline/type.yaml; } >settle.yaml
settle validate`, 65, `no file "keys/ana.pub"`)
		}
	})
	r.laptop.expect(t, "ssh root@server.example.org true", 255, "Permission denied (publickey)")
	r.laptop.expect(t, "ssh debian@server.example.org true", 255)
	r.server.expect(t, "ufw status verbose", 0, "deny (incoming)", "22/tcp", "25/tcp")
	r.server.expect(t, "test -d /home/ben; cat /etc/sudoers.d/baseline; getent passwd ben || true", 0, "ana", "!ben")
	r.server.expect(t, "systemctl is-active apt-daily-upgrade.timer; apt-config dump", 0,
		`Periodic::Unattended-Upgrade "1"`, "Debian-Security", "!Automatic-Reboot")
	for _, word := range []string{"harden", "fail2ban", "unattended-upgrades"} {
		r.laptop.expect(t, "settle help --search "+word, 0, "new-server")
	}
}

func (r rental) moveSshd(t *testing.T) {
	t.Helper()
	r.server.expect(t, `systemctl stop ssh
python3 -c 'import socket, subprocess
with socket.create_server(("127.0.0.1", 2222)): print("exit", subprocess.call(["/usr/local/lib/settle-alert-logins", "port", "2222"]))'
systemctl start ssh`, 0, "sshd cannot start, because python3 (pid ", "exit 1")
	r.laptop.expect(t, `sed -i 's/^\( *\)root_login.*/&\n\1ssh_port: 2222/' base.yaml
settle apply --next-login :2222; echo 'port: 2222' >>hosts.yaml; settle apply --detailed-exitcode`, 0)
	r.server.expect(t, "ufw status", 0, "\n2222/tcp", "!\n22/tcp")
}

// fail2ban reads the journal in order, so the ban of the last address shows that it has seen the earlier logins.
func (r rental) banStranger(t *testing.T) {
	t.Helper()
	r.laptop.expect(t, `ip address add 203.0.113.12/24 dev eth0
fail() { for try in 1 2 3 4 5; do ssh -p 2222 -b "203.0.113.$1" "$2@server.example.org" true || true; done; }
fail 10 anna; fail 11 root; fail 12 anna`, 0)
	r.server.expect(t, `timeout 60 sh -c 'until iptables -S | grep -q 203.0.113.12; do sleep 0.2; done'
fail2ban-client status sshd`, 0, "!203.0.113.10", "!203.0.113.11")
	r.laptop.expect(t, "ssh -p 2222 -b 203.0.113.12 ana@server.example.org true", 255, "Connection refused")
	r.laptop.expect(t, "ssh -p 2222 ana@server.example.org sudo true", 0)
	r.server.expect(t, `echo '{access: {admins: ana, from: 203.0.113.12}}' | settle access -`, 1, "fail2ban has banned this address (jail sshd)")
	r.server.expect(t, `/usr/local/lib/settle-alert-logins jails
fail2ban-client set sshd action iptables-multiport actionban false; fail2ban-client set sshd banip 203.0.113.13
timeout 60 sh -c 'while /usr/local/lib/settle-alert-logins jails; do :; done'
systemctl restart fail2ban; timeout 60 sh -c 'until fail2ban-client status sshd; do :; done'
timeout 60 sh -c 'until /usr/local/lib/settle-alert-logins jails; do :; done'`, 0, "could not ban 203.0.113.13")
}

func (r rental) planWithoutBaseline(t *testing.T) {
	t.Helper()
	r.laptop.expect(t, `sed -i '/- baseline:/,/ssh_port/c\  - user: [ana: {ssh_keys: ["${var.admins.ana}"]}]' base.yaml
sed -i 's/, require: baseline#main//' base.yaml; settle plan`, 0, "package#fail2ban", "package#unattended-upgrades", "!user#ana")
}

// updatePastEdit gives apt a repository with the labels of Debian's security archive, and one for a later point release.
func (r rental) updatePastEdit(t *testing.T) {
	t.Helper()
	r.server.expect(t, `mkdir -p /srv/apt/lists/partial /srv/apt/webd/DEBIAN /srv/apt/webd/etc; cd /srv/apt
echo /etc/webd.conf >webd/DEBIAN/conffiles
for version in 1 2 3; do
  printf 'Package: webd\nVersion: %s\nArchitecture: all\nMaintainer: a\nDescription: a\n' $version >webd/DEBIAN/control
  echo "default $version" >webd/etc/webd.conf; dpkg-deb -b webd $version.deb
done
dpkg -i 1.deb; rm 1.deb; echo mine >/etc/webd.conf
publish() (
  mkdir "$1"; mv "$1.deb" "$1"; cd "$1"; dpkg-scanpackages . >Packages
  printf 'Origin: Debian\nLabel: %s\nSuite: %s\nCodename: %s\nDate: %s\nSHA256:\n %s %s Packages\n' \
    "$2" "$3" "$3" "$(date -Ru)" "$(sha256sum <Packages | cut -c1-64)" "$(stat -c %s Packages)" >Release
  echo "deb [trusted=yes] copy:$PWD ./" >>../sources.list
)
. /etc/os-release; publish 2 Debian-Security "$VERSION_CODENAME-security"; publish 3 Debian "$VERSION_CODENAME"
echo 'Dir { Etc { sourcelist "/srv/apt/sources.list"; sourceparts "-"; }; State::lists "/srv/apt/lists"; };' >apt.conf
export APT_CONFIG=/srv/apt/apt.conf; apt-get -qq update
printf 'Package: webd\nPin: version 1\nPin-Priority: 900\n' >/etc/apt/preferences.d/webd; /usr/local/lib/settle-alert-baseline updates; rm /etc/apt/preferences.d/webd
/usr/local/lib/settle-alert-baseline updates || sed -i '$d' sources.list
unattended-upgrade; cat /etc/webd.conf /etc/webd.conf.dpkg-dist; /usr/local/lib/settle-alert-baseline updates`, 0, "as for webd", "mine\ndefault 2\n")
}

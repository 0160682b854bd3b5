#!/bin/sh
# Makes the image of the tests of capture: apt offers only the package relay, and the machine has just booted.
set -eu
mkdir -p /var/tmp/repo /tmp/p/DEBIAN /tmp/p/etc/relay/conf.d /tmp/p/lib/systemd/system
cd /tmp/p
printf 'Package: relay\nVersion: 1\nArchitecture: all\nMaintainer: t <t@example.org>\nDescription: t\n' >DEBIAN/control
printf '#port 25\nworkers 2\n' | tee etc/relay/relay.conf etc/relay/other.conf etc/relay/conf.d/default >/dev/null
printf '/etc/relay/%s\n' relay.conf other.conf conf.d/default >DEBIAN/conffiles
printf '[Unit]\nDefaultDependencies=no\n[Service]\nExecStart=/bin/sleep infinity\n[Install]\nWantedBy=multi-user.target\n' >lib/systemd/system/relay.service
cat >DEBIAN/postinst <<'END'
#!/bin/sh -e
useradd --system relayd
echo made >/etc/relay/generated
deb-systemd-helper enable relay.service
systemctl start relay
END
cat >DEBIAN/postrm <<'END'
#!/bin/sh -e
[ "$1" != remove ] || systemctl stop relay
[ "$1" != purge ] || userdel relayd
END
chmod +x DEBIAN/postinst DEBIAN/postrm
cd /var/tmp/repo
dpkg-deb --build /tmp/p relay_1_all.deb
dpkg-scanpackages . >Packages
rm -f /etc/apt/sources.list.d/* /etc/apt/apt.conf.d/docker-clean
echo 'deb [trusted=yes] copy:/var/tmp/repo ./' >/etc/apt/sources.list
apt-get -qq update
touch /etc/machine-id
until [ -n "$(touch /tmp/now && find /tmp/now -newer /etc/machine-id)" ]; do :; done

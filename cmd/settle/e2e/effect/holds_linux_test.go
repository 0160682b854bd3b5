package effect_test

import "testing"

func (h host) testHeldPackage(t *testing.T) {
	const (
		install     = "package: [hello]"
		isInstalled = "test -x /usr/bin/hello"
		held        = "held: package#hello since the undo"
	)
	h.Shell(t, `mkdir -p /tmp/hello/DEBIAN /srv/repository; install -D /bin/true /tmp/hello/usr/bin/hello
printf 'Package: hello\nVersion: 99\nArchitecture: all\nMaintainer: a\nDescription: a\n' >/tmp/hello/DEBIAN/control
cd /srv/repository; dpkg-deb -b /tmp/hello hello.deb
{ cat /tmp/hello/DEBIAN/control; echo Filename: hello.deb; echo Size: $(wc -c <hello.deb); echo SHA256: $(sha256sum <hello.deb | cut -c -64); } >Packages
echo 'deb [trusted=yes] file:/srv/repository ./' >/etc/apt/sources.list.d/hello.list
apt-get update -o Dir::Etc::SourceList=sources.list.d/hello.list -o Dir::Etc::SourceParts=- -o APT::Get::List-Cleanup=0`)
	defer h.Shell(t, "dpkg --purge hello; rm /etc/apt/sources.list.d/hello.list /srv/held")

	h.declare(t, "", install)
	h.expect(t, "settle apply && "+isInstalled, 0)
	h.expect(t, "settle undo --yes && ! "+isInstalled, 0)
	h.expect(t, "settle apply", 1, held)
	h.declare(t, "", install, "file: [/srv/held: {content: unrelated}]")
	h.expect(t, "settle apply", 1, held)
	h.expect(t, "test -e /srv/held && ! "+isInstalled, 0)
	h.expect(t, "settle apply --again && "+isInstalled, 0, "ends, because --again was given")
	h.expect(t, "settle apply --detailed-exitcode", 0, "!held:")
}

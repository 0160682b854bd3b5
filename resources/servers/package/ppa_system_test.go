//go:build linux

package pkg_test

import (
	"strings"
	"testing"

	"github.com/settle-cm/settle/testdata/machine"
)

// serveLaunchpad lets a server on the loopback device of the machine answer for both hosts of a PPA.
// Its key server answers each fingerprint with the same key.
const serveLaunchpad = debTools + `repo=/share/www/ana/tools/ubuntu; build lib 7 '' '' ''; publish; cd $repo
. /etc/os-release; dir=main/binary-$(dpkg --print-architecture); mkdir -p dists/$VERSION_CODENAME/$dir; cd dists/$VERSION_CODENAME; mv $repo/Packages $dir
echo "Codename: $VERSION_CODENAME\nComponents: main\nDate: $(date -Ru)\nSHA256:\n $(sha256sum <$dir/Packages | cut -c-64) $(wc -c <$dir/Packages) $dir/Packages" >Release
rm -rf /etc/apt/sources.list /etc/apt/sources.list.d/* /etc/apt/apt.conf.d/* /var/lib/apt/lists/*
echo 127.0.0.1 ppa.launchpadcontent.net keyserver.ubuntu.com >>/etc/hosts
openssl req -x509 -newkey ed25519 -nodes -subj /CN=test -keyout /root/tls.key -out /root/tls.crt \
  -addext subjectAltName=DNS:ppa.launchpadcontent.net,DNS:keyserver.ubuntu.com
mkdir -p /etc/ssl/certs /share/www/pks; cat /root/tls.crt >/etc/ssl/certs/ca-certificates.crt
systemd-run -u launchpad -p Type=notify -p NotifyAccess=all -p WorkingDirectory=/share/www -p StandardError=file:/root/requests python3 -c '
import http.server, os, socket, ssl
server = http.server.ThreadingHTTPServer(("127.0.0.1", 443), http.server.SimpleHTTPRequestHandler)
tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
tls.load_cert_chain("/root/tls.crt", "/root/tls.key")
server.socket = tls.wrap_socket(server.socket, server_side=True)
socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM).sendto(b"READY=1", os.environ["NOTIFY_SOCKET"])
server.serve_forever()'
`

func TestAPPAIsHeldToItsFingerprint(t *testing.T) {
	t.Parallel()
	h := &host{Machine: machine.StartOffline(t), t: t}
	h.need("python3")
	h.need("openssl")
	h.Shell(t, serveLaunchpad)
	fingerprint := h.makeKey("gpg --export --armor >pks/lookup; cd ana/tools/ubuntu/dists/*; gpg --clearsign -o InRelease Release")
	declare := func(fingerprint string) []string {
		return withRepositories("lib", "tools: {url: 'ppa:ana/tools', fingerprint: '"+fingerprint+"'}")
	}
	h.fails("the fingerprint is "+fingerprint, declare(strings.Repeat("A", 40))...)
	h.Shell(t, "test ! -e /etc/apt/sources.list.d/tools.sources; test ! -e /etc/apt/keyrings/settle-tools.asc")
	h.converges(declare(fingerprint)...)
	h.expect("lib", "7 ii")
	if got := h.Shell(t, "grep -c 'GET /pks/lookup?.*search=0x"+fingerprint+" ' /root/requests"); got != "1\n" {
		t.Errorf("want one request for the key, got %s", got)
	}
}

//go:build linux

package catalogue_test

import "testing"

const renew = "\ncertbot -q renew --force-renewal --no-random-sleep-on-renew --cert-name "

func (w web) joinStandalone(t *testing.T) {
	t.Helper()
	const stopNginx = "echo 'systemctl stop nginx' | install /dev/stdin /etc/letsencrypt/renewal-hooks/pre/stop\n"
	const mail = "letsencrypt: [mail.example.org: {reload: [sshdd, later]}]"
	const takePort = `systemd-run -q --unit other python3 -m http.server 80
curl -so /dev/null --retry 60 --retry-delay 1 --retry-all-errors 127.0.0.1
`
	w.declare(t, mail)
	w.expect(t, takePort+"settle apply", 1, "python3 (pid ", ") has port 80")
	w.expect(t, "systemctl stop other; rm /var/lib/letsencrypt/mail.example.org.failed", 0)
	w.expect(t, "settle apply --strict; settle apply --strict; settle check", 0, "the unit sshdd, which does not exist")
	w.expect(t, "cp /etc/letsencrypt/renewal/mail.example.org.conf standalone.conf", 0)

	w.declare(t, mail, "site: [plain.example.org: {root: /srv/blog, https: false}, second.example.org: {root: /srv/blog, https: false}]")
	w.expect(t, stopNginx+`settle apply --strict; settle check
rm /etc/letsencrypt/renewal-hooks/pre/stop; cmp standalone.conf /etc/letsencrypt/renewal/mail.example.org.conf`, 0)
	w.expect(t, "settle apply --strict; settle apply --detailed-exitcode", 0)
	w.expect(t, "settle check"+renew+"mail.example.org", 0)
	w.expect(t, `cp standalone.conf /etc/letsencrypt/renewal/by-hand.conf; mkdir /etc/letsencrypt/live/by-hand
certify() { openssl req -x509 -key /etc/pebble/key.pem -subj /CN=by-hand -days $1 -out /etc/letsencrypt/live/by-hand/cert.pem; }
certify 30; settle check
certify 5; settle check || rm -r /etc/letsencrypt/*/by-hand*`, 0, "certbot has not renewed by-hand")
	w.expect(t, `systemd-run -q --unit sshdd -p ExecReload=/bin/false sleep infinity; systemd-run -q --unit later -p 'ExecReload=/bin/touch /run/later' sleep infinity
RENEWED_LINEAGE=/etc/letsencrypt/live/mail.example.org /etc/letsencrypt/renewal-hooks/deploy/reload-mail.example.org || settle check || systemctl stop sshdd later
rm /run/later`, 0,
		"the last reload of sshdd has failed")
	w.expect(t, `conf=/etc/letsencrypt/renewal/mail.example.org.conf; mv $conf sound.conf; : >$conf
settle apply || mv sound.conf $conf; ls /etc/letsencrypt/live`, 0, "mail.example.org.conf is damaged", "!-0001")
	w.expect(t, `cert=/etc/letsencrypt/live/mail.example.org/cert.pem; mv $cert $cert.link; cp $cert.link $cert
cp settle.yaml sound.yaml; sed -i 's/reload:/aliases: www.example.org, &/' settle.yaml
settle apply || mv $cert.link $cert; mv sound.yaml settle.yaml; settle apply -q; ls /etc/letsencrypt/live`, 0, "no links into archive", "!-0001")

	t.Log("each site tells of nginx, also beside a site that has left the manifest")
	w.expect(t, `printf '# Managed by settle\nwrong;\n' >/etc/nginx/conf.d/site-archive.example.org.conf
settle check || rm /etc/nginx/conf.d/site-archive.example.org.conf`, 0,
		"nginx would not start again", "site#plain.example.org/starts", "site#second.example.org/starts")

	t.Log("another program has the port of nginx")
	w.expect(t, "systemctl stop nginx\n"+takePort+"settle check", 1, "nginx needs port 80, but python3 (pid ")
	w.expect(t, "settle apply", 1, "nginx needs port 80, but python3 (pid ", "!nginx -T")
	w.expect(t, "systemctl stop nginx; systemctl stop other; settle apply; settle check", 0)
}

func (w web) keepChallengeOpen(t *testing.T) {
	t.Helper()
	const ask = "settle apply --strict; curl -si https://blog.example.org/a?b"
	w.declare(t, blog(`config: "auth_request /sso; location = /sso { return 401; }"`))
	w.expect(t, "settle apply --again --strict; "+ask+"\nsettle check", 0, " 401") // changeCertificate has left a hold
	w.declare(t, blog(`config: "deny all; return 302 https://new.example.org;"`))
	w.expect(t, ask+renew+"blog.example.org", 0, " 302")
	w.declare(t, `site: [blog.example.org: {redirect: "https://new.example.org/blog/"}]`)
	w.expect(t, ask, 0, " 301", "https://new.example.org/blog/a?b")
}

// The server of the socket is nginx too.
func (w web) proxyToSocket(t *testing.T) {
	t.Helper()
	const site = `site: [plain.example.org: {proxy: "unix:/run/shop.sock", https: false, patience: 0s, contains: `
	w.expect(t, `echo 'server { listen unix:/run/shop.sock; return 200 welcome; }' >/etc/nginx/conf.d/socket.conf`, 0)
	w.declare(t, site+"welcome}]")
	w.expect(t, "settle apply --strict", 0)
	w.declare(t, site+"goodbye}]")
	w.expect(t, "settle apply", 1, "lacks the text of contains")
	w.declare(t, `site: [plain.example.org: {root: /srv/blog, https: false, config: return 301 /again;}]`)
	w.expect(t, "settle apply --undo never", 1, "redirects without end")
	w.declare(t, `site: [plain.example.org: {root: /srv/blog, https: false, health: /index.html, config: "location = / { return 301 /; }"}]`)
	w.expect(t, "settle apply --strict", 0)
	w.declare(t, `site: [plain.example.org: {root: /srv/blog, https: false, aliases: a.example.org, config: "if ($host ~ ^a) { return 400; }"}]`)
	w.expect(t, "settle apply --undo never", 1, "a.example.org/ answers 400")
	w.declare(t, `site: [plain.example.org: {proxy: "http://127.0.0.1:9/", https: false, patience: 0s, config: return 401;}]`)
	w.expect(t, "settle apply", 1, "check:site#plain.example.org/application")
}

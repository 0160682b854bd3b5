//go:build linux

package catalogue_test

import (
	"os"
	"path/filepath"
	"testing"
)

// web has two projects on one machine, whose certificate authority is pebble. The project guide reaches the machine over ssh.
type web struct {
	project
	guide project
}

// Each step begins with the machine as the step before has left it.
func TestWebServer(t *testing.T) {
	t.Parallel()
	w := startWeb(t)
	for _, step := range []struct {
		name string
		run  func(*testing.T)
	}{
		{"wrong values", w.refuseWrongValues},
		{"a site beside a standalone certificate", w.joinStandalone},
		{"application.md", w.deploy},
		{"proxy", w.forwardRequests},
		{"renewal", w.renew},
		{"a worker, uploads and pins", w.extendGuide},
		{"failed releases", w.failReleases},
		{"what a build sees", w.isolateBuild},
		{"shared paths", w.sharePaths},
		{"repositories", w.reachRepositories},
		{"settings of PostgreSQL", w.tunePostgres},
		{"patience", w.passPatience},
		{"swapped ports", w.swapPorts},
		{"DNS", w.awaitDNS},
		{"authority and aliases", w.changeCertificate},
		{"config and the challenge", w.keepChallengeOpen},
		{"taken port", w.takePort},
		{"certificate by hand", w.takeCertificateOver},
		{"own certificate without IPv6", w.useOwnCertificate},
		{"socket", w.proxyToSocket},
		{"PHP", w.servePHP},
		{"PHP from git", w.deployPHP},
		{"renamed application", w.renameApp},
		{"cases", w.runAllCases},
	} {
		if !t.Run(step.name, step.run) {
			return
		}
	}
}

func startWeb(t *testing.T) web {
	t.Helper()
	m := boot(t, "pebble curl git openssl openssh-server postgresql python3-venv iproute2")
	m.Download(t, "nginx certbot ufw php-fpm libfcgi-bin")
	w := web{newProject(t, m, "web", "app", "app_version", "site", "letsencrypt", "backup", "job", "postgres", "php"), newProject(t, m, "guide")}
	for _, path := range []string{"testdata/shop.py", "testdata/shop.sh", "../../../../testdata/machine/pebble.sh"} {
		text, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		w.save(t, filepath.Base(path), string(text))
	}
	w.expect(t, `sh pebble.sh shop.example.org www.example.org old.example.org mail.example.org
echo 'noproxy = *' >~/.curlrc
mkdir -p /root/.ssh /srv/blog; echo blog >/srv/blog/index.html
mount -t tmpfs -o mode=700 none /root/.ssh
printf 'StrictHostKeyChecking accept-new\nLogLevel error\nKexAlgorithms curve25519-sha256\n' >/root/.ssh/config
ssh-keygen -qN '' -t ed25519 -f /root/.ssh/id_ed25519; cp /root/.ssh/id_ed25519.pub /root/.ssh/authorized_keys
systemctl start ssh
git config --system url./srv/git/.insteadOf https://git.example.org/
sh shop.sh /srv/git/shop.git shop.py`, 0)
	return w
}

func (w web) refuseWrongValues(t *testing.T) {
	t.Helper()
	const served = "code: {url: /a}, command: a, port: 8000"
	for _, c := range []struct{ resource, flags, want string }{
		{`app: [a: {command: a, port: 80}]`, "", "from 1024"},
		{`app: [a: {command: a, health: /up}]`, "", "health needs port"},
		{`app: [a: {command: a, cwd: /home/ana/a}]`, "", "cannot see /home"},
		{`app: [a: {command: a, environment: {a b: c}}]`, "", "name of a variable"},
		{`app: [a: {command: a, environment: {a: [b]}}]`, "", "no list or map"},
		{`app: [a: {command: a, migrate: b}]`, "", "need code"},
		{`app: [a: {}]`, "", "needs command, code or both"},
		{`app: [a: {code: {url: /a}, port: 8000}]`, "", "need command"},
		{`app: [a: {command: a, patience: 1m}]`, "", "patience needs port"},
		{`app: [a: {command: a, port: 8000, spare_port: 8100}]`, "", "spare_port needs code"},
		{`app: [a: {code: {url: /a}, command: a, drain_timeout: 1m}]`, "", "drain_timeout needs spare_port"},
		{`app: [a: {` + served + `, spare_port: 80}]`, "", "from 1024"},
		{`app: [a: {` + served + `, spare_port: 8000}]`, "", "same value as port of app#a"},
		{`app: [a: {` + served + `, spare_port: 8100}, b: {command: b, port: 8100}]`, "", "same value as port of app#b"},
		{`app: [a: {` + served + `, spare_port: 8100, patience: 1m30s}]`, "", "whole seconds or minutes"},
		{`app: [a: {` + served + `, spare_port: 8100, environment: {LD_PRELOAD: a}}]`, "", "begins with LD_ in command"},
		{`app: [a: {code: {url: /a}, build_environment: {}}]`, "", "needs build"},
		{`app: [a: {code: {url: /a}, build: a, build_environment: {a b: c}}]`, "", "name of a variable"},
		{`app: [a: {code: {url: /a}, shared: [b], shared_files: [b]}]`, "", "either under shared"},
		{`app: [a: {command: a, cwd: b}]`, "", "an absolute path"},
		{`app: [a: {command: a, code: {url: /a, branch: b}}]`, "", "the keys of code"},
		{`app: [a: {code: {}}]`, "", "exactly one of url"},
		{`app: [a: {code: {url: /a, file: a}}]`, "", "exactly one of url"},
		{`app: [a: {code: {file: a, ref: b}}]`, "", "with file, the keys"},
		{`app: [a: {code: {file: "https://a.org/a"}}]`, "", "write a URL under code.archive"},
		{`app: [a: {code: {file: a, checksum: abc}}]`, "", "the 64 digits"},
		{`app: [a: {code: {file: a, strip: true}}]`, "", "code.strip is a number"},
		{`app: [a: {code: {file: a, name: ../a}}]`, "", "without a directory"},
		{`app: [a: {code: {archive: "https://a.org/a"}}]`, "", "code.archive needs checksum"},
		{`app: [a: {code: {archive: dist/a}}]`, "", "write a path under code.file"},
		{`app: [a: {code: {archive: "https://a.org/a", key_file: /a}}]`, "", "with archive, the keys"},
		{`app_version: [a: {user: a}]`, "", "exactly one of url, file and download"},
		{`app_version: [a: {user: a, download: /a}]`, "", "download needs checksum"},
		{`app_version: [a: {user: a, url: /a, strip: 1}]`, "", "need file or download"},
		{`app_version: [a: {user: a, file: a, strip: -1}]`, "", "strip is a number"},
		{`app: [a: {command: a, code: {url: /a}, cwd: /srv/a}]`, "", "a directory of the repository"},
		{`app: [a: {command: a, code: {url: /a}, shared: [../b]}]`, "", "shared: "},
		{`app: [a: {command: a, code: {url: "https://token@a.org/a"}}]`, "", "username and password"},
		{`postgres: [a: {password: long-enough, from: [office]}]`, "", "from: "},
		{`php: [www: {}]`, "", "neither www"},
		{`php: [a: {environment: {A: $b}}]`, "", "dollar sign"},
		{`site: [a.org: {proxy: "http://a:99999"}]`, "", "a port is 1 to 65535"},
		{`site: [a.org: {proxy: "http://a", php: /a}]`, "", "php needs root"},
		{`php: [a: {settings: {opcache.memory_consumption: 256}}]`, "", "all pools share"},
		{`site: [a.org: {root: /a, php: /a, config: "location /admin { if ($a) { break; } auth_basic a; }"}]`, "", "location ^~ PATH"},
		{`site: [a.org: {root: /a, php: /a, config: "location /admin { if ($a) { return 403; } }"}]`, "", "location ^~ PATH"},
		{`site: [a.org: {}]`, "", "either proxy"},
		{`site: [a.org: {proxy: "http://a; b"}]`, "", "proxy: "},
		{`site: [a.org: {root: /srv/$a}]`, "", "root: "},
		{`site: [a.org: {root: /srv, key: /k}]`, "", "together"},
		{`site: [a.org: {redirect: "https://b.org", health: /up}]`, "", "no content of its own"},
		{`site: [a.org: {aliases: b.org, redirect: "https://b.org/"}]`, "", "redirect to itself"},
		{`site: [shop: {root: /srv}]`, "", "a public domain"},
		{`site: [a.org: {root: /srv}]`, "--fact family=rhel", "RHEL"},
		{`letsencrypt: [a.org: {aliases: "*.a.org"}]`, "", "aliases: "},
	} {
		w.declare(t, c.resource)
		w.expect(t, "settle validate "+c.flags, 65, c.want)
	}
}

func (w web) deploy(t *testing.T) {
	t.Helper()
	w.guide.save(t, "hosts.yaml", "user: root\nhosts: [shop.example.org]\n")
	w.guide.save(t, "settle.yaml", "name: server\nhosts: hosts.yaml\nprune: true\ninclude:\n")
	w.guide.expect(t, "cp ~/.ssh/id_ed25519.pub .recipients", 0)
	w.guide.follow(t, readGuide(t, "application.md"), nil)
	w.expect(t, "ufw show added", 0, "80/tcp", "443/tcp")
	w.expect(t, `settle help --search "Let's Encrypt"`, 0, "application")
}

func (w web) forwardRequests(t *testing.T) {
	t.Helper()
	w.expect(t, "curl -s -H 'X-Forwarded-For: 192.0.2.1' https://shop.example.org/headers", 0,
		"Host: shop.example.org", "X-Forwarded-For: 127.0.0.1", "X-Forwarded-Proto: https", "!192.0.2.1")
	w.guide.expect(t, `cp shop.yaml first; sed -i 's|{proxy:|{config: "proxy_set_header A \\"}#\\"; proxy_set_header host backend;", proxy:|' shop.yaml
settle apply -q; curl -s https://shop.example.org/headers; mv first shop.yaml; settle apply -q`, 0, "host: backend", "X-Forwarded-Proto: https", "!\nHost: shop")
	w.expect(t, "curl -ski https://www.example.org/", 0, "421", "!shop v1")
	w.expect(t, `printf 'GET / HTTP/1.1\r\nHost: shop.example.org\r\nUpgrade: websocket\r\nConnection: Upgrade\r\n\r\nping\n' |
openssl s_client -quiet -ignore_unexpected_eof -connect shop.example.org:443`, 0, "101", "PING")
}

func (w web) renew(t *testing.T) {
	t.Helper()
	w.guide.expect(t, `served() { openssl s_client -connect shop.example.org:443 </dev/null 2>/dev/null | openssl x509; }
systemctl is-active certbot.timer
certbot -q renew --force-renewal --no-random-sleep-on-renew
served | cmp - /etc/letsencrypt/archive/shop.example.org/cert2.pem
settle apply --strict --detailed-exitcode`, 0)
	w.guide.expect(t, "settle check", 0, "!no fault yet")
	const challenge = "/var/lib/acme-challenge/.well-known"
	w.guide.expect(t, "chmod 700 "+challenge+"; settle check || settle apply; settle check", 0, "1 fault", "alert:letsencrypt#shop.example.org/challenge")
}

// blog declares a static site with further properties.
func blog(properties string) string {
	return "site: [blog.example.org: {root: /srv/blog, " + properties + "}]"
}

func (w web) awaitDNS(t *testing.T) {
	t.Helper()
	w.declare(t, blog(`authority: "https://localhost:14001/dir"`), "site: [plain.example.org: {root: /srv/blog, https: false}]")
	w.expect(t, "settle apply", 1, "blog.example.org has no address")
	w.expect(t, "curl -s -H 'Host: plain.example.org' 127.0.0.1", 0, "blog")
	// Another server answers at this address.
	w.expect(t, `echo 'server { listen 127.0.0.9:80; return 404; }' >/etc/nginx/conf.d/other.conf; systemctl reload nginx
echo 127.0.0.9 blog.example.org >>/etc/hosts; settle apply`, 1, "404", "has to lead to port 80")
	w.expect(t, "cp /var/log/letsencrypt/letsencrypt.log log; settle apply", 1, "404", "less than an hour ago")
	// pebble caches /etc/hosts for five seconds, so it might still ask the former address.
	w.expect(t, "rm /etc/nginx/conf.d/other.conf; systemctl reload nginx", 0)
	w.expect(t, "cmp /var/log/letsencrypt/letsencrypt.log log; sed -i s/^127.0.0.9/127.0.0.1/ /etc/hosts; settle apply --strict", 0)
}

const curlDistrusts = 60

func (w web) changeCertificate(t *testing.T) {
	t.Helper()
	w.expect(t, "curl -s https://blog.example.org", curlDistrusts)
	w.declare(t, blog("aliases: www.example.org"))
	// certbot is locked until the role waits for it.
	w.expect(t, `timeout 120 python3 -uc 'import fcntl, os
lock = open("/etc/letsencrypt/.certbot.lock", "w"); fcntl.lockf(lock, fcntl.LOCK_EX); print()
os.system("until pgrep -xf sleep.3 >waited; do sleep 0.2; done")' | { read -r locked; settle apply --strict; }
test -s waited; curl -fs https://www.example.org`, 0)
	// The alias goes back, and the trusted authority is kept.
	w.expect(t, "settle undo --yes", 1, "is rolled back, but check:site#blog.example.org/reached did not pass before")
	w.expect(t, "curl -fs https://blog.example.org", 0)
	w.expect(t, "openssl x509 -in /etc/letsencrypt/live/blog.example.org/cert.pem -text", 0, "DNS:blog", "!DNS:www")
}

func (w web) takePort(t *testing.T) {
	t.Helper()
	w.declare(t, blog(`config: "listen 8000;"`))
	w.expect(t, "settle apply", 1, "nginx has kept its previous configuration", "8000 failed", ") has port 8000", "no check fails now")
	w.expect(t, "systemctl restart nginx; curl -fs https://blog.example.org", 0)

	t.Log("another server has the address of the machine, and another program the port of an application")
	w.expect(t, `ip link add lan type veth; ip address add 192.0.2.1/24 dev lan; ip link set lan up; ip route add default dev lan
echo 'server { listen 192.0.2.1:443 ssl; listen 127.0.0.1:80; listen 8001; return 200;' "$(grep ssl_certificate /etc/nginx/snippets/https-blog*)" '}' >/etc/nginx/conf.d/other.conf; systemctl reload nginx`, 0)
	w.declare(t, blog(""), "app: [idle: {command: sleep infinity, port: 8001}]")
	w.expect(t, "settle apply", 1, "nginx gives https://blog.example.org at 192.0.2.1 to another server", "another program than app-idle has the port 8001: nginx (process ")
	w.expect(t, "rm /etc/nginx/conf.d/other.conf; ip link delete lan; systemctl reload nginx", 0)

	t.Log("nginx starts before one of its addresses exists")
	w.expect(t, `echo 'server { listen 192.0.2.1:8002; }' >/etc/nginx/conf.d/other.conf; systemctl restart nginx || rm /etc/nginx/conf.d/other.conf
curl -fs --retry 60 --retry-delay 1 --retry-all-errors https://blog.example.org; systemctl reset-failed nginx; systemctl restart nginx`, 0, "failed", "blog")
}

func (w web) takeCertificateOver(t *testing.T) {
	t.Helper()
	w.expect(t, `certbot -q certonly --webroot -w /var/www/html -d old.example.org,www.example.org --deploy-hook 'touch /run/a,b'
rm /run/a,b`, 0)
	w.declare(t, "site: [old.example.org: {root: /srv/blog}]")
	w.expect(t, "settle apply", 1, "would lose www.example.org")
	w.declare(t, "site: [old.example.org: {root: /srv/blog, aliases: www.example.org}]")
	w.expect(t, "settle apply --strict; curl -fs https://www.example.org; test -e /run/a,b", 0)
	w.expect(t, "ls /etc/letsencrypt/renewal/*.conf /etc/nginx/*/*.conf", 0, "!blog")
}

func (w web) useOwnCertificate(t *testing.T) {
	t.Helper()
	w.expect(t, "echo 1 >/proc/sys/net/ipv6/conf/all/disable_ipv6", 0)
	w.declare(t, blog("certificate: /etc/ssl/certs/own.crt, key: /etc/ssl/private/own.key, subscribe: certificate#own"),
		"certificate: [own: {names: blog.example.org, key_type: ec}]")
	w.expect(t, "settle apply --strict; curl -fs --cacert /etc/ssl/certs/own.crt https://blog.example.org", 0)
	w.expect(t, "cat /etc/nginx/conf.d/site-blog.example.org.conf", 0, "listen 443", "![::]")
	w.expect(t, `sed -i 's/root:/aliases: www.example.org, &/' settle.yaml; settle apply || sed -i 's/aliases: www.example.org, //' settle.yaml
settle apply`, 0, "own.crt is not valid for www.example.org")
	// The certificate is near its end. Then a new one is in the file, which nginx has not read.
	w.expect(t, `cp /etc/ssl/certs/own.crt fresh.crt; mkdir -p demoCA/newcerts; : >demoCA/index.txt
openssl req -new -key /etc/ssl/private/own.key -subj /CN=blog.example.org -addext subjectAltName=DNS:blog.example.org >request
printf '[ca]\ndefault_ca=a\n[a]\ndatabase=demoCA/index.txt\nnew_certs_dir=demoCA/newcerts\nserial=demoCA/serial\npolicy=p\ncopy_extensions=copy\n[p]\ncommonName=supplied\n' >ca.cnf
openssl ca -config ca.cnf -batch -notext -selfsign -rand_serial -md sha256 -keyfile /etc/ssl/private/own.key -in request \
  -startdate "$(date -ud '85 days ago' +%y%m%d%H%M%SZ)" -days 5 -out /etc/ssl/certs/own.crt
systemctl reload nginx; settle check`, 1, "1 fault", "nginx serves a certificate that ends on", "replace /etc/ssl/certs/own.crt")
	w.expect(t, "cp fresh.crt /etc/ssl/certs/own.crt; settle check", 1, "run systemctl reload nginx")
	w.expect(t, "settle apply; settle check", 0, "new-certificate")
	w.expect(t, `cd /etc/letsencrypt/live; mkdir ends.example.org; cp /share/web/demoCA/newcerts/* ends.example.org/cert.pem
sh /share/web/types/letsencrypt/expires.sh ends.example.org || rm -r ends.example.org`, 0, "the certificate of ends.example.org was not renewed")
	w.expect(t, `openssl ca -config ca.cnf -batch -notext -selfsign -rand_serial -md sha256 -keyfile /etc/ssl/private/own.key -in request -subj /CN=due \
  -startdate "$(date -ud '65 days ago' +%y%m%d%H%M%SZ)" -days 25 | install -D /dev/stdin /etc/letsencrypt/live/due/cert.pem
sh types/letsencrypt/expires.sh due
printf '[Service]\nExecStartPre=/bin/false\n' | install -Dm 644 /dev/stdin /run/systemd/system/certbot.service.d/fail.conf; systemctl daemon-reload
systemctl start certbot || sh types/letsencrypt/expires.sh due || rm -r /etc/letsencrypt/live/due /run/systemd/system/certbot.service.d
systemctl daemon-reload; systemctl reset-failed`, 0, "the certificate of due was not renewed")
	w.expect(t, "test -f /etc/letsencrypt/renewal/old.example.org.conf", 0) // it was made by hand
}

func (w web) renameApp(t *testing.T) {
	t.Helper()
	w.declare(t, "app: [notes: {command: sleep infinity, separate: true}]")
	w.expect(t, "settle apply; runuser -u notes touch /var/lib/app-notes/data", 0)
	w.declare(t, "app: [notes: {command: sleep infinity, user: daemon}]")
	w.expect(t, "settle apply; stat -c '%n %U %a' /var/lib/app-notes /var/lib/app-notes/data", 0, "notes daemon 750", "data daemon")
	w.declare(t, "app: [memos: {command: sleep infinity}]")
	w.expect(t, "settle plan", 65, "app#notes leaves the manifest with its data")
	w.declare(t, "app: [diary: {command: sleep infinity}]")
	w.expect(t, `settle apply >out 2>&1 || sh -ec "$(sed -n 's/.*on this host: //p' out)"`, 0)
	w.expect(t, "settle apply; stat -c '%n %U' /var/lib/app-diary/data", 0, "data diary")

	w.save(t, "app.yaml", "resources: [app: [diary: {command: a}]]\n")
	w.save(t, "backup.yaml", `resources: [backup: [main: {repository: /r, password: long-enough, paths: ["${output.app.diary.data}"]}]]`)
	w.save(t, "both.yaml", "include: [file: app.yaml, file: backup.yaml]\n")
	w.expect(t, "settle validate both.yaml", 0)
}

func (w web) runAllCases(t *testing.T) {
	t.Helper()
	w.runCases(t, "app")
	w.runCases(t, "app_version")
	w.runCases(t, "postgres")
	w.runCases(t, "php")
	w.runCases(t, "site")
	w.expect(t, "systemctl stop nginx; rm -rf /etc/nginx/conf.d/site-* /etc/letsencrypt/*/mail.example.org*", 0)
	w.runCases(t, "letsencrypt")
}

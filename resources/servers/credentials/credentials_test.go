package credentials

import (
	"strings"
	"testing"
)

const secretLines = `password = os.environ['X'] or 'correct-horse'
DB_PASSWORD=horse
define( 'DB_PASSWORD', 'horse' );
$cfg['password'] = "two words";
requirepass horse
BasicAuth shop horse
curl -ushop:horse
curl -su shop:horse
curl -fsSu "shop:horse"
DB_PASS=12345
PASSWORD_DB="horse"
: ${DB_PASSWORD:-horse}
$MYSQLDUMP -phorse
<add name="password" value="horse"/>
dsn = shop:horse@tcp(db)/shop
smbclient -U shop%horse
createUser monitor SHA horse
frobnicate shop Sommer23x
# password: horse
<password>horse</password>
url = postgresql://shop:horse@db/shop
mysqldump -udump -phorse shop
curl -u office:horse https://example.org
stats auth admin:horse
$link = mysqli_connect("db", "shop", "horse");
office:$apr1$abcdefgh$abcdefghijkl
-----BEGIN OPENSSH PRIVATE KEY-----
curl https://example.org/ping/Hs82kdLq0PzmX4vT7yNe`

const plainLines = `PasswordAuthentication no
bob ALL=(root) NOPASSWD: ALL
ssl_certificate_key /etc/ssl/private/shop.key;
proxy_pass http://127.0.0.1:8000;
password = ${DB_PASSWORD}
# the password is asked for
smtp_sasl_password_maps = hash:/etc/postfix/sasl_passwd
X11Forwarding no
# imap_capabilities "IMAP4rev1" "UIDPLUS";
mkdir -p backups
rsync -avu store:/srv/shop /srv
Ciphers chacha20-poly1305@openssh.com
KbdInteractiveAuthentication no
ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIG9/zld9jOt2a414PVXl1tLKMFPu0Br22tcx6VytiRBX ana`

func TestJudge(t *testing.T) {
	for lines, isSecret := range map[string]bool{secretLines: true, plainLines: false} {
		for line := range strings.Lines(lines) {
			reason := new(Finder).Judge(line)
			if (reason != "") != isSecret {
				t.Errorf("%q: got %q", line, reason)
			}
		}
	}
}

func TestJudgeAcrossLines(t *testing.T) {
	for _, text := range []string{"mysqldump \\\n  -phorse\n", "# for cron,\npassword horse\n"} {
		if new(Finder).Judge(text) == "" {
			t.Errorf("%q counts as plain", text)
		}
	}
}

func TestAPasswordIsFoundAgain(t *testing.T) {
	var f Finder
	f.Learn("/root/.pgpass", "db:5432:shop:shop:blue-horse\n")
	f.Learn("/etc/app.conf", "token = red-horse\nname = old-horse\n")
	for word, isSecret := range map[string]bool{"blue-horse": true, "red-horse": true, "old-horse": false} {
		if (f.Judge("login shop "+word) != "") != isSecret {
			t.Errorf("%s: want secret = %v", word, isSecret)
		}
	}
}

func TestIsPublic(t *testing.T) {
	const certificate = "-----BEGIN CERTIFICATE-----\nMIIB+w==\n-----END CERTIFICATE-----\n"
	key := strings.ReplaceAll(certificate, "CERTIFICATE", "PRIVATE KEY")
	for text, want := range map[string]bool{
		certificate + certificate:           true,
		"ssh-ed25519 AAAAC3Nz ana@laptop\n": true,
		"ssh-ed25519 AAAAC3Nz\nhorse\n":     false,
		certificate + key:                   false,
	} {
		if IsPublic(text) != want {
			t.Errorf("%q: want %v", text, want)
		}
	}
}

package ssh

import (
	"crypto/ed25519"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"encoding/hex"
	"encoding/pem"
	"fmt"
	"os"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/choria-io/tokens"

	"github.com/settle-cm/settle/testdata/machine"
)

// startNodes starts an sshd for each of three hosts. Each has its own /etc/choria and state below /hosts, and cannot see
// the controller's home. A sleeping unit stands in for Choria, which Debian does not package.
const startNodes = `useradd -m op; runuser -u op -- ssh-keygen -q -t ed25519 -N '' -f /home/op/.ssh/id_ed25519
cp /home/op/.ssh/id_ed25519.pub /etc/ssh/test_keys
echo "* $(cat /etc/ssh/ssh_host_ed25519_key.pub)" >/home/op/.ssh/known_hosts
printf '[Service]\nExecStart=/bin/sleep infinity\n[Unit]\nStartLimitIntervalSec=0\n[Install]\nWantedBy=multi-user.target\n' >/etc/systemd/system/choria-server.service
systemctl start systemd-user-sessions.service; mkdir -p /run/sshd
for n in 1 2 3; do
	host=node$n.example.net; binds=
	echo "127.0.0.1$n $host" >>/etc/hosts
	for dir in /etc/choria /var/lib/settle /var/lib/settle-ssh; do mkdir -p $dir /hosts/$host$dir; binds="$binds /hosts/$host$dir:$dir"; done
	systemd-run -q -p Type=notify -p "BindPaths=${binds# }" -p InaccessiblePaths=/home/op \
		/usr/sbin/sshd -D -o ListenAddress=127.0.0.1$n -o AuthorizedKeysFile=/etc/ssh/test_keys -o KexAlgorithms=curve25519-sha256
done`

// resetNodes empties each host's state and credential directories, so that the next example enrolls the hosts from
// scratch. It moves the files instead of deleting them, so that the final search for signing keys covers them too.
const resetNodes = `for dir in /hosts/*/etc/choria /hosts/*/var/lib/settle; do
	find $dir -mindepth 1 -maxdepth 1 -exec mv -t "$(mktemp -d $dir.XXXXXX)" {} +
done`

var nodes = []string{"node1.example.net", "node2.example.net", "node3.example.net"}

// remark matches a note or a warning.
var remark = regexp.MustCompile(`(?i)\b(note|warning):`)

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

// enrollment is a machine with the examples for several servers from choria.md.
type enrollment struct {
	box
	issuer ed25519.PrivateKey
	ca     tls.Certificate
}

func TestEnrolling(t *testing.T) {
	e := enrollment{Machine: machine.StartOffline(t), issuer: ed25519.NewKeyFromSeed([]byte(rand.Text() + rand.Text())[:ed25519.SeedSize])}
	e.Shell(t, `printf '#!/bin/sh\nexit 101\n' >/usr/sbin/policy-rc.d; chmod +x /usr/sbin/policy-rc.d`)
	e.Install(t, "openssh-server openssl python3")
	e.Shell(t, startNodes)
	applies := e.writePage(t)
	claims := must(tokens.NewProvisioningClaims(true, true, "provisioning-secret", "", "", []string{"nats://broker.example.net:4222"}, "", "", "", "", "", 8760*time.Hour))
	e.expect(t, fmt.Sprintf(`echo %s >site/provisioning.jwt; cd trusted; echo %x >issuer.seed; echo %x >issuer.public
		openssl req -x509 -newkey rsa:2048 -nodes -keyout ca.key -out ca.pem -subj /CN=ca -days 900
		cp issuer.seed ../site/forgotten.seed`, must(tokens.SignToken(claims, e.issuer)), e.issuer.Seed(), e.issuer.Public()), 0)
	pair := []byte(e.Shell(t, "cd /home/op/trusted; cat ca.pem ca.key"))
	e.ca = must(tls.X509KeyPair(pair, pair))

	for i, model := range []struct {
		name, key, credential string
		verify                func(t *testing.T, host string) (aged string)
	}{
		{"pki", "ssl/private.pem", "ssl/certificate.pem", e.verifyCertificate},
		{"ed25519", "server.seed", "server.jwt", e.verifyToken},
	} {
		t.Run(model.name, func(t *testing.T) {
			e.Shell(t, resetNodes)
			if out, code := e.asOperator(t, applies[i]); code != 0 || !strings.Contains(out, model.credential+" written") || remark.MatchString(out) {
				t.Fatalf("the first apply exits %d, and must write %s without a note or warning:\n%s", code, model.credential, out)
			}
			keys := map[string]bool{}
			for _, host := range nodes {
				model.verify(t, host)
				keys[e.read(t, host, model.key)] = true
			}
			if out, code := e.asOperator(t, applies[i]+" --strict --detailed-exitcode"); code != 0 || strings.Count(out, "\n") != 1 || len(keys) != len(nodes) {
				t.Errorf("%d keys, and the second apply exits %d:\n%s", len(keys), code, out)
			}

			e.Shell(t, fmt.Sprintf("printf %%s '%s' >/hosts/%s/etc/choria/%s", model.verify(t, nodes[1]), nodes[1], model.credential))
			e.expect(t, fmt.Sprintf("tar c --exclude '*.seed' site | ssh root@%s 'tar xo && /share/settle plan --no-state --as %[1]s site/%s.yaml'", nodes[1], model.name),
				0, model.credential+" is due for renewal")
			e.expect(t, applies[i], 0, `^\S*node2.example.net:\n~ provision#choria +changed +`+model.credential+` written$`)
			model.verify(t, nodes[1])
			if !keys[e.read(t, nodes[1], model.key)] {
				t.Error("the renewal has replaced the key")
			}
		})
	}
	const search = `cd /home/op/trusted; ls /hosts/*/var/lib/settle-ssh/sites/choria/pki.yaml || exit 2
		grep -rlF -e "$(cat issuer.seed)" -e "$(sed -n 12p ca.key)" /hosts`
	if out, code := e.Run(t, "sh", "-c", search); code != 1 {
		t.Errorf("the search for signing keys on the hosts exits %d:\n%s", code, out)
	}
}

// savedHelper matches the sentence that links to an example helper, with the link's target and the path of the copy.
var savedHelper = regexp.MustCompile("Save the helper \\[\\S+\\]\\((\\S+)\\) as `(\\S+)`")

// writePage makes the directories and files of the page, copies the helpers that it links to, and returns its applies.
func (e *enrollment) writePage(t *testing.T) (applies []string) {
	t.Helper()
	_, page, _ := strings.Cut(string(must(os.ReadFile("../../docs/servers/choria.md"))), "\n## Several servers\n")
	page, _, _ = strings.Cut(page, "\n## ")
	for _, block := range regexp.MustCompile("(?s)(?:<!-- file: (\\S+) -->\n)?```\\w+\n(.*?)```").FindAllStringSubmatch(page, -1) {
		switch {
		case block[1] != "":
			e.expect(t, "cat >"+block[1]+" <<'END'\n"+block[2]+"END", 0)
		case strings.HasPrefix(block[2], "settle apply"):
			applies = append(applies, strings.TrimSpace(block[2]))
		default:
			e.expect(t, block[2], 0)
		}
	}
	helpers := savedHelper.FindAllStringSubmatch(page, -1)
	if len(helpers) != 2 || len(applies) != 2 {
		t.Fatalf("the page has %d helpers and %d applies, want two of each", len(helpers), len(applies))
	}
	for _, helper := range helpers {
		text := must(os.ReadFile("../../docs/servers/" + helper[1]))
		e.expect(t, "cat >"+helper[2]+" <<'END'\n"+string(text)+"END", 0)
	}
	return applies
}

func (e *enrollment) read(t *testing.T, host, name string) string {
	t.Helper()
	return e.Shell(t, "cat /hosts/"+host+"/etc/choria/"+name)
}

// verifyCertificate checks that a host has a fresh certificate for its key. It returns a copy that is due for renewal.
func (e *enrollment) verifyCertificate(t *testing.T, host string) (aged string) {
	t.Helper()
	cert := must(tls.X509KeyPair([]byte(e.read(t, host, "ssl/certificate.pem")), []byte(e.read(t, host, "ssl/private.pem")))).Leaf
	roots := x509.NewCertPool()
	roots.AddCert(e.ca.Leaf)
	_, err := cert.Verify(x509.VerifyOptions{
		Roots: roots, DNSName: host, KeyUsages: []x509.ExtKeyUsage{x509.ExtKeyUsageClientAuth}, CurrentTime: time.Now().AddDate(0, 0, 80),
	})
	if err != nil || cert.IsCA {
		t.Errorf("%s: %v; is a CA: %v", host, err, cert.IsCA)
	}
	cert.NotBefore, cert.NotAfter = cert.NotBefore.AddDate(0, 0, -70), cert.NotAfter.AddDate(0, 0, -70)
	der := must(x509.CreateCertificate(rand.Reader, cert, e.ca.Leaf, cert.PublicKey, e.ca.PrivateKey))
	return string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der}))
}

// verifyToken is like verifyCertificate, for the host's token and seed.
func (e *enrollment) verifyToken(t *testing.T, host string) (aged string) {
	t.Helper()
	claims := must(tokens.ParseServerToken(e.read(t, host, "server.jwt"), e.issuer.Public()))
	key := ed25519.NewKeyFromSeed(must(hex.DecodeString(e.read(t, host, "server.seed"))))
	if claims.ChoriaIdentity != host || claims.PublicKey != fmt.Sprintf("%x", key.Public()) || claims.ExpiresAt.Before(time.Now().AddDate(0, 0, 360)) {
		t.Errorf("%s has %+v", host, claims)
	}
	claims.IssuedAt.Time, claims.ExpiresAt.Time = claims.IssuedAt.AddDate(0, 0, -300), claims.ExpiresAt.AddDate(0, 0, -300)
	return must(tokens.SignToken(claims, e.issuer))
}

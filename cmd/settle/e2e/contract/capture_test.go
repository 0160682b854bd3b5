//go:build linux

package contract_test

import (
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/settle-cm/settle/testdata/machine"
)

// captured is a machine with the image of testdata/capture, and a project in /share/site.
type captured struct {
	*machine.Machine
	t *testing.T
}

func startCaptured(t *testing.T, packages ...string) captured {
	t.Helper()
	m := captured{machine.StartOffline(t), t}
	if packages != nil {
		m.Install(t, strings.Join(packages, " "))
	}
	err := os.CopyFS(m.Share, os.DirFS("../../../../testdata/capture"))
	if err != nil {
		t.Fatal(err)
	}
	m.Shell(t, "mkdir /share/site; sh /share/image.sh")
	return m
}

// expect runs a script in the project, which has to end with a code and to print no secret.
func (m captured) expect(script string, code int, patterns ...string) string {
	m.t.Helper()
	out, got := m.Run(m.t, "sh", "-ec", "cd /share/site; export PATH=/share:$PATH SETTLE_IDENTITY=/share/site/key\n"+script)
	if got != code || strings.Contains(out, "hunter2") {
		m.t.Fatalf("%s\nexits %d, want %d and no secret:\n%s", script, got, code, out)
	}
	for _, pattern := range patterns {
		if !regexp.MustCompile("(?m)" + pattern).MatchString(out) {
			m.t.Errorf("%s\nprints no %s:\n%s", script, pattern, out)
		}
	}
	return out
}

const madeByHand = `new debconf#relay/name
new package#relay
new group#ops
changed user#relayd
new user#eve
new user#leaver
new file#/etc/relay/conf.d/a ${var.b}: #c
removed file#/etc/relay/conf.d/default
changed file#/etc/relay/other.conf
changed file#/etc/relay/relay.conf
new file#/etc/systemd/system/job.service
new file#/opt/job/run
new file#/opt/job/uploads
new file#/var/backups/job
new alternative#pager
new locale#C.UTF-8
new timezone#Asia/Tokyo
new service#job
changed service#suspend.target
`

const describeServer = `find /etc/relay /opt/job/run -type f ! -name '*.bak' -exec md5sum {} + | sort; stat -c '%U %a' /etc/relay/other.conf /opt/job /opt/job/*
	grep -E '^(eve|leaver):' /etc/shadow | cut -d: -f8; grep ^eve /etc/shadow | cut -d: -f2 | md5sum; id -nG eve relayd
	systemctl is-active job; systemctl is-enabled job suspend.target; readlink -f /etc/localtime /usr/bin/pager; debconf-show relay`

// A server that was built by hand becomes a project, which builds it again, and then follows further edits.
//
// An edit becomes lines only if they give the file byte for byte, and each is a setting that the file has once. The original is never downloaded. A
// hand edit of a declared line is not taken back. Of an edited file, only a secret line becomes a variable. Certificates, public keys and the lines
// of a package's original (for NAME.local, of NAME.conf) are no secret, and the list shows no content.
// A directory that a found file only names is declared empty. A removal in a directory such as conf.d is unsure.
// Jobs, apt sources and sysctl settings become files, because their types would add a second file.
// The first plan might turn the password mark ! into *, and update a stale /etc/timezone.
func TestCapture(t *testing.T) {
	t.Parallel()
	m, twin := startCaptured(t), startCaptured(t)
	m.expect("settle capture --detailed-exitcode", 0, `\Asince .*\n0 not covered, 0 unsure`)
	m.expect("install /share/settle /tmp; cd /tmp; runuser -u nobody ./settle capture", 77, "needs root")
	m.Shell(t, "sh /share/by-hand.sh")
	got := m.expect(`settle capture -o json | jq -r '.findings[] | .kind + " " + .id'; ls -A`, 0)
	if got != madeByHand {
		t.Errorf("got\n%swant\n%s", got, madeByHand)
	}
	m.expect("settle capture /opt/job/run --manifest /tmp/keyless.yaml", 1, "file#/opt/job/run is not written: it has a secret")
	m.expect(`python3 -c 'import fcntl, subprocess, sys
lock = open("/var/lib/dpkg/lock-frontend", "w"); fcntl.lockf(lock, fcntl.LOCK_EX)
sys.exit(subprocess.call(["/share/settle", "capture", "--all"]))'`, 75, "packages are being changed")
	m.expect("ssh-keygen -q -t ed25519 -N '' -f key; settle capture --all; cat captured/relay.yaml; ! grep -r -e hunter2 -e picture .", 0,
		"^nothing to do", "line: port 26", "notify: service#relay", "^  /opt/job/uploads ")
	m.expect("settle capture", 0, `\Asince .*\n0 not covered, 0 unsure`)

	err := os.CopyFS(twin.Share+"/site", os.DirFS(m.Share+"/site"))
	if err != nil {
		t.Fatal(err)
	}
	twin.expect("settle apply --strict; settle capture --detailed-exitcode", 0)
	twin.expect(describeServer, 0, regexp.QuoteMeta(m.expect(describeServer, 0)))
	m.checkLaterEdits()
	m.checkDeletedResource()
	twin.checkPendingChanges()
	twin.checkGaps()
}

// Only a site that answers gets a check, and a run that breaks the site is undone.
func TestCaptureProposesChecks(t *testing.T) {
	t.Parallel()
	m := startCaptured(t, "nginx")
	m.Shell(t, `rm /etc/nginx/sites-enabled/default; mkdir -p /srv/shop; echo '<title>Shop</title>' >/srv/shop/index.html; echo other >/srv/index.html
echo 'server { listen 127.0.0.1:18080; server_name shop.test; root /srv/shop; }
server { listen 127.0.0.1:18080; server_name moved.test; return 301 http://elsewhere.test:18080/; }
server { listen 127.0.0.1:18081; server_name down.test; return 502; }' >/etc/nginx/conf.d/sites.conf; systemctl restart nginx`)
	m.expect("ssh-keygen -q -t ed25519 -N '' -f key; settle capture -q --all; cat settle.yaml; grep -c address: settle.yaml; settle apply --strict", 0, "^2$",
		`"http://moved.test:18080/", address: 127.0.0.1, status: 301`,
		`^  site-shop-test-18080: \{url: "http://shop.test:18080/", address: 127.0.0.1, contains: "<title>Shop</title>"\}`, "2 checks passed")
	m.expect(`sed -i 's/address: 127.0.0.1/&, patience: 0/' settle.yaml; sed -i 's/srv.shop/srv/' files/etc/nginx/conf.d/sites.conf; settle apply`, 1, "passes again")
}

func (m captured) checkLaterEdits() {
	m.expect("echo 'limit 5' >>/etc/relay/relay.conf; usermod -aG adm relayd; settle capture -v --detailed-exitcode", 2,
		"^~ file#/etc/relay/relay.conf +1 line", "^~ user#relayd .*in adm", "generated +set aside: written while dpkg ran", "^2 not covered")
	m.expect("settle capture --all --ignore 'user#rel*'; cat captured/2*.yaml", 0, "wrote 1 resource", "line: limit 5", "notify: service#relay")
	m.expect("printf 'allow a\\nallow b\\n' | tee -a /etc/relay/relay.conf; settle capture /etc/relay/relay.conf", 1, "cannot be declared one by one")
	m.expect("echo '# more' >>/opt/job/run; settle capture /opt/job/run; settle plan --only file#/opt/job/run; ! grep -r hunter2 .", 0,
		"run.age +the previous text is in captured/replaced", "nothing to do")
	m.expect("unit=/etc/systemd/system/job.service; chmod 600 $unit; echo '# hunter2' >>$unit; settle capture $unit", 1, "is not encrypted")
	m.expect(`echo 'resources: [file: [/etc/motd: {content: "ours\n"}]]' >>settle.yaml; echo theirs >/etc/motd; settle capture /etc/motd /etc/shadow user#nobody2`, 1,
		"-theirs", `by hand, for file#/etc/motd at settle.yaml:\d+`, "shadow is not written", "nobody2 is not written")
}

// checkDeletedResource deletes a captured resource without own. Pruning leaves its object, and a capture lists it again.
func (m captured) checkDeletedResource() {
	m.expect(`mkdir /tmp/other; cd /tmp/other; groupadd auditors; settle capture -q group#auditors; test -z "$(grep -r -e own: -e prune: .)"; settle apply -q --adopt
		sed -i s/auditors/successors/ captured/accounts.yaml; settle apply --prune; settle capture`, 0,
		`^\+ group#successors +created`, `^\+ group#auditors `)
}

// checkPendingChanges changes the project without an apply. A capture must not take that back.
//
// A replaced source is encrypted again if it was. The clear source of a private file may gain only plain settings. With hosts, the sources are in
// files/HOST, and the name of a dot file begins with dot.
func (m captured) checkPendingChanges() {
	m.expect("sed -i 's/- leaver:/- successor:/' captured/accounts.yaml; settle capture -v", 0, "user#leaver +set aside: .* has left the manifest")
	m.expect(`unit=/etc/systemd/system/job.service; echo '# ours' >>files$unit
		sed -i 's/^password .*/secret hunter2/' /etc/relay/relay.conf; settle capture $unit /etc/relay/relay.conf`, 1,
		"is newer than the file on the machine", "a declared line was changed")
	m.expect("touch /etc/systemd/system/job.service; settle capture -q /etc/systemd/system/job.service", 0, "had changed since settle wrote")
	m.expect("mkdir /srv/site; cp .recipients /srv/site; cd /srv/site; settle capture /srv", 1, "/srv/site +it is the directory of the project")
}

func (m captured) checkGaps() {
	m.expect(`touch "$(printf '/etc/caf\351')"; mkdir /srv/many; (cd /srv/many; seq 300 | xargs touch); rm /var/log/dpkg.log*
		echo x >/etc/unread; chmod 0 /etc/unread; cd /; setpriv --bounding-set -dac_override,-dac_read_search settle capture`, 0,
		`/etc/caf.+xe9 +its name`, "/srv/many +it has more than 200", "dpkg.log +it is missing", "/etc/unread +it cannot be read", `^\+ package#relay`)
	m.expect("rm /etc/debian_version; cd /tmp; SETTLE_STATE_DIR=/tmp/other settle capture group#ops /etc/relay/generated; settle capture", 1,
		"nothing to do", "only on Debian and Ubuntu")
}

// checkCapture captures a machine into an empty directory. The objects have to be among the findings, and to be unchanged in the plan.
func (p *place) checkCapture(ids ...string) {
	p.t.Helper()
	out, _ := p.run(`cd "$(mktemp -d)"; ssh-keygen -q -t ed25519 -N '' -f key
		/share/settle capture --identity key -o json ` + strings.Join(ids, " ") + ` | jq -r '.plan.resources[] | .id + " " + .status'; grep -r hunter2 .`)
	for _, id := range ids {
		if !strings.Contains(out, id+" stable\n") || strings.Contains(out, "hunter2") {
			p.t.Errorf("%s is not captured as it is, or a secret shows:\n%s", id, out)
		}
	}
}

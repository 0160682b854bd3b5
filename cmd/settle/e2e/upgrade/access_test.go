//go:build linux

package upgrade

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/settle-cm/settle/testdata/machine"
)

func TestTheFirstRunClosesNoAccess(t *testing.T) {
	machine.Require(t)
	eachRelease(t, func(s site) {
		if !s.has("left-open") {
			s.Skip("no server of this release is recorded")
		}
		m := machine.StartOffline(s)
		m.Install(s, "sudo ufw")
		if err := os.CopyFS(filepath.Join(m.Share, "left-open"), os.DirFS(filepath.Join(s.dir, "left-open"))); err != nil {
			s.Fatal(err)
		}
		const show = "bash /share/left-open/server.sh show"
		const apply = "/share/settle apply --state-dir /var/lib/left-open /share/left-open/settle.yaml"
		m.Shell(s, "bash /share/left-open/server.sh load")
		before := m.Shell(s, show)
		ids := []string{"user#ci", "user#ben", "authorized_key#robot", "file#/etc/sudoers.d/ben", "ufw_rule#database"}
		for range 2 {
			out, code := m.Run(s, "sh", "-c", apply)
			for _, id := range ids {
				if code != 1 || !strings.Contains(out, "check:settle/unmet/"+id) {
					s.Errorf("exit %d, want 1 and %s as unmet:\n%s", code, id, out)
				}
			}
			if diff := cmp.Diff(before, m.Shell(s, show)); diff != "" {
				s.Fatalf("the upgrade has changed the server:\n%s", diff)
			}
		}

		// That release kept the keys of a declared user even with pruning.
		m.Run(s, "sh", "-c", apply+" --prune")
		m.Shell(s, "test -s /home/ci/.ssh/authorized_keys; test ! -e /etc/sudoers.d/ben")
	})
}

func TestRecordedAccessEndsWithItsDeclaration(t *testing.T) {
	const apply = "settle apply --detailed-exitcode keys/settle.yaml"
	eachReleaseWith(t, "keys", func(s site) {
		s.run(2, "sed -i '/- left:/d; /- sudo:/d; /- key:/d' keys/settle.yaml && "+apply)
		s.wantOutput("find keys -type f | LC_ALL=C sort", "keys/left.conf\nkeys/settle.yaml\nkeys/stays.conf\n")
	})
}

func TestTheFirstRunClosesRecordedAccess(t *testing.T) {
	machine.Require(t)
	eachReleaseWith(t, "granted", func(s site) {
		m := machine.StartOffline(s)
		m.Install(s, "sudo ufw")
		if err := os.CopyFS(filepath.Join(m.Share, "granted"), os.DirFS(filepath.Join(s.dir, "granted"))); err != nil {
			s.Fatal(err)
		}
		m.Shell(s, "bash /share/granted/server.sh load")
		m.Shell(s, "/share/settle apply --state-dir /var/lib/left-open /share/granted/settle.yaml")
		for _, closed := range []string{
			"test ! -e /etc/sudoers.d/ben",
			"test ! -s /home/ci/.ssh/authorized_keys",
			"test ! -s /home/deploy/.ssh/authorized_keys",
			`test -n "$(getent shadow ben | cut -d: -f8)"`, // the account has expired
			`test "$(grep -c 'tuple.* 5432 ' /etc/ufw/user.rules)" = 1 && grep -q 'tuple.* 203.0.113.10' /etc/ufw/user.rules`,
		} {
			m.Shell(s, closed)
		}
	})
}

// 0.12 has recorded each line as ending with its declaration, although it left a deleted line behind.
func TestTheFirstRunRemovesNoLine(t *testing.T) {
	machine.Require(t)
	eachReleaseWith(t, "granted", func(s site) {
		if s.release != "5c0b5bf" {
			s.Skip("this release is not 0.12")
		}
		m := machine.StartOffline(s)
		m.Install(s, "sudo ufw")
		if err := os.CopyFS(filepath.Join(m.Share, "granted"), os.DirFS(filepath.Join(s.dir, "granted"))); err != nil {
			s.Fatal(err)
		}
		const (
			show        = "bash /share/granted/server.sh show"
			apply       = "/share/settle apply --state-dir /var/lib/left-open /share/granted/settle.yaml"
			withLine    = "cp /share/granted/former.yaml /share/granted/settle.yaml; "
			withoutLine = "sed '/- line:/d' /share/granted/former.yaml >/share/granted/settle.yaml; "
		)
		m.Shell(s, "bash /share/granted/server.sh load")
		before := m.Shell(s, show)
		for _, manifest := range []string{withoutLine, withoutLine, withLine} {
			m.Shell(s, manifest+apply+" --detailed-exitcode")
			if diff := cmp.Diff(before, m.Shell(s, show)); diff != "" {
				s.Fatalf("the upgrade has changed the server:\n%s", diff)
			}
		}
		m.Shell(s, withoutLine+apply+"; test ! -s /etc/left-open.conf")
	})
}

//go:build linux

package upgrade

import (
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/settle-cm/settle/testdata/machine"
)

// eachReleaseWithRestoredSnapshot is eachRelease for the releases since 0.7, whose role backup installs restore-NAME.
// The test also gets the id of the recorded restore.
func eachReleaseWithRestoredSnapshot(t *testing.T, test func(s site, id string)) {
	t.Helper()
	eachRelease(t, func(s site) {
		if !s.has("backed-up") {
			s.Skip("the role backup of this release does not restore")
		}
		test(s, strings.TrimSpace(s.run(0, "basename backed-up/root/var/lib/settle-restore/*.json .json")))
	})
}

// printRecord reads a restore with the modules of the present role. Its argument is the id.
const printRecord = `
import sys
from pathlib import Path
import steps
record = steps.read_record(Path(f"root{steps.STATE}/{sys.argv[1]}.json"))
print(record.id, record.step, Path(f"root{steps.STAMP}").read_text().strip())
for swap in record.swaps:
    if swap.was_present:
        print(swap.kind, swap.aside)
    elif swap.kind == "file":
        print("new", swap.live)
for access in record.accesses:
    print(access.path, oct(access.former[2]), oct(access.wanted[2]))
`

func TestTheRecordOfARestoredSnapshotIsRead(t *testing.T) {
	if _, err := exec.LookPath("/usr/bin/python3"); err != nil {
		t.Skip("python3 is not installed")
	}
	const want = `ID end ID
mysql blog_old_ID
postgres shop_old_ID
file /.settle-restore-ID/old/srv/motd
file /.settle-restore-ID/old/srv/shop/added
new /srv/shop/deleted
file /.settle-restore-ID/old/srv/shop/upload
sqlite /.settle-restore-ID/old/srv/shop/app.db
/srv/shop 0o750 0o755
`
	eachReleaseWithRestoredSnapshot(t, func(s site, id string) {
		s.run(0, "cd backed-up && settle type add backup")
		s.wantOutput("cd backed-up && PYTHONPATH=types/backup/restore /usr/bin/python3 -BS -c '"+printRecord+"' "+id, strings.ReplaceAll(want, "ID", id))
	})
}

func TestARestoreOfAReleaseIsTakenBack(t *testing.T) {
	machine.Require(t)
	eachReleaseWithRestoredSnapshot(t, func(s site, id string) {
		m := machine.StartOffline(s)
		m.Install(s, "restic python3 sqlite3 postgresql mariadb-server openssh-client ca-certificates")
		// os.CopyFS would lose the modes.
		if out, err := exec.Command("cp", "-a", filepath.Join(s.dir, "backed-up"), m.Share).CombinedOutput(); err != nil {
			s.Fatalf("%v: %s", err, out)
		}
		wantData := func(want string) {
			s.Helper()
			if got := m.Shell(s, "bash /share/backed-up/data.sh show"); got != want {
				s.Fatalf("the data is %q, want %q", got, want)
			}
		}
		m.Shell(s, `cd /share/backed-up; bash data.sh start; bash data.sh load "$PWD"; /share/settle type add backup; /share/settle apply`)
		wantData("755\napp.db\ndeleted\nupload\n" + strings.Repeat("first\n", 5))

		// The recording has no repository, so the list of snapshots fails.
		list, _ := m.Run(s, "/usr/local/sbin/restore-main")
		for _, want := range []string{"saved: /.settle-restore-", "saved: the postgres database shop_old_", "saved: the mysql database blog_old_", "--back "} {
			if !strings.Contains(list, want+id) {
				s.Errorf("the list of restores lacks %q:\n%s", want+id, list)
			}
		}

		m.Shell(s, "/usr/local/sbin/restore-main --back "+id+" --yes")
		wantData("750\nadded\napp.db\nupload\n" + strings.Repeat("second\n", 5))
	})
}

//go:build linux

package crash

import (
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/settle-cm/settle/testdata/tier"
)

var undoStride = flag.Int("undo-stride", 12,
	"the distance between the system calls at which a run or an undo is hit; 1 tries all")

// shopManifest replaces a small and a large file, edits one, renames one with its directory, and reloads.
// The check fails with the version "broken".
const shopManifest = `name: shop
prune: true
vars: {version: old}
checks:
  site: {command: grep -qv broken root/conf, patience: 0}
resources:
  - file:
      - conf: {path: root/conf, content: "${var.version}\n", notify: exec#reload}
      - page: {path: "root/${var.version}/page", content: "page\n", parents: true, notify: exec#reload}
      - large: {path: root/large, content: "small\n", when: var.version != "old"}
  - line:
      - setting: {path: root/foreign, line: "version ${var.version}", match: ^version, notify: exec#reload}
  - exec:
      - reload: {command: cp root/conf root/loaded, refreshonly: true, undo: again}
`

// shop is a directory in which the old version of shopManifest has been applied.
type shop struct {
	*testing.T
	dir    string
	before string // see describe
	output strings.Builder
}

func newShop(t *testing.T) *shop {
	t.Helper()
	s := &shop{T: t, dir: t.TempDir()}
	if err := os.WriteFile(filepath.Join(s.dir, "settle.yaml"), []byte(shopManifest), 0o600); err != nil {
		t.Fatal(err)
	}
	s.expect(0, "mkdir root; seq 20000 >root/large; echo by hand >root/foreign; chmod 640 root/*; settle apply")
	s.before = s.describe()
	return s
}

// run returns the output and the exit code of a script.
func (s *shop) run(script string) (string, int) {
	cmd := exec.CommandContext(s.Context(), "sh", "-ec", script)
	cmd.Dir, cmd.Env = s.dir, append(os.Environ(), "SETTLE_STATE_DIR="+filepath.Join(s.dir, "state"))
	cmd.Env = append(cmd.Env, "XDG_STATE_HOME="+s.dir) // so the state does not travel, as on a server
	out, err := cmd.CombinedOutput()
	if cmd.ProcessState == nil {
		s.Fatal(err)
	}
	fmt.Fprintf(&s.output, "$ %s\n%s", script, out)
	return string(out), cmd.ProcessState.ExitCode()
}

func (s *shop) expect(code int, script string) string {
	s.Helper()
	out, got := s.run(script)
	if got != code {
		s.Fatalf("exit %d instead of %d:\n%s", got, code, &s.output)
	}
	return out
}

func (s *shop) describe() string {
	return s.expect(0, `{ find root -printf '%p %M\n'; find root -type f -exec cksum {} +; } | sort`)
}

func (s *shop) checkAsBefore() {
	s.Helper()
	if now := s.describe(); now != s.before {
		s.Fatalf("the files were\n%sand are\n%s\n%s", s.before, now, &s.output)
	}
}

// hit runs settle with a fault at a system call, and reports whether it came to that. Its commands are left
// alone, and have ended when hit returns: they share its output.
func (s *shop) hit(call, fault, arguments string) bool {
	s.run(fmt.Sprintf("strace -f -b execve -qq -o trace -e trace=%s -e inject=%[1]s:%s settle %s", call, fault, arguments))
	trace, err := os.ReadFile(filepath.Join(s.dir, "trace"))
	if err != nil {
		s.Fatal(err)
	}
	return strings.Contains(string(trace), "(INJECTED)") || strings.Contains(string(trace), "killed by SIGKILL")
}

// undoIfNew undoes the run of the version "new", if anything of it is left.
func (s *shop) undoIfNew(first string) {
	if !strings.Contains(s.expect(0, "settle undo --dry-run"), first) {
		s.expect(0, "settle undo --yes")
	}
}

func (s *shop) findFirstRun() string {
	names, err := filepath.Glob(filepath.Join(s.dir, "state/shop/undo/*"))
	if err != nil || len(names) != 1 {
		s.Fatalf("want one record, got %v: %v", names, err)
	}
	_, run, _ := strings.Cut(filepath.Base(names[0]), "_")
	return run
}

// mishaps have a fault hit one command, and go on as an admin or a timer would. The files then have to be as before.
var mishaps = map[string]func(s *shop, hit func(arguments string)){
	"a run is undone": func(s *shop, hit func(string)) {
		first := s.findFirstRun()
		hit("apply --var version=new")
		s.undoIfNew(first)
	},
	"a run is finished and undone": func(s *shop, hit func(string)) {
		first := s.findFirstRun()
		hit("apply --var version=new")
		s.expect(0, "settle apply --var version=new; grep -qx new root/loaded; test ! -e root/old")
		s.undoIfNew(first)
		s.undoIfNew(first) // after a failure, each of the two runs has a record
	},
	"a run that undoes itself is repeated": func(s *shop, hit func(string)) {
		hit("apply --var version=broken")
		s.expect(1, "settle apply --var version=broken")
	},
	"an undo is repeated": func(s *shop, hit func(string)) {
		first := s.findFirstRun()
		s.expect(0, "settle apply --var version=new")
		hit("undo --yes")
		s.undoIfNew(first)
	},
}

// Whichever write of a run or of an undo is the last, or finds the disk full, nothing is lost.
func TestUndoSurvives(t *testing.T) {
	tier.RequireLong(t, "it kills runs and undos at many system calls")
	if !hasStrace() {
		t.Skip("needs strace")
	}
	t.Parallel()
	const kill = "signal=KILL:when=%d"
	faults := map[string]string{"write": kill, "pwrite64": kill, "renameat": kill, "unlinkat": kill, "write,pwrite64": "error=ENOSPC:when=%d+"}
	for name, mishap := range mishaps {
		for call, fault := range faults {
			t.Run(name+"/"+call, func(t *testing.T) {
				t.Parallel()
				for n, wasHit := 1+len(name)%*undoStride, true; wasHit; n += *undoStride {
					s := newShop(t)
					mishap(s, func(arguments string) { wasHit = s.hit(call, fmt.Sprintf(fault, n), arguments) })
					s.checkAsBefore()
					s.expect(0, "settle apply")
					s.checkAsBefore()
				}
			})
		}
	}
}

func TestARecordThatCannotBeWrittenPreventsTheChange(t *testing.T) {
	t.Parallel()
	s := newShop(t)
	out := s.expect(1, "ulimit -f 100; settle apply --var version=new") // too little for a copy of the large file
	if want := "to apply without an undo record, pass --undo never"; !strings.Contains(out, want) {
		t.Errorf("want %q:\n%s", want, out)
	}
	s.expect(0, "test $(wc -l <root/large) = 20000; settle undo --yes")
	s.checkAsBefore()
}

func TestAFailingUndoBlocksNoRepair(t *testing.T) {
	t.Parallel()
	s := newShop(t)
	s.expect(0, "settle apply --var version=new; echo damage >>$(echo state/shop/undo/*/content-*)")
	s.expect(1, "settle undo --yes")
	s.expect(0, "grep -qx small root/large; grep -qx old root/loaded")
	s.expect(0, "settle apply --again --var version=repaired; grep -qx repaired root/loaded")
}

// A killed undo may have left an object half way, so its continuation compares none. That must not cost an edit by hand.
func TestAContinuedUndoLeavesWhatTheFirstHasLeft(t *testing.T) {
	t.Parallel()
	s := newShop(t)
	s.expect(0, `sed -i 's/command: cp root.conf root.loaded/command: sh reload/' settle.yaml
		echo 'cp root/conf root/loaded' >reload; settle apply --var version=new
		echo mine >>root/foreign; echo 'echo "cp root/conf root/loaded" >reload; kill -9 $PPID' >reload`)
	s.run("settle undo --yes")
	s.run("waitfor sh -c '! settle plan | grep \"still runs\"'; settle apply")
	s.expect(0, "grep -qx old root/loaded; grep -qx mine root/foreign; test $(wc -l <root/large) = 20000")
}

func TestUndoReturnsANameThatIsNoUTF8(t *testing.T) {
	t.Parallel()
	s := newShop(t)
	s.expect(0, `mkdir root/purged; echo x >root/purged/$(printf 'caf\351'); echo '  - file: [purged: {path: root/purged, ensure: directory, purge: true}]' >>settle.yaml`)
	s.before = s.describe()
	s.expect(0, "settle apply; test ! -e root/purged/caf*; settle undo --yes")
	s.checkAsBefore()
}

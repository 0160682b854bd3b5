//go:build linux

package upgrade

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

// eachReleaseWithTasks is eachRelease for the releases since 0.10, which have `settle task`.
func eachReleaseWithTasks(t *testing.T, test func(s site)) {
	t.Helper()
	eachRelease(t, func(s site) {
		if !s.has("tasks") {
			s.Skip("this release lacks settle task")
		}
		test(s)
	})
}

// Unpacking has given each file a new inode, so settle reads the files again and compares their SHA-256 digests.
func TestTheDigestsOfABuildAreKnown(t *testing.T) {
	eachReleaseWithTasks(t, func(s site) {
		before := s.changeTimes()
		s.run(0, "settle apply --strict --detailed-exitcode tasks/built.yaml")
		if diff := cmp.Diff(before, s.changeTimes()); diff != "" {
			s.Errorf("entries were changed:\n%s", diff)
		}
		s.run(2, "echo 'echo fine' >tasks/src/message && settle apply --strict --detailed-exitcode tasks/built.yaml")
		s.wantOutput("cat tasks/app tasks-built.log", "echo fine\nbuilt\npublished\nbuilt\npublished\n")
	})
}

func TestTheExecuteBitsOfABuildAreKnown(t *testing.T) {
	eachReleaseWithTasks(t, func(s site) {
		out := s.run(2, "chmod +x tasks/src/message && settle plan --detailed-exitcode tasks/built.yaml")
		if !strings.Contains(out, "input src/message became executable") {
			s.Errorf("the reason does not name only the new execute bit:\n%s", out)
		}
	})
}

func TestTheHoldOfATaskStays(t *testing.T) {
	eachReleaseWithTasks(t, func(s site) {
		const task = "settle task -f tasks/release.yaml "
		s.run(0, task+"lint --var version=2")
		if out := s.run(1, task+"deploy --var version=2"); !strings.Contains(out, "held: exec#deploy") {
			s.Errorf("the release is not held:\n%s", out)
		}
		s.run(0, task+"deploy --var version=3")
		s.wantOutput("cat tasks-release.log", "1\n2\n3\n")
	})
}

func TestTheOpenUndoRecordOfATaskIsContinued(t *testing.T) {
	eachReleaseWithTasks(t, func(s site) {
		s.wantOutput("cat tasks/app.conf tasks/loaded", "443\n8080\n")
		// An open record is continued for only one day, and the recording is older.
		s.run(0, `sed -Ei 's/("run":")[0-9T]+Z/\1'"$(date -u +%Y%m%dT%H%M%SZ)/" state/tasks-open/undo/*.open/log`)
		s.wantMention(65, "settle apply tasks/open.yaml --var port=443", "exec#reload: it has no undo")
		s.run(0, "sed -i 's/refreshonly: true/&, pins: exec#configure/' tasks/open.yaml") // the upgrade step, for the same result
		s.run(1, "settle apply tasks/open.yaml --var port=443")
		s.run(0, "settle undo --yes --force tasks/open.yaml") // the task and the apply count as one run
		s.wantOutput("cat tasks/app.conf", "8080\n")
	})
}

func TestAnOutputThatAKillLeftAsideIsKept(t *testing.T) {
	eachReleaseWith(t, "tasks/aside.yaml", func(s site) {
		s.wantOutput("cat tasks/parser.c tasks/.settle-aside-*/parser.c~", "half\necho good\nmy own fix\n")
		s.run(1, "settle apply tasks/aside.yaml") // the command leaves the edit untouched
		s.wantOutput("cat tasks/parser.c; find tasks -name '.settle-aside-*'", "echo good\nmy own fix\n")
		s.wantOutput("cat state/.backup/*/mnt/tasks/parser.c.interrupted", "half\n")
	})
}

// git clean -X deletes the moved file. Since 0.11, the state has a copy.
func TestAnOutputThatWasDeletedWhileAsideIsKept(t *testing.T) {
	eachReleaseWithTasks(t, func(s site) {
		if !strings.Contains(s.run(0, "find state -name '*-aside-*'"), ".backup/") {
			s.Skip("this release made no copy")
		}
		s.run(1, "rm -r tasks/.settle-aside-* && settle apply tasks/aside.yaml")
		s.wantOutput("cat tasks/parser.c; find state/.backup -name '*-aside-*'", "echo good\nmy own fix\n")
	})
}

//go:build linux

package upgrade

import (
	"strings"
	"testing"
)

// eachReleaseWithUndo is eachRelease for the releases since 0.4.
func eachReleaseWithUndo(t *testing.T, test func(s site)) {
	t.Helper()
	eachRelease(t, func(s site) {
		if !s.has("undoable") {
			s.Skip("this release has no undo")
		}
		test(s)
	})
}

func TestAMachineWithUndoRecordsStaysConverged(t *testing.T) {
	eachReleaseWithUndo(t, func(s site) {
		s.run(0, "settle apply --strict --detailed-exitcode undoable/settle.yaml")
		s.wantOutput("cat undoable.log", "stage 1\nstage 2\n")
	})
}

func TestTheRunsOfAReleaseAreUndone(t *testing.T) {
	eachReleaseWithUndo(t, func(s site) {
		s.run(0, "settle undo --yes undoable/settle.yaml")
		s.wantOutput("cd undoable; ls . parts", ".:\napp.conf\ncurrent\nforeign.conf\nlarge\nparts\nsettle.yaml\n\nparts:\n1.conf\n")
		s.wantOutput("cd undoable; stat -c %a app.conf; cat app.conf foreign.conf", "640\nstage 1\nkept=1\nstage=1\n")
		s.wantOutput("cd undoable; readlink current; grep -cx line large", "parts/1.conf\n20000\n")
		s.wantOutput("cat undoable.log", "stage 1\nstage 2\nstage 1\n")

		s.run(0, "settle undo --yes undoable/settle.yaml")
		s.wantOutput("cd undoable; ls; cat foreign.conf", "foreign.conf\nlarge\nsettle.yaml\nkept=1\nstage=0\n")
	})
}

func TestAHoldOfAReleaseStillHolds(t *testing.T) {
	eachReleaseWithUndo(t, func(s site) {
		if out := s.run(1, "settle apply held/settle.yaml --var port=443"); !strings.Contains(out, "held: file#conf") {
			s.Errorf("the undone change is not held:\n%s", out)
		}
		s.wantOutput("cat held.log", "listen 8080\nlisten 443\nlisten 8080\n")
	})
}

func TestACorrectionEndsAHoldOfARelease(t *testing.T) {
	eachReleaseWithUndo(t, func(s site) {
		apply := "settle apply --strict --detailed-exitcode held/settle.yaml --var port=8081"
		if !s.has("access") { // 0.4 stored no cause, so its hold counts as the hold of `settle undo`
			s.run(1, apply)
			apply += " --again"
		}
		s.run(2, apply)
		s.wantOutput("cat held/live.conf", "listen 8081\n")
	})
}

func TestAKilledRunOfAReleaseGetsItsVerdict(t *testing.T) {
	eachReleaseWithUndo(t, func(s site) {
		s.wantOutput("cat unjudged/app.conf", "listen 443\n")
		// A killed run waits only one day for its verdict, and the recording is older.
		s.run(0, `sed -Ei 's/("run":")[0-9T]+Z/\1'"$(date -u +%Y%m%dT%H%M%SZ)/" state/unjudged/undo/*.open/log`)
		s.run(1, "settle apply unjudged/settle.yaml --var port=443")
		s.wantOutput("cat unjudged/app.conf", "listen 8080\n")
	})
}

//go:build linux

package upgrade

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

// eachReleaseWithBuilds is eachRelease for the releases since 0.9, which have `generates`, `closes` and `undo --sticky`.
func eachReleaseWithBuilds(t *testing.T, test func(s site)) {
	t.Helper()
	eachRelease(t, func(s site) {
		if !s.has("builds") {
			s.Skip("this release lacks generates, closes and undo --sticky")
		}
		test(s)
	})
}

// firstBuild is what the release has written into builds.log.
const firstBuild = "built\nlinked\npublished\nannounced\n"

// 0.9 has recorded neither execute bits nor symlinks, so their absence from a record must not count as a change.
func TestAnUpgradeRunsNoBuildAgain(t *testing.T) {
	eachReleaseWithBuilds(t, func(s site) {
		s.run(0, "cd builds; test -x src/compile && test -x dist/app && test -L src/message && test -L dist/current && test -L latest")
		before := s.changeTimes()
		for _, command := range []string{"plan", "apply", "apply"} { // the second apply reads what the first has recorded
			if out := s.run(0, "settle "+command+" --strict --detailed-exitcode builds/converged.yaml"); strings.Contains(out, "note:") {
				s.Errorf("%s prints a note:\n%s", command, out)
			}
		}
		s.wantOutput("cat builds.log", firstBuild)
		if diff := cmp.Diff(before, s.changeTimes()); diff != "" {
			s.Errorf("entries were changed:\n%s", diff)
		}
	})
}

func TestTheOutputsOfABuildAreKnown(t *testing.T) {
	eachReleaseWithBuilds(t, func(s site) {
		s.run(0, "echo damaged >builds/dist/app && settle apply --strict builds/converged.yaml")
		s.wantOutput("sh builds/latest; grep -c built builds.log; grep -c published builds.log", "good\n2\n1\n")
	})
}

func TestTheInputsOfABuildAreKnown(t *testing.T) {
	eachReleaseWithBuilds(t, func(s site) {
		s.run(0, "echo better >builds/src/english && settle apply --strict builds/converged.yaml")
		s.wantOutput("sh builds/latest; cat builds.log", "better\n"+firstBuild+firstBuild)
	})
}

// If the executable or the symlink counted as a corrected input, the upgrade would deploy the undone release again.
func TestAnUpgradeIsNoCorrectionOfAHeldInput(t *testing.T) {
	eachReleaseWithBuilds(t, func(s site) {
		const apply = "settle apply builds/held.yaml --var stage=2"
		for range 2 {
			if out := s.run(1, apply); !strings.Contains(out, "held: exec#release") {
				s.Errorf("the release is not held:\n%s", out)
			}
		}
		s.run(0, "echo corrected >builds/src/english && "+apply)
		s.wantOutput("cat builds-held.log", "1 good\n2 good\n2 corrected\n")
	})
}

func TestAnOwedCleanupRunsBeforeItsOpener(t *testing.T) {
	eachReleaseWithBuilds(t, func(s site) {
		s.run(0, "test -e cleanup/maintenance && settle owed cleanup/settle.yaml | grep exec#up")
		s.run(2, "settle apply --detailed-exitcode cleanup/settle.yaml")
		s.run(0, "settle apply --strict --detailed-exitcode cleanup/settle.yaml")
		s.wantOutput("cat cleanup.log; ls cleanup", "down\nup\ndown\nup\nmigrated\nsettle.yaml\n")
	})
}

func TestAStickyHoldOutlastsAnEdit(t *testing.T) {
	eachReleaseWithBuilds(t, func(s site) {
		out := s.run(1, `sed -i 's/"version 2/"version 3/' sticky/settle.yaml && settle apply sticky/settle.yaml`)
		if !strings.Contains(out, "held: file#conf") {
			s.Errorf("the file is not held:\n%s", out)
		}
		s.wantOutput("cat sticky/app.conf", "version 1\n")
		s.run(0, "settle apply --again sticky/settle.yaml")
		s.wantOutput("cat sticky/app.conf", "version 3\n")
	})
}

func TestAHigherAgainEndsAStickyHold(t *testing.T) {
	eachReleaseWithBuilds(t, func(s site) {
		s.run(0, "sed -i 's/^again: 1/again: 2/' sticky/settle.yaml && settle apply sticky/settle.yaml")
		s.wantOutput("cat sticky/app.conf", "version 2\n")
	})
}

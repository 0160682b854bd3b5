//go:build linux

package upgrade

import (
	"strings"
	"testing"
)

// eachReleaseWithFacts is eachRelease for the releases since 0.3, which also have types with a
// program, late removals and an index in each backup.
func eachReleaseWithFacts(t *testing.T, test func(s site)) {
	t.Helper()
	eachRelease(t, func(s site) {
		if !s.has("late") {
			s.Skip("this release has no declared facts")
		}
		s.writeEdition("typed/settle.yaml", "standing/settle.yaml", "late/settle.yaml")
		test(s)
	})
}

func TestTheObjectsOfAProgramAreKnown(t *testing.T) {
	eachReleaseWithFacts(t, func(s site) {
		s.run(0, "settle apply --strict --prune --detailed-exitcode typed/settle.yaml")
		s.run(2, "sed -i /beta/d typed/settle.yaml && settle apply --strict --prune --detailed-exitcode typed/settle.yaml")
		s.wantOutput("cat typed.log; ls typed/*.flag", "api beta\ntyped/web-dark.flag\n")
	})
}

func TestTheAgeOfAFailureIsKnown(t *testing.T) {
	eachReleaseWithFacts(t, func(s site) {
		s.run(1, "settle apply standing/settle.yaml || settle apply standing/settle.yaml") // both runs skip exec#check
		if !s.has("standing/leaver.conf") {
			s.Error("the failure that began after the file had left does not hold its removal back")
		}
	})
}

func TestAnOldFailureHoldsNoRemovalBack(t *testing.T) {
	eachReleaseWithFacts(t, func(s site) {
		s.run(0, "grep -q ^fail_fast: standing/settle.yaml || echo 'fail_fast: false' >>standing/settle.yaml")
		s.run(1, "rm standing/broken && settle apply standing/settle.yaml")
		s.wantOutput("ls standing", "settle.yaml\nstays.conf\n")
	})
}

func TestTheIndexOfABackupIsRead(t *testing.T) {
	eachReleaseWithFacts(t, func(s site) {
		if out := s.run(0, "settle restore "+s.findBackup("late/conf/early")); strings.Contains(out, "lacks") {
			s.Errorf("the backup counts as one without an index:\n%s", out)
		}
		s.wantOutput("cd late/conf; stat -c %a early; cat early; readlink link", "640\nstray\napp.conf\n")
	})
}

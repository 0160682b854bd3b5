//go:build linux

package upgrade

import (
	"strings"
	"testing"
)

// eachReleaseWithReplacedDefaults is eachRelease for the recordings in which an `environment` has replaced its defaults.
func eachReleaseWithReplacedDefaults(t *testing.T, test func(s site)) {
	t.Helper()
	eachRelease(t, func(s site) {
		if !s.has("merged") {
			s.Skip("this recording has no environment under defaults")
		}
		test(s)
	})
}

func TestMergedDefaultsAndARelativePathRunNoCommandAgain(t *testing.T) {
	const recorded = "build arm \nkey\npublish test \n"
	eachReleaseWithReplacedDefaults(t, func(s site) {
		for _, command := range []string{"plan", "apply", "apply"} { // the second apply reads what the first has recorded
			if out := s.run(0, "settle "+command+" --strict --detailed-exitcode merged/built.yaml"); strings.Contains(out, "note:") {
				s.Errorf("%s prints a note:\n%s", command, out)
			}
		}
		s.wantOutput("cat merged/built.log", recorded)
		s.run(2, "settle apply --detailed-exitcode merged/built.yaml --var flags=shared")
		s.wantOutput("cat merged/built.log", recorded+"build arm shared\nlocal\npublish test shared\n")
	})
}

func TestMergedDefaultsAndARelativePathEndNoHold(t *testing.T) {
	eachReleaseWithReplacedDefaults(t, func(s site) {
		for range 2 { // the second apply reads what the first has stored
			if out := s.run(1, "settle apply merged/held.yaml --var version=2"); !strings.Contains(out, "held: ") {
				s.Errorf("the release is not held:\n%s", out)
			}
		}
		s.wantOutput("cat merged/held.log", "1\n2\n")
		s.run(0, "settle apply merged/held.yaml --var version=2 --var flags=fixed")
		s.wantOutput("cat merged/live", "2fixed\n")
	})
}

//go:build linux

package upgrade

import (
	"strings"
	"testing"
)

// changeHash stands in for a release whose library types differ, which changes the hash of a manifest that uses one.
const changeHash = `sed -i 's/"hash":"/&0/g' `

func TestALockOutStaysHeldWhenTheLibraryChanges(t *testing.T) {
	eachReleaseWithAccess(t, func(s site) {
		const apply = "settle apply access/settle.yaml --var key=none"
		s.run(0, changeHash+"state/access/hold")
		for range 2 { // the first apply stores the digests that a hold of 0.7 or earlier lacks
			if out := s.run(1, apply); !strings.Contains(out, "held: file#keys") || !strings.Contains(out, "apply --again") {
				s.Errorf("the lock-out is not held, or the advice is missing:\n%s", out)
			}
		}
		out := s.run(0, "echo '# edited' >>access/settle.yaml && settle plan access/settle.yaml --var key=none")
		if !strings.Contains(out, "ends, because the manifest or one of its values has changed") {
			s.Errorf("a later edit does not end the hold:\n%s", out)
		}
	})
}

func TestTwoHoldsStayWhenTheLibraryChanges(t *testing.T) {
	eachReleaseWithAlerts(t, func(s site) {
		s.run(1, changeHash+"state/two-holds/hold && settle apply two-holds/settle.yaml --var web=bad --var mail=bad")
		s.wantOutput("cd two-holds; cat web.conf mail.conf", "good\ngood\n")
		const listFaults = "settle check two-holds/settle.yaml | grep -o 'run:held:*'"
		s.wantOutput(listFaults, "run:held\nrun:held:\n")
		s.run(1, "settle apply two-holds/settle.yaml --var mail=bad")
		s.wantOutput(listFaults, "run:held:\n")
	})
}

func TestAHoldStaysWhenTheKeyHoldIsAdded(t *testing.T) {
	eachReleaseWithTasks(t, func(s site) {
		s.run(0, "for file in tasks/release.yaml pipeline/held.yaml; do echo 'hold: release' >>$file; done")
		for _, call := range []string{"settle task -f tasks/release.yaml deploy --var version=2", "settle apply pipeline/held.yaml"} {
			for range 2 { // the first call records the release
				if out := s.run(1, call); !strings.Contains(out, "held: exec#") || strings.Contains(out, "ends, because") {
					s.Errorf("the release is not held:\n%s", out)
				}
			}
		}
		s.run(0, "settle task -f tasks/release.yaml deploy --var version=3")
		s.wantOutput("cat tasks-release.log", "1\n2\n3\n")
		s.run(0, "echo 'good again' >pipeline/source && settle apply pipeline/held.yaml")
		s.wantOutput("cat pipeline/live", "good again\n")
	})
}

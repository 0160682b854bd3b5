//go:build linux

package upgrade

import (
	"strings"
	"testing"
)

// eachReleaseWithAccess is eachRelease for the releases since 0.5, which also copy roles and gather facts.
func eachReleaseWithAccess(t *testing.T, test func(s site)) {
	t.Helper()
	eachRelease(t, func(s site) {
		if !s.has("access") {
			s.Skip("this release lacks the key access")
		}
		test(s)
	})
}

func TestTheListOfAccessIsRemembered(t *testing.T) {
	eachReleaseWithAccess(t, func(s site) {
		memory := s.run(0, "cat state/access/access")
		out := s.run(0, "settle apply --strict --detailed-exitcode -o json access/settle.yaml")
		if strings.Contains(out, `"admin"`) {
			s.Errorf("the list counts as new, and is tested:\n%s", out)
		}
		s.wantOutput("cat state/access/access", memory)
	})
}

func TestTheHoldOfALockOutStillHolds(t *testing.T) {
	eachReleaseWithAccess(t, func(s site) {
		if out := s.run(1, "settle apply access/settle.yaml --var key=none"); !strings.Contains(out, "held: file#keys") {
			s.Errorf("the lock-out is not held:\n%s", out)
		}
		s.run(0, "grep -q ssh-ed25519 access/authorized_keys")
	})
}

func TestTheCauseOfAHoldIsKnown(t *testing.T) {
	eachReleaseWithAccess(t, func(s site) {
		s.run(2, `sed -i 's/"listen 80"/listen/' held/settle.yaml && settle apply --strict --detailed-exitcode held/settle.yaml --var port=443`)
		s.wantOutput("cat held/live.conf", "listen 443\n")
	})
}

func TestTheFormerFormOfACheckIsKnown(t *testing.T) {
	eachReleaseWithAccess(t, func(s site) {
		// The edited check has never passed, so only its former form shows that the run has broken something.
		s.run(1, `sed -i 's/"listen 80"/"listen 90"/' held/settle.yaml && settle apply held/settle.yaml --var port=444`)
		s.wantOutput("tail -n 2 held.log", "listen 444\nlisten 8080\n")
	})
}

func TestTheOriginsOfCopiedRolesAreKnown(t *testing.T) {
	eachReleaseWithAccess(t, func(s site) {
		s.wantOutput(`cd copied; settle type list | awk 'NR > 1 { print $1, $2, $3 }'`, "job unedited catalogue\nmotd unedited ../roles\n")
		s.run(0, "cd copied; settle apply --strict --detailed-exitcode")
		s.run(2, "cd copied; settle type update motd --ref v2 && settle apply --strict --detailed-exitcode")
		s.wantOutput("cat copied.motd", "welcome\n")
		s.run(73, "cd copied; echo '# edited' >>types/job/type.yaml; settle type update job")
	})
}

func TestTheFileOfFactsIsRead(t *testing.T) {
	eachReleaseWithAccess(t, func(s site) {
		settle, gathered := s.installStandIn(), s.run(0, "cat peers/hosts.facts.yaml")
		s.run(0, settle+" apply --strict --detailed-exitcode peers/settle.yaml")
		s.run(2, "rm hosts/web3/tokens; "+settle+" apply --strict --detailed-exitcode --limit web3 peers/settle.yaml")
		s.wantOutput("cat hosts/web3/tokens", "token of web3, token of web4\n")
		s.run(0, settle+" gather peers/settle.yaml")
		s.wantOutput("cat peers/hosts.facts.yaml", gathered)
	})
}

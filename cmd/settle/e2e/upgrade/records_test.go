//go:build linux

package upgrade

import (
	"path/filepath"
	"testing"
)

// eachPruningRelease is eachRelease for the releases that record what they create.
func eachPruningRelease(t *testing.T, test func(s site)) {
	t.Helper()
	eachRelease(t, func(s site) {
		if !s.has("created") {
			s.Skip("this release does not prune")
		}
		s.writeEdition("created/settle.yaml", "hosted/settle.yaml")
		test(s)
	})
}

func TestWhatAReleaseCreatedIsPruned(t *testing.T) {
	eachPruningRelease(t, func(s site) {
		s.run(0, `cd created; echo '{edition: 3, name: created, prune: true, resources: [exec: [other: {command: "true"}]]}' >settle.yaml; settle apply`)
		s.wantOutput("cd created; ls; cat private.conf", "private.conf\nsettle.yaml\npassword=hidden\n")
	})
}

// installStandIn returns the command for a settle whose ssh reaches the directories in hosts.
func (s site) installStandIn() string {
	s.Helper()
	standin, err := filepath.Abs(filepath.Join(top, "testdata", "ssh"))
	if err != nil {
		s.Fatal(err)
	}
	s.run(0, "mkdir tools && cp -r '"+standin+"/bin' tools && cp '"+standin+"/standin' tools/ssh")
	return "WORK=/mnt PATH=/mnt/tools:$PATH settle"
}

func TestAHostKeepsItsDirectory(t *testing.T) {
	eachPruningRelease(t, func(s site) {
		settle := s.installStandIn()
		s.run(0, "echo new >hosted/README")
		for _, command := range []string{"plan", "apply", "apply"} {
			s.run(0, settle+" "+command+" --detailed-exitcode --allow-relative --ssh web1 hosted/settle.yaml")
		}
		s.wantOutput("cat hosted.log hosts/web1/state-ssh/sites/hosted/key", "made\nkey\n")
	})
}

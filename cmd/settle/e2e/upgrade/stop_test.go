//go:build linux

package upgrade

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

// writeEdition takes the upgrade step for manifests that lack `edition: 3`.
func (s site) writeEdition(manifests ...string) {
	s.Helper()
	for _, name := range manifests {
		s.run(0, "grep -qx 'edition: 3' "+name+" || sed -i -e '/^edition:/d' -e '1a edition: 3' "+name)
	}
}

// stopMessage is a part of the one-time stop's refusal.
const stopMessage = "0.11 or earlier made the last apply here"

// hasPresentRules reports whether the release is 0.12 or later, whose state causes no stop.
func (s site) hasPresentRules() bool { return s.has("travels") }

// eachKeylessRelease is eachRelease for the recordings that have the folder keyless.
func eachKeylessRelease(t *testing.T, test func(s site)) {
	t.Helper()
	eachRelease(t, func(s site) {
		if !s.has("keyless") {
			s.Skip("this recording lacks the folder keyless")
		}
		test(s)
	})
}

func TestCommandsAndPlainFilesAreNotStopped(t *testing.T) {
	eachKeylessRelease(t, func(s site) {
		s.run(0, "settle apply --strict --detailed-exitcode keyless/plain.yaml")
		s.wantOutput("cat keyless/plain.log", "built\n")
	})
}

func TestAManifestWithJinjaIsStoppedOnce(t *testing.T) {
	const apply = "settle apply keyless/jinja.yaml"
	for name, review := range map[string]string{
		"the key":      "sed -i '1a edition: 3' keyless/jinja.yaml && " + apply + " && sed -i /^edition:/d keyless/jinja.yaml",
		"a saved plan": "settle plan keyless/jinja.yaml --out jinja.json && settle apply --plan jinja.json",
	} {
		t.Run(name, func(t *testing.T) {
			eachKeylessRelease(t, func(s site) {
				for range 2 { // neither the refusal nor a task ends the stop
					if out := s.run(69, apply); !strings.Contains(out, stopMessage) {
						s.Errorf("the apply is refused for another cause:\n%s", out)
					}
					s.run(0, "settle task -f keyless/jinja.yaml lint")
				}
				s.wantOutput("cat keyless/jinja.conf", "tls off\n")
				s.run(0, review)
				s.run(0, apply+" --detailed-exitcode")
				s.wantOutput("cat keyless/jinja.conf", "tls on\n")
			})
		})
	}
}

func TestEdition2IsRefusedBeforeAnyChange(t *testing.T) {
	eachRelease(t, func(s site) {
		if !s.has("late") || !strings.Contains(s.run(0, "cat late/settle.yaml"), "\nedition: 2\n") {
			s.Skip("this recording has no manifest of edition 2")
		}
		before := s.changeTimes()
		if out := s.run(65, "settle apply late/settle.yaml"); !strings.Contains(out, "delete the key") {
			s.Errorf("the refusal lacks the upgrade step:\n%s", out)
		}
		if diff := cmp.Diff(before, s.changeTimes()); diff != "" {
			s.Errorf("entries were changed:\n%s", diff)
		}
	})
}

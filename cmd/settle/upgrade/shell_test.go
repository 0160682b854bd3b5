//go:build linux

package upgrade

import (
	"strings"
	"testing"
)

// chosenShell is the line of a plan for a text with several commands. Releases before 0.12 started such a text without -e.
const chosenShell = "shell: /bin/sh -e -c"

func TestTheOptionsOfAShellTextRunNoCommandAgain(t *testing.T) {
	eachReleaseWithReplacedDefaults(t, func(s site) {
		s.run(0, "settle apply --strict --detailed-exitcode merged/built.yaml")
		if out := s.run(0, "echo better >merged/source && settle plan -v merged/built.yaml"); !strings.Contains(out, "pipefail") {
			s.Errorf("no recorded command gets an option:\n%s", out)
		}
	})
}

func TestTheOptionsOfAShellTextEndNoHold(t *testing.T) {
	eachReleaseWithUndo(t, func(s site) {
		s.run(1, "settle apply held/settle.yaml --var port=443")
		s.wantOutput("cat held.log", "listen 8080\nlisten 443\nlisten 8080\n")
		if out := s.run(0, "settle plan -v --again held/settle.yaml --var port=8081"); !strings.Contains(out, chosenShell) {
			s.Errorf("no command of the held release gets an option:\n%s", out)
		}
	})
}

//go:build linux

package upgrade

import (
	"strings"
	"testing"
)

// chosenShell is the line of a plan for a text with several commands. Releases before 0.12 started such a text without -e.
const chosenShell = "shell: /bin/bash --norc -p -e -c"

// Earlier releases started every shell text with the words that `shell: [/bin/sh, -c]` gives today. So the test records a
// success with that key, and then deletes the key. The recorded build shows that the digest of those words is unchanged.
func TestTheOptionsOfAShellTextRunNoCommandAgain(t *testing.T) {
	const manifest = `- exec: [two: {provider: shell, shell: [/bin/sh, -c], command: "cat src/english; echo ran >>two.log", inputs: src/english}]`
	eachReleaseWithBuilds(t, func(s site) {
		s.run(0, "settle apply --strict --detailed-exitcode builds/converged.yaml")
		s.wantOutput("cat builds.log", firstBuild)

		s.run(0, "echo '"+manifest+"' >builds/two.yaml && settle apply builds/two.yaml && sed -i 's/ shell: [^]]*],//' builds/two.yaml")
		s.run(0, "settle apply --strict --detailed-exitcode builds/two.yaml")
		s.wantOutput("cat builds/two.log", "ran\n")
		if out := s.run(0, "echo better >builds/src/english && settle plan -v builds/two.yaml"); !strings.Contains(out, chosenShell) {
			s.Errorf("the command gets no option:\n%s", out)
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

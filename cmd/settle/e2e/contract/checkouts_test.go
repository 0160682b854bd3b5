//go:build linux

package contract_test

import (
	"fmt"
	"math/rand/v2"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/settle-cm/settle/testdata/tier"
)

// checkoutProject is a script that writes a project into the git checkouts 0 and 1, which share a state. dist/app prints
// the number in src/main.go, and also contains the commit. dist/tool is a copy of src/tool, with its mode. If the file ../kill
// exists, the build kills settle.
const checkoutProject = `git init -q; mkdir src; echo dist >.gitignore; echo tool >src/tool
echo 'package main; func main() { println(0) }' >src/main.go
printf 'module app\ngo 1.21\n' >go.mod
cat >compile <<'END'
echo "echo $(tr -dc 0-9 <src/main.go) >&2 # $PWD $(git rev-parse HEAD)" >dist/app; chmod +x dist/app
END
cat >link <<'END'
echo "int main() { write(2, \"$(tr -dc 0-9 <src/main.go)$PWD $(git rev-parse HEAD)\", 1); }" | cc -w -include unistd.h -xc -o dist/app -
END
printf 'dist/app: src/main.go\n\tsh link\n' >Makefile
cat >build <<END
if [ -e ../kill ]; then rm ../kill; kill -9 \$PPID \$\$; fi
mkdir -p dist; cp -p src/tool dist/tool; $BUILD
END
cat >settle.yaml <<'END'
name: site
defaults:
  exec: {provider: shell}
resources:
  - exec:
      - build: {command: . ./build, shell: [/bin/sh, -ec], inputs: src, generates: dist}
      - publish: {command: rm -rf ../live; cp -Rp dist ../live, inputs: dist, relocatable: true}
      - mirror: {command: rm -rf ../mirror; cp -Rp dist ../mirror, refreshonly: true, subscribe: exec#build}
END
git add -A; ` + commitAll + `; git clone -q . ../1; (cd ../1; ` + commitAll + ` -m other)`

const commitAll = "git -c user.name=a -c user.email=a@example.org commit -q --allow-empty -am a"

// restoreOfEdit matches the command that a note gives for a replaced output.
var restoreOfEdit = regexp.MustCompile(`to get the previous content back, run (.*)`)

// TestBuildsInTwoCheckouts applies random events to a project whose program depends on the commit. A correct file must never
// fail an apply, a damaged file must never be published, an edited script must never be lost, and no file may stay backdated.
func TestBuildsInTwoCheckouts(t *testing.T) {
	commands := []string{"sh compile", "make", "go build -buildvcs=true -o dist/app ./src"}
	for _, command := range tier.Choose(commands[:2], commands) {
		name := strings.Fields(command)[0]
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			for _, program := range []string{"git", "cc", name} {
				if _, err := exec.LookPath(program); err != nil {
					t.Skip(err)
				}
			}
			h := &buildHistory{t: t, command: command, dir: t.TempDir(), random: rand.New(rand.NewPCG(1, uint64(len(name))))}
			h.mustRun("mkdir 0")
			h.dir = filepath.Join(h.dir, "0")
			if strings.HasPrefix(command, "go ") {
				h.mustRun("go telemetry off") // its background process would write into HOME after the test
			}
			h.mustRun(checkoutProject)
			h.mustRun("settle apply")
			for range tier.Choose(1, 3) {
				events := []string{"edit", "by hand", "switch", "switch", "chmod", "damage", "kill", "damage and kill"}
				h.random.Shuffle(len(events), func(i, j int) { events[i], events[j] = events[j], events[i] })
				for _, event := range events {
					h.stepInCheckouts(event)
				}
			}
		})
	}
}

// stepInCheckouts causes one event, applies, and checks the result.
func (h *buildHistory) stepInCheckouts(event string) {
	h.t.Log("event:", event)
	const age = "touch -ct 200001010000 dist/app; " // make would miss an edit within one tick of the clock
	const byHand = "rm dist/app; sh -e build"
	damage := fmt.Sprint("damage-", h.random.Uint32())
	if strings.HasPrefix(event, "damage") && strings.HasPrefix(h.command, "go ") {
		return // go build only touches a damaged program: see TestEventsOfABuild
	}
	switch event {
	case "edit":
		h.mustRun(fmt.Sprintf("%ssed -i 's/[0-9]/%d/' src/main.go; %s", age, h.random.IntN(3), h.choose(":", commitAll)))
	case "by hand":
		h.mustRun(commitAll + "; " + byHand)
	case "switch":
		other := map[string]string{"0": "../1", "1": "../0"}[filepath.Base(h.dir)]
		h.mustRun(fmt.Sprintf("diff -r src %[1]s/src || { cp src/main.go %[1]s/src; cd %[1]s; %[2]s}", other, age))
		h.mustRun("cp -p src/tool " + other + "/src")
		h.dir = filepath.Join(h.dir, other)
	case "chmod":
		h.mustRun("chmod -x src/tool; echo '#' >>src/tool; settle apply; test ! -x ../live/tool; chmod +x src/tool")
	case "damage":
		h.mustRun("echo " + damage + " >>dist/app")
	case "damage and kill":
		h.mustRun("echo " + damage + " >>dist/app; touch ../kill; ! settle apply; test ! -e ../kill")
	case "kill":
		h.mustRun(commitAll + "; " + byHand + "; touch ../kill; ! settle apply; test ! -e ../kill")
	}
	out, ok := h.run("settle apply")
	switch {
	case !ok:
		h.t.Fatal("the apply has failed")
	case strings.HasPrefix(event, "damage") && h.command == "sh compile":
		restore := restoreOfEdit.FindStringSubmatch(out)
		if restore == nil {
			h.t.Fatal("no note names the backup of the edit")
		}
		h.mustRun("mv dist/app ../app; " + restore[1] + "; grep -q " + damage + " dist/app; mv ../app dist/app")
	}
	h.mustRun(`test "$(dist/app 2>&1)" = "$(tr -dc 0-9 <src/main.go)"; test -z "$(grep -l damage- dist/app; find dist ! -newermt 1990-01-01)"
		for dir in ../live ../mirror; do diff -r dist $dir; test ! -x src/tool || test -x $dir/tool; done
		settle plan --detailed-exitcode`)
}

//go:build linux

package contract_test

import (
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/settle-cm/settle/testdata/tier"
)

// buildProject is a script that writes a project, with $BUILD as its build command. A source line that begins with # does
// not affect the outputs. The files ../fail-STEP make a step fail after it has written something.
const buildProject = `mkdir src && echo 0 | tee src/a src/b >src/c
printf 'all: dist/a dist/b dist/.c\n' >Makefile
printf '%s: src/%s\n\tmkdir -p dist && sed /^#/d $< >$@\n' dist/a a dist/b b dist/.c c >>Makefile
echo 'rm -rf dist; mkdir dist; sed /^#/d src/a >dist/a; sed /^#/d src/b >dist/b; sed /^#/d src/c >dist/.c' >build
cat >settle.yaml <<END
name: site
defaults:
  exec: {provider: shell}
resources:
  - exec:
      - publish:
          command: echo publish >>../log; rm -rf ../live; test ! -e ../fail-publish && cp -R dist ../live
          inputs: "dist/**"
          relocatable: true
      - build:
          command: echo build >>../log; $BUILD && test ! -e ../fail-build
          inputs: ["src/**", "!**/*.md"]
          generates: dist
      - mirror:
          command: rm -rf ../mirror; test ! -e ../fail-mirror && cp -R dist ../mirror
          refreshonly: true
          subscribe: exec#build
END`

// TestBuildsEqualACleanBuild applies random events to a project. Each successful apply must leave and publish the files of
// a clean build, and must not repeat work. An edit of an output must stay in its place, or reach a backup.
func TestBuildsEqualACleanBuild(t *testing.T) {
	for _, command := range []string{"sh build", "make -B", "make"} {
		for seed := range tier.Choose[uint64](1, 2) {
			t.Run(fmt.Sprint(command, " ", seed), func(t *testing.T) {
				t.Parallel()
				if _, err := exec.LookPath(strings.Fields(command)[0]); err != nil {
					t.Skip(err)
				}
				h := &buildHistory{t: t, command: command, dir: t.TempDir(), random: rand.New(rand.NewPCG(seed, uint64(len(command))))}
				h.mustRun("mkdir 0")
				h.dir = filepath.Join(h.dir, "0")
				h.mustRun(buildProject)
				h.mustRun("settle apply; cp -R dist ../cache; cp -R src ../earlier")
				for step := range tier.Choose(6, 30) {
					h.step(step)
				}
			})
		}
	}
}

// buildHistory is a checkout, beside which are its state and its published files.
type buildHistory struct {
	t            *testing.T
	command, dir string
	random       *rand.Rand
}

func (h *buildHistory) run(script string) (output string, ok bool) {
	cmd := exec.CommandContext(h.t.Context(), "sh", "-ec", script)
	cmd.Dir = h.dir
	cmd.Env = append(os.Environ(), "BUILD="+h.command, "SETTLE_STATE_DIR="+filepath.Join(h.dir, "../state"), "HOME="+filepath.Dir(h.dir))
	out, err := cmd.CombinedOutput()
	h.t.Logf("$ %s\n%s", script, out)
	return string(out), err == nil
}

func (h *buildHistory) mustRun(script string) {
	h.t.Helper()
	if _, ok := h.run(script); !ok {
		h.t.Fatal("the last script has failed")
	}
}

func (h *buildHistory) choose(texts ...string) string { return texts[h.random.IntN(len(texts))] }

// step causes one event, applies until that succeeds, and checks the result.
func (h *buildHistory) step(n int) {
	const age = "touch -ct 200001010000 dist/a dist/b dist/.c; " // make would miss an edit within one tick of the clock
	h.mustRun("rm -rf ../before; mkdir ../before; cp -R src dist ../before; : >../log")
	source, output := h.choose("src/a", "src/b", "src/c"), h.choose("dist/a", "dist/b", "dist/.c")
	edit := age + "echo " + h.choose("0", "1", "2") + " >" + source
	event := h.choose("edit", "edit", "delete", "damage", "edit output", "edit output", "stray", "move", "fail")
	mark := fmt.Sprintf("mine-%d-", n)
	switch event {
	case "edit":
		h.mustRun(h.choose(edit, edit, age+"cp ../earlier/? src", "echo '#' >>"+source, "echo x >>src/notes.md"))
	case "delete":
		h.mustRun("rm -r " + h.choose(output, "dist"))
	case "damage":
		h.mustRun(h.choose(": >"+output, "cp -R ../cache/. dist", "rm dist/a; echo junk >dist/b"))
	case "edit output":
		h.mustRun(fmt.Sprintf("printf '%s%s' >>%s", h.choose("", `\0`), mark, output))
		h.mustRun(h.choose(":", ":", edit, age+"touch ../fail-build; ! settle apply; rm ../fail-build"))
	case "stray":
		h.mustRun("echo " + mark + " >dist/stray; settle apply; grep -rq " + mark + " dist ../state/.backup; rm -f dist/stray")
	case "move":
		next := fmt.Sprint("../", n+1)
		h.mustRun("cp -R . " + next + h.choose("", "; rm -r "+next+"/dist"))
		h.dir = filepath.Join(h.dir, next)
	case "fail":
		h.mustRun(fmt.Sprintf("%secho new %d >%s; touch ../fail-%s; ! settle apply", age, n, source, h.choose("build", "publish", "mirror")))
		h.mustRun("rm ../fail-*; " + h.choose(":", edit, age+"cp ../before/src/? src"))
	}
	_, isIdle := h.run("diff -rq -x '*.md' src ../before/src; diff -rq dist ../before/dist")
	out, ok := h.run("settle apply --parallel " + h.choose("1", "3"))
	if event == "edit output" {
		h.mustRun("grep -rq " + mark + " dist ../state/.backup")
	}
	if !ok {
		isTrusted := h.command == "make" && (event == "damage" || event == "edit output")
		if !isTrusted || !strings.Contains(out, "it did not restore dist/") {
			h.t.Fatal("the apply has failed")
		}
		h.mustRun("! settle apply")
		h.mustRun("diff -r ../live ../before/dist; rm -r dist; settle apply")
	}
	h.mustRun(`rm -rf ../clean; mkdir ../clean; cp -R src build Makefile ../clean; (cd ../clean; $BUILD >/dev/null)
		for dir in dist ../live ../mirror; do diff -r ../clean/dist $dir; done; settle plan --detailed-exitcode`)
	if event == "fail" || event == "stray" || event == "edit output" { // these may have applied already
		return
	}
	h.mustRun("! diff -rq dist ../before/dist || ! grep publish ../log")
	if isIdle {
		h.mustRun("! grep . ../log")
	}
}

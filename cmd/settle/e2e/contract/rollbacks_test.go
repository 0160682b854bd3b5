//go:build linux

package contract_test

import (
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/settle-cm/settle/testdata/tier"
)

// releaseProject is a script that writes a pipeline. $BUILD has the properties that trigger the release.
// The last line of ../stack is the live release, and ../log has what the last call did. The test and the check interrupt settle
// if ../stop-test or ../stop-check exists.
const releaseProject = `git init -q; mkdir src; echo v0 >src/page; echo dist >.gitignore; : >README; : >../stack; : >../log
echo 'if [ -e ../stop-$1 ]; then kill -INT $2; exec sleep 60; fi' >../stop
echo 'set -- test $PPID; . ../stop; ! grep -q untested dist/page' >../test
echo 'read v <dist/page; echo $v >>../stack; echo deploy $v >>../log' >../release
echo '[ -n "$SETTLE_FAILED" ] || { sed -i "\$d" ../stack; echo undo - >>../log; }' >../previous
cat >../check <<'END'
set -- check $PPID
if grep -q deploy ../log; then . ../stop; fi
v=$(tail -1 ../stack)
case $v in *broken | "") exit 1 ;; esac
echo pass $v >>../log
END
cat >settle.yaml <<END
name: shop
defaults:
  exec: {provider: shell}
checks:
  site: {command: [sh, ../check], covers: exec#release, patience: 0}
resources:
  - file:
      - conf: {path: ../conf, content: "log=0\n"}
  - exec:
      - login: {command: "true", environment: {TOKEN: "\${env.TOKEN}", DIR: "\${env.PWD}"}, undo: skip}
      - build:
          command: mkdir -p dist && cp src/page dist/
          environment: {PATH: "\${self.dir}/bin:/usr/bin:/bin"}
          inputs: "src/**"
          generates: dist
          relocatable: true
          undo: skip
      - test: {command: . ../test, inputs: "dist/**", relocatable: true, undo: skip}
      - release: {command: . ../release, $BUILD, require: [exec#test, exec#login], undo: . ../previous}
      - reload: {command: "true", subscribe: [exec#release, file#conf], refreshonly: true, undo: again}
      - deploy: {command: [], require: [exec#release, exec#reload]}
      - clean: {command: rm -rf dist, on_request: true, undo: skip}
END
git add -A; ` + commitAll

// TestARolledBackReleaseStaysAway plays random commits, deployments, interruptions and undos, and checks three promises:
//
//  1. A release that was rolled back goes live again only after --again was given for it. After a failed check, an edit of
//     a file that refreshes the same reload also retries it, once.
//  2. A rollback ends on a release that has passed its check. settle undo may exit 1 instead.
//  3. --again deploys the good release that is checked out.
//
// Each call has another token and another checkout.
func TestARolledBackReleaseStaysAway(t *testing.T) {
	if _, err := exec.LookPath("git"); err != nil {
		t.Skip(err)
	}
	triggers := []string{
		`inputs: "dist/**", relocatable: true`,
		`unless: 'test "$(tail -1 ../stack)" = "$(cat dist/page)"'`,
		"subscribe: exec#build, refreshonly: true",
	}
	for seed := range tier.Choose[uint64](3, 9) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			t.Parallel()
			h := &releaseHistory{
				t: t, command: triggers[seed%3], dir: t.TempDir(), random: rand.New(rand.NewPCG(seed, 11)),
				commits: []string{"v0"}, passed: map[string]bool{}, undone: map[string]bool{}, failedWith: map[string][]string{},
			}
			h.mustRun("mkdir 0")
			h.dir = filepath.Join(h.dir, "0")
			h.mustRun(releaseProject)
			h.call("apply", "")
			const maxEvents = 45
			for n := 0; n < tier.Choose(14, maxEvents) || h.rollbacks == 0 && n < maxEvents; n++ {
				h.playEvent()
			}
			if h.rollbacks == 0 {
				t.Error("this seed rolls nothing back")
			}
		})
	}
}

// releaseHistory is the model of which release is live, and which releases were rolled back.
type releaseHistory struct {
	buildHistory
	commits          []string // the releases in the order of their commits
	stack            []string // the deployments that are not rolled back
	passed, undone   map[string]bool
	calls, rollbacks int

	setting      string              // the value in conf that is checked out
	deployedWith []string            // the setting of each member of stack
	failedWith   map[string][]string // the settings with which a release has failed its check
}

func (h *releaseHistory) head() string { return h.commits[len(h.commits)-1] }

func (h *releaseHistory) live() string { return h.stack[len(h.stack)-1] }

func (h *releaseHistory) commit(release string) {
	h.commits = append(h.commits, release)
	h.mustRun("echo " + release + " >src/page; " + commitAll)
}

// playEvent makes a random commit, which it usually deploys, or runs another command.
func (h *releaseHistory) playEvent() {
	next := fmt.Sprint("v", len(h.commits))
	switch event := h.choose("", "", "-broken", "-broken", "-untested", "revert", "revert", "edit", "setting", "old build", "task", "undo", "undo"); event {
	case "revert":
		h.commit(h.commits[max(0, len(h.commits)-2)])
	case "edit":
		h.mustRun("echo x >>README; " + commitAll)
	case "setting":
		h.setting += "1"
		h.mustRun("sed -i 's/log=[0-9]*/log=" + h.setting + "/' settle.yaml; " + commitAll)
	case "old build":
		h.mustRun("echo " + h.live() + " >src/page")
		h.call("task build", "")
		h.mustRun("git checkout -q src")
	case "task":
		h.call("task "+h.choose("build", "test", "clean"), "")
	case "undo":
		if len(h.stack) > 1 {
			h.call(h.choose("task test", "task clean", "status"), "")
			h.call("undo --yes", "")
		}
	default:
		h.commit(next + event)
	}
	if h.random.IntN(5) > 0 {
		h.call(h.choose("apply", "task deploy")+h.choose("", "", "", " --again"), h.choose("", "", "", "", "check", "check", "test"))
	}
}

// call runs settle in a copy of the checkout, updates the model from the log, and checks the promises. stop names the step
// that interrupts settle, or is "".
func (h *releaseHistory) call(line, stop string) {
	h.calls++
	// The previous directory stays for the undo commands that were recorded in it.
	h.mustRun(fmt.Sprintf("cp -a . ../%d; rm settle.yaml; : >../log; rm -f ../stop-*; : >../stop-%s", h.calls, stop))
	h.dir = filepath.Join(h.dir, fmt.Sprint("../", h.calls))
	isAgain, confBefore := strings.HasSuffix(line, "--again"), h.read("../conf")
	if isAgain {
		delete(h.undone, h.head())
		delete(h.failedWith, h.head())
	}
	h.mustRun(fmt.Sprintf("code=0; TOKEN=token-%d settle %s || code=$?; printf $code >../code", h.calls, line))
	code, hasUndone := h.read("../code"), h.replayLog(line)
	switch isDeployment := strings.HasPrefix(line, "apply") || strings.HasPrefix(line, "task deploy"); {
	case !slices.Contains([]string{"0", "1", "130"}, code):
		h.t.Fatalf("exit %s", code)
	case strings.HasPrefix(line, "undo"):
		h.checkUndo(code, hasUndone, confBefore)
	case !isDeployment || code == "130":
	case !h.passed[h.live()]:
		h.t.Fatalf("promise 2: %s was left live", h.live())
	case isAgain && !strings.Contains(h.head(), "-") && h.live() != h.head():
		h.t.Fatalf("promise 3: %s is live instead of %s", h.live(), h.head())
	}
}

// checkUndo checks the result of settle undo. If it has ended on an unchecked release, checkUndo deploys a good release.
func (h *releaseHistory) checkUndo(code string, hasUndone bool, confBefore string) {
	switch {
	case code == "0" && !hasUndone && confBefore == h.read("../conf"):
		h.t.Fatal("promise 2: undo has exited 0, and restored nothing")
	case !hasUndone || h.passed[h.live()]:
	case code == "0":
		h.t.Fatalf("promise 2: undo has exited 0 on %s", h.live())
	default:
		h.commit(fmt.Sprint("v", len(h.commits)))
		h.call("apply --again", "")
	}
}

// mayRetry reports whether a check has rolled the release back, and the setting differs from that of each such rollback.
func (h *releaseHistory) mayRetry(release string) bool {
	return h.failedWith[release] != nil && !slices.Contains(h.failedWith[release], h.setting)
}

// replayLog applies the log of the last call to the model, and reports whether an `undo` command has run.
func (h *releaseHistory) replayLog(call string) (hasUndone bool) {
	for line := range strings.Lines(h.read("../log")) {
		switch verb, release, _ := strings.Cut(strings.TrimSpace(line), " "); {
		case verb == "pass":
			h.passed[release] = true
		case verb == "deploy" && h.undone[release] && !h.mayRetry(release):
			h.t.Fatalf("promise 1: %s has returned", release)
		case verb == "deploy":
			h.stack, h.deployedWith = append(h.stack, release), append(h.deployedWith, h.setting)
		default:
			h.undone[h.live()] = true
			last := len(h.stack) - 1
			if strings.HasPrefix(call, "undo") {
				delete(h.failedWith, h.live())
			} else {
				h.failedWith[h.live()] = append(h.failedWith[h.live()], h.deployedWith[last])
			}
			h.stack, h.deployedWith = h.stack[:last], h.deployedWith[:last]
			delete(h.undone, h.live())
			h.rollbacks++
			hasUndone = true
		}
	}
	return hasUndone
}

// read returns the content of a file, or "" if it does not exist.
func (h *releaseHistory) read(name string) string {
	text, err := os.ReadFile(filepath.Join(h.dir, name))
	if err != nil && !os.IsNotExist(err) {
		h.t.Fatal(err)
	}
	return string(text)
}

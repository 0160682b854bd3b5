//go:build linux

package contract_test

import (
	"fmt"
	"math/rand/v2"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/settle-cm/settle/testdata/tier"
)

// faultHook is a script that each step sources before and after its work. It causes the fault in ../fault-STEP-MOMENT, once.
const faultHook = `cat >../hook <<'END'
if [ -e ../fault-$1 ]; then
	read -r kind <../fault-$1; rm ../fault-$1
	case $kind in
	cancel) kill -TERM $PPID; exec sleep 60 ;;
	kill) kill -KILL $PPID $$ ;;
	*) exit 1 ;;
	esac
fi
END
step() { echo "'set -- $1-before; . ../hook; $2; set -- $1-after; . ../hook'"; }
git init -q; mkdir src ../registry ../server; echo dist >.gitignore
`

// faultPipeline is a project, and the result that a job has to leave. Its scripts get the checked-out version as $v.
type faultPipeline struct {
	name, project string
	steps         []string
	guarded       []string // the steps whose own guard passes once they have done their work, and that no check covers
	prepare       string   // gives each step work, together with a new commit
	verify        string
	verifyOnce    string // like verify, for work that a lost state must not repeat, and therefore cannot finish
}

var faultPipelines = []faultPipeline{{
	name: "the deployment of the guide",
	project: `echo 'Welcome to v0' | tee ../server/live >../server/loaded
cat >settle.yaml <<END
name: shop
vars: {tag: {required: true}}
defaults: {exec: {provider: shell}}
resources:
  - exec:
      - build: {command: $(step build 'rm -rf dist; mkdir dist; cp src/page dist/'), inputs: src, generates: dist, undo: skip}
      - test: {command: $(step test 'test -s dist/page'), inputs: dist, undo: skip}
      - publish: {command: $(step publish 'cp dist/page ../registry/'), inputs: dist, require: exec#test, undo: skip}
      - down: {command: $(step down 'touch ../server/maintenance'), unless: cmp -s dist/page ../server/live, require: exec#publish}
      - deploy:
          command: $(step deploy 'cp ../server/live ../server/previous; cp dist/page ../server/live')
          unless: cmp -s dist/page ../server/live
          require: exec#down
          undo: mv ../server/previous ../server/live
      - reload:
          command: $(step reload 'test -e ../server/maintenance; cp ../server/live ../server/loaded')
          subscribe: exec#deploy
          refreshonly: true
          undo: again
      - up: {command: $(step up 'rm -f ../server/maintenance'), closes: exec#down}
checks:
  site: {provider: shell, command: $(step site 'grep -q Welcome ../server/loaded'), patience: 0, covers: exec#deploy}
END`,
	steps:   []string{"build", "test", "publish", "down", "deploy", "reload", "up", "site"},
	prepare: ":",
	verify:  `cmp src/page ../registry/page; cmp src/page ../server/loaded; test ! -e ../server/maintenance`,
}, {
	name: "a tag, a configuration file and a database",
	project: `cat >settle.yaml <<END
name: shop
vars: {tag: {required: true}}
defaults: {exec: {provider: shell}}
resources:
  - file:
      - conf: {path: ../server/conf, source: src/page}
  - exec:
      - install: {command: $(step install 'mkdir -p ../server/app; touch ../server/app/bin'), creates: ../server/app}
      - createdb: {command: $(step createdb 'touch ../server/db'), unless: test -e ../server/db}
      - seed: {command: $(step seed 'echo demo >../server/db'), subscribe: exec#createdb, refreshonly: true}
      - reload: {command: $(step reload 'cp ../server/conf ../server/loaded'), subscribe: file#conf, refreshonly: true}
      - pull: {command: $(step pull 'echo ${var.tag} >../server/pulled'), unless: 'grep -qsx \${var.tag} ../server/pulled'}
      - restart: {command: $(step restart 'echo ${var.tag} >../server/running'), subscribe: exec#pull, refreshonly: true, undo: again}
END`,
	steps:      []string{"install", "createdb", "seed", "reload", "pull", "restart"},
	guarded:    []string{"createdb", "pull"},
	prepare:    "rm -rf ../server/app ../server/db",
	verify:     `cmp src/page ../server/loaded; grep -qx $v ../server/running; test -e ../server/app/bin`,
	verifyOnce: "grep -qx demo ../server/db",
}}

// fault is a cancel, a kill or a failure, just before or after the work of a step.
type fault struct{ step, moment, kind string }

// TestTheNextJobFinishesTheWork causes each fault at each step of a pipeline, and sometimes loses the state afterwards. The
// next job, for the same commit or a new commit, has to succeed and to leave the declared result. It may stop only at a command
// whose guard the interrupted attempt has satisfied, and the flag in that message has to end the stop.
func TestTheNextJobFinishesTheWork(t *testing.T) {
	if _, err := exec.LookPath("git"); err != nil {
		t.Skip(err)
	}
	for seed, pipeline := range faultPipelines {
		t.Run(pipeline.name, func(t *testing.T) {
			t.Parallel()
			h := &faultHistory{t: t, dir: t.TempDir(), random: rand.New(rand.NewPCG(uint64(seed), 13)), pipeline: pipeline}
			h.mustRun("mkdir checkout")
			h.dir = filepath.Join(h.dir, "checkout")
			h.mustRun(faultHook + pipeline.project)
			h.commit()
			h.finish(fault{}, false)
			faults := h.listFaults()
			for _, f := range faults[:tier.Choose(4, len(faults))] {
				h.play(f)
			}
		})
	}
}

// faultHistory runs the jobs of one pipeline.
type faultHistory struct {
	buildHistory
	pipeline faultPipeline
	version  int
}

// listFaults returns all faults in a random order. The failure of a health check is a verdict, and not a fault.
func (h *faultHistory) listFaults() (faults []fault) {
	for _, step := range h.pipeline.steps {
		for _, moment := range []string{"before", "after"} {
			for _, kind := range []string{"cancel", "kill", "failure"} {
				if step != "site" || kind != "failure" {
					faults = append(faults, fault{step, moment, kind})
				}
			}
		}
	}
	h.random.Shuffle(len(faults), func(i, j int) { faults[i], faults[j] = faults[j], faults[i] })
	return faults
}

func (h *faultHistory) commit() {
	h.version++
	h.mustRun(fmt.Sprintf("echo 'Welcome to v%d' >src/page; git add -A; %s", h.version, commitAll))
}

// runJob applies the manifest in a clean checkout, as the guide's pipelines do.
func (h *faultHistory) runJob(flags string) (output string, ok bool) {
	return h.run(fmt.Sprintf("git clean -qfdx; CI=true settle apply --on-missing-state refresh --var tag=v%d %s", h.version, flags))
}

// play runs a job with the fault, and the following jobs.
func (h *faultHistory) play(f fault) {
	h.commit()
	name := "../fault-" + f.step + "-" + f.moment
	h.mustRun(h.pipeline.prepare + "; echo " + f.kind + " >" + name)
	if f.step == "site" { // the check also runs before the first change
		h.mustRun("mv " + name + " ../later; echo 'case $1 in up-after) mv ../later " + name + " ;; esac' >>../hook")
	}
	if _, ok := h.runJob(""); ok {
		h.t.Fatalf("%v: the job has succeeded", f)
	}
	h.mustRun("test ! -e " + name + "; test ! -e ../later; sed -i /later/d ../hook")
	isLost := h.random.IntN(3) == 0
	if isLost {
		h.mustRun("rm -r ../state")
	}
	if h.random.IntN(2) == 0 {
		h.commit()
	}
	h.finish(f, isLost)
	if h.random.IntN(3) == 0 { // a state that is lost between two good jobs must not cost any data
		h.mustRun("echo orders >>../server/db; rm -r ../state")
		h.finish(fault{}, true)
		h.mustRun("grep -q orders ../server/db")
	}
}

// finish runs the job after the fault f, and verifies its result.
func (h *faultHistory) finish(f fault, isLost bool) {
	output, ok := h.runJob("")
	mayStop := !isLost && f.moment == "after" && slices.Contains(h.pipeline.guarded, f.step)
	if remedy := "--refresh exec#" + f.step; !ok && mayStop && strings.Contains(output, remedy) {
		_, ok = h.runJob(remedy)
	}
	if !ok {
		h.t.Fatalf("%v: the next job has failed", f)
	}
	h.mustRun(fmt.Sprintf("v=v%d; %s", h.version, h.pipeline.verify))
	if !isLost && h.pipeline.verifyOnce != "" {
		h.mustRun(h.pipeline.verifyOnce)
	}
}

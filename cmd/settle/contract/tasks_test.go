//go:build linux

package contract_test

import (
	"fmt"
	"math/rand/v2"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/settle-cm/settle/testdata/tier"
)

// taskProject is a script that writes a project with a refresh, a cleanup and a deployment with a check. After its effect,
// a command fails if the file ../fail-NAME exists, and kills settle if ../kill-NAME exists. $BUILD is the value of
// `on_request` for the deployment. The command commit calls settle task inside the pair.
const taskProject = `git init -q; echo 0 | tee conf >schema; echo good-0 | tee app >../live; : >../log
echo 'if [ -e ../kill-$name ]; then kill -9 $PPID $$; fi; test ! -e ../fail-$name' >end
echo 'settle task test:unit; settle task --force deploy; test $? = 75 || touch ../nested' >hook
cat >settle.yaml <<END
defaults:
  exec: {provider: shell}
checks:
  site: {command: grep -q good ../live, covers: exec#deploy, patience: 0s}
resources:
  - exec:
      - lint: {command: name=lint; . ./end, undo: skip}
      - config: {command: cp conf ../config; name=config; . ./end, inputs: conf, undo: skip}
      - reload: {command: name=reload; . ./end && cp ../config ../loaded, subscribe: exec#config, refreshonly: true, undo: skip}
      - down: {command: touch ../maintenance; name=down; . ./end}
      - migrate: {command: test -e ../maintenance || touch ../unprotected; name=migrate; . ./end, inputs: schema, require: exec#down, undo: skip}
      - up: {command: name=up; . ./end && rm -f ../maintenance, closes: exec#down}
      - deploy:
          command: grep -q bad ../live || cp ../live ../previous; cp app ../live; sed 's/^/deploy /' app >>../log; name=deploy; . ./end
          undo: sed 's/^/undo /' ../live >>../log; cp ../previous ../live
          inputs: app
          on_request: $BUILD
      - all: {command: [], require: [exec#lint, exec#reload, exec#migrate]}
      - test:unit: {command: name=unit; . ./end, concurrent: true, on_request: true}
      - test:live: {command: name=live; . ./end, concurrent: true, on_request: true, require: exec#config}
      - commit: {command: sh hook || true; name=commit; . ./end, undo: skip, on_request: true, require: exec#down}
      - ship: {steps: [config, reload, migrate, deploy, "test:*"]}
END
git add -A; ` + commitAll

// TestTasksLoseNothing mixes settle task and settle apply with edits, failures and kills. A refresh or a cleanup must be
// done or owed after each call. A release that breaks a working site must be rolled back by the next run that checks it, and
// must not be deployed again. The calls include steps, concurrent commands and nested calls, and a nested call must never deploy.
func TestTasksLoseNothing(t *testing.T) {
	if _, err := exec.LookPath("git"); err != nil {
		t.Skip(err)
	}
	for seed := range tier.Choose[uint64](1, 4) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			t.Parallel()
			h := &buildHistory{t: t, command: fmt.Sprint(seed%2 == 0), dir: t.TempDir(), random: rand.New(rand.NewPCG(seed, 7))}
			h.mustRun("mkdir site")
			h.dir = filepath.Join(h.dir, "site")
			h.mustRun(taskProject)
			h.mustRun("settle task all deploy")
			for step := range tier.Choose(14, 50) {
				h.editTaskProject(step + 1)
				h.callWithFault()
			}
			h.mustRun("echo good-last >app; " + commitAll + "; settle task all deploy; settle apply")
			h.mustRun("cmp conf ../loaded; cmp app ../live; test ! -e ../maintenance; test ! -e ../unprotected; test ! -e ../nested")
		})
	}
}

// editTaskProject commits one random edit, or none.
func (h *buildHistory) editTaskProject(n int) {
	edit := h.choose(":", ":", "echo N >conf", "echo N >schema", "echo good-N >app", "echo bad-N >app",
		"cp app ../held; echo good-N >app; "+commitAll+"; settle task lint --again; cp ../held app") // a fix that nobody deploys
	h.mustRun(strings.ReplaceAll(edit, "N", fmt.Sprint(n)) + "; " + commitAll)
}

// callWithFault runs a random call in which a random command may fail or kill settle, and checks the result.
func (h *buildHistory) callWithFault() {
	call := h.choose("apply", "task", "task", "task")
	for n := h.random.IntN(3); call != "apply" && n >= 0; n-- {
		call += " " + h.choose("lint", "config", "reload", "migrate", "deploy", "deploy", "all", "ship", "ship", "test:live", "commit")
	}
	fault := h.choose("none", "fail", "kill") + "-" + h.choose("lint", "config", "reload", "down", "migrate", "up", "deploy", "unit", "live", "commit")
	h.mustRun(fmt.Sprintf("touch ../%[1]s; settle %[2]s >../out 2>&1 || test $? = 1 -o $? = 137; rm ../%[1]s; cat ../out", fault, call))
	h.mustRun("! grep -q '1 check failed' ../out || grep -q good ../live")
	h.mustRun(`settle owed >../owed
		cmp -s ../config ../loaded || grep -q exec#reload ../owed
		test ! -e ../maintenance || grep -q exec#up ../owed
		awk '$1 == "undo" && $2 ~ /bad/ { undone[$2] } $1 == "deploy" && $2 in undone { print; exit 1 }' ../log`)
}

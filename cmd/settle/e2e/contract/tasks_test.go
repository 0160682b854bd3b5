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
// `on_request` for the deployment. The task commit calls settle task inside the pair. The task gate keeps the lock until a
// second call waits for it or has ended. The tasks compile, publish and promote take values.
const taskProject = `git init -q; echo 0 | tee conf >schema; echo good-0 | tee app ../served >../live; : >../log
echo 'if [ -e ../kill-$name ]; then kill -9 $PPID $$; fi; test ! -e ../fail-$name' >end
echo 'settle task test:unit; settle task --force deploy; test $? = 75 || touch ../nested' >hook
serve='- serve: {command: cp ../live ../served, subscribe: deploy, refreshonly: true, undo: again}'
if $BUILD; then serve=; ln -sf live ../served; fi # an ordinary command cannot subscribe to a command on request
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
      $serve
      - all: {command: [], require: [exec#lint, exec#reload, exec#migrate]}
tasks:
  test:unit: name=unit; . ./end
  test:live: {command: name=live; . ./end, concurrent: true, require: config}
  commit: {command: sh hook || true; name=commit; . ./end, undo: skip, require: down}
  ship: [config, reload, migrate, deploy, "test:*"]
  release: {require: [lint, deploy]}
  compile:
    vars: {os: linux}
    command: cp conf ../bin-\${var.os}; name=compile; . ./end
    inputs: conf
    generates: ../bin-\${var.os}
    undo: skip
  publish:
    vars: {tag: null}
    command: echo \${var.tag} >../published; name=publish; . ./end
    inputs: end
    undo: skip
  promote: {vars: {tag: null}, steps: [compile os=mac, publish v1, "publish \${var.tag}"]}
  announce: {command: "true", undo: skip, require: promote v3}
  gate:
    command: touch ../entered; until grep -q waiting ../out || test -e ../ended; do sleep 0.02; done
    concurrent: false
    undo: skip
    timeout: 2m
END
git add -A; ` + commitAll

// TestTasksLoseNothing mixes settle task and settle apply with edits, failures and kills. A refresh or a cleanup must be
// done or owed after each call. A release that breaks a working site must be rolled back by the next run that checks it, and
// must not be deployed again. The calls include steps, concurrent commands, nested calls and calls that wait for the lock.
// A nested call must never deploy, and a single call that succeeds must have reloaded what it has deployed. It must
// also leave the last tag that it has named published, and the builds that it has named current.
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
			h.mustRun("cmp conf ../loaded; cmp app ../live; cmp app ../served; test ! -e ../maintenance; test ! -e ../unprotected; test ! -e ../nested")
		})
	}
}

// editTaskProject commits one random edit, or none.
func (h *buildHistory) editTaskProject(n int) {
	edit := h.choose(":", ":", "echo N >conf", "echo N >schema", "echo good-N >app", "echo bad-N >app",
		"cp app ../held; echo good-N >app; "+commitAll+"; settle task lint --again; cp ../held app") // a fix that nobody deploys
	h.mustRun(strings.ReplaceAll(edit, "N", fmt.Sprint(n)) + "; " + commitAll)
}

// chooseNames returns up to three random names for settle task.
func (h *buildHistory) chooseNames() (names string) {
	for n := h.random.IntN(3); n >= 0; n-- {
		names += " " + h.choose("lint", "config", "reload", "migrate", "deploy", "release", "all", "ship", "ship", "test:live", "commit",
			"compile", "compile os=mac", "publish v1", "publish v2", "publish tag=v2", "promote v2", "announce")
	}
	return names
}

// oneCall runs settle with $call. twoCalls does so while an earlier call, with the names $first, has the lock.
const (
	oneCall = `cp ../live ../before; code=0; settle $call >../out 2>&1 || code=$?; cat ../out
		case $code in 0) cmp -s ../before ../live || cmp ../live ../served; ` + checkValues + ` ;; 1 | 137) ;; *) exit 1 ;; esac`
	checkValues = `tag=$(echo "$call" | sed 's/announce/v3/g' | grep -o 'v[123]' | tail -n 1 || true)
		test -z "$tag" || grep -qx "$tag" ../published
		case $call in *os=mac* | *promote* | *announce*) cmp conf ../bin-mac ;; esac`
	twoCalls = `rm -f ../entered ../ended; : >../out
		settle task gate $first >../first 2>&1 & pid=$!
		until test -e ../entered || ! kill -0 $pid; do sleep 0.02; done
		code=0; settle $call >../out 2>&1 || code=$?; touch ../ended
		earlier=0; wait $pid || earlier=$?; cat ../first ../out
		for code in $earlier $code; do case $code in 0 | 1 | 137) ;; *) exit 1 ;; esac; done`
)

// callWithFault runs one or two random calls in which a random command may fail or kill settle, and checks the result.
func (h *buildHistory) callWithFault() {
	call, script := "apply", oneCall
	if h.random.IntN(4) > 0 {
		call, script = "task"+h.chooseNames(), h.choose(oneCall, oneCall, twoCalls)
	}
	fault := h.choose("none", "fail", "kill") + "-" + h.choose("lint", "config", "reload", "down", "migrate", "up", "deploy", "unit", "live", "commit",
		"compile", "publish")
	h.mustRun(fmt.Sprintf("touch ../%[1]s; call='%s'; first='%s'; %s; rm ../%[1]s", fault, call, h.chooseNames(), script))
	h.mustRun("! grep -q '1 check failed' ../out || grep -q good ../live")
	h.mustRun(`settle owed >../owed
		cmp -s ../config ../loaded || grep -q exec#reload ../owed
		cmp -s ../live ../served || grep -q exec#serve ../owed
		test ! -e ../maintenance || grep -q exec#up ../owed
		awk '$1 == "undo" && $2 ~ /bad/ { undone[$2] } $1 == "deploy" && $2 in undone { print; exit 1 }' ../log`)
}

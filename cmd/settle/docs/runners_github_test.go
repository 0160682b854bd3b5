//go:build linux

package docs

import (
	"fmt"
	"regexp"
	"strings"
	"testing"
)

// event is what starts a workflow, with the payload that GitHub sends.
type event struct{ name, payload string }

var push = event{"push", `{"ref": "refs/heads/main"}`}

// pullRequest returns an event of pull request 7. The action closed is a merge.
func pullRequest(action string, isFork bool) event {
	const payload = `{"action": %q, "number": 7, "pull_request": {"number": 7, "merged": %t,
		"base": {"ref": "main"}, "head": {"ref": "edit", "sha": "c0ffee", "repo": {"fork": %t}}}}`
	return event{"pull_request", fmt.Sprintf(payload, action, action == "closed", isFork)}
}

// act runs a workflow for an event, directly on the machine. act gives each job a new checkout
// path, and keeps the checkout of a failed job.
func (p *project) act(workflow string, e event) pipeline {
	p.t.Helper()
	p.runs++
	command := fmt.Sprintf(`cd /srv/repository
		ACT_DISABLE_VERSION_CHECK=1 sh -c 'echo $$ >/srv/ci/act.pid; exec act "$@"' sh %s --workflows %s --eventpath %s \
		--platform ubuntu-latest=-self-hosted --platform self-hosted=-self-hosted --container-daemon-socket - \
		--action-offline-mode --no-cache-server --artifact-server-addr 127.0.0.1 --cache-server-addr 127.0.0.1 \
		--secret GITHUB_TOKEN=stand-in --env GITHUB_RUN_ID=%d`,
		e.name, p.m.Write(p.t, "workflow.yml", workflow), p.m.Write(p.t, "event.json", e.payload), p.runs)
	for _, used := range usedAction.FindAllStringSubmatch(workflow+readFile(p.t, top, "action.yml"), -1) {
		if used[1] != "actions/checkout" { // act has it built in
			command += fmt.Sprintf(" --local-repository %s@%s=/srv/runners/%[1]s", used[1], used[2])
		}
	}
	p.shell("chmod a+rX /share /share/workflow.yml /share/event.json") // p.user may not be root
	return p.start(command + " || exit 1")                             // also if a test kills act
}

// completeWorkflow makes a workflow of a block that shows only the keys of a job, or only its steps.
func completeWorkflow(text string) string {
	hasKey := func(key string) bool { return strings.Contains("\n"+text, "\n"+key+":") }
	indent := func(lines string) string {
		return regexp.MustCompile(`(?m)^\b|^[ -]`).ReplaceAllString(lines, "    $0")
	}
	if hasKey("jobs") {
		return text
	}
	if !hasKey("steps") {
		text = "steps:\n" + indent(text)
	}
	if !strings.Contains(text, "actions/checkout@") {
		text = regexp.MustCompile(`(?m)^steps:\n( *)`).ReplaceAllString(text, "$0- uses: actions/checkout@v4\n$1")
	}
	if !hasKey("runs-on") {
		text = "runs-on: ubuntu-latest\n" + text
	}
	return "on: [push, pull_request]\njobs:\n  deploy:\n" + indent(text)
}

// chooseWorkflowTest returns the test for a block of the manual.
func chooseWorkflowTest(text string) func(*testing.T, *project, string) {
	switch {
	case strings.Contains(text, "restore-keys: build/"):
		return testBuildCache
	case strings.Contains(text, "actions/cache/restore@"):
		return testCacheWithoutAction
	case strings.Contains(text, "run: settle task"):
		return testTaskWorkflow
	case strings.Contains(text, "command: undo"):
		return testUndoWorkflow
	}
	return testPushApplies
}

// testTaskWorkflow runs the workflow of tasks.md with the manifest of that page.
func testTaskWorkflow(t *testing.T, p *project, workflow string) {
	t.Helper()
	p.commit("settle.yaml", findBlock(t, "tasks.md", "inputs: pages/").text)
	p.commit("pages/home.txt", "Hello, TODO\n")
	p.act(workflow, push).mustFail("exec#lint failed")
	p.commit("pages/home.txt", "Hello\n")
	output := regexp.MustCompile(`(?m)\| (\S+m)?Hello\r?$`) // act's prefix may end with a colour code
	if r := p.act(workflow, push).mustPass(); !output.MatchString(r.log) {
		t.Errorf("the log lacks the output of exec#test:\n%s", r.log)
	}
	testTaskStreams(t, p, workflow)
}

// streamTasks continues the manifest of tasks.md. The page that testTaskStreams adds looks like a workflow command.
const streamTasks = `
  archive: tar cf - pages
  show: cat pages/commands.txt
`

// streamSteps continues the workflow of tasks.md.
const streamSteps = `
      - run: |
          set -o pipefail
          v=$(settle task -q test)
          echo "$v" >/srv/target/substituted
          settle task test | tr a-z A-Z >/srv/target/piped
          settle task archive >/srv/target/got.tar
          tar cf /srv/target/want.tar pages
        shell: bash
      - id: show
        run: settle task show
      - run: echo "[${{ steps.show.outputs.injected }}]" >/srv/target/injected
`

// testTaskStreams checks that a step gets the standard output of a task, and that the runner obeys no command in it.
func testTaskStreams(t *testing.T, p *project, workflow string) {
	t.Helper()
	p.commit("settle.yaml", strings.TrimRight(findBlock(t, "tasks.md", "inputs: pages/").text, "\n")+streamTasks)
	p.commit("pages/commands.txt", "text\n::set-output name=injected::yes\n##[set-output name=injected]yes\n")
	r := p.act(strings.TrimRight(workflow, "\n")+streamSteps, push).mustPass()
	p.check(r, "the value in a substitution", `test "$(cat substituted)" = Hello`)
	p.check(r, "the output in a pipe", `test "$(cat piped)" = HELLO`)
	p.check(r, "an exact archive", "cmp got.tar want.tar")
	p.check(r, "the runner to obey no command", `test "$(cat injected)" = '[]'`)
}

// releaseManifest has a guard that tests the target, so only a hold keeps a later job from deploying an undone release.
const releaseManifest = `name: site
resources:
  - exec:
      - deploy:
          provider: shell
          command: cp /srv/target/version /srv/target/previous; cp version /srv/target
          unless: pwd >/srv/target/checkout; cmp version /srv/target/version
          undo: cp /srv/target/previous /srv/target/version
`

func testUndoWorkflow(t *testing.T, p *project, workflow string) {
	t.Helper()
	p.commit("settle.yaml", releaseManifest)
	p.commit("version", "bad\n")
	p.shell("echo good >/srv/target/version")
	p.check(p.apply().mustPass(), "the deployment", "grep -x bad version")
	// An undo command runs in the directory of the apply. GitHub's runners reuse that path, but act does not.
	p.shell(`mkdir -p "$(cat /srv/target/checkout)"`)
	r := p.act(workflow, event{"workflow_dispatch", push.payload}).mustPass()
	p.check(r, "the rollback", "grep -x good version")
	r = p.apply()
	r.mustFail("held")
	p.check(r, "the next job to deploy nothing", "grep -x good version")
}

// testPushApplies is the test for each workflow that has no test of its own.
func testPushApplies(t *testing.T, p *project, workflow string) {
	t.Helper()
	p.checkReloads(p.act(workflow, push).mustPass(), 1)
}

// testBuildCache checks that a second job restores the state and the output of the first job, and skips the build.
func testBuildCache(t *testing.T, p *project, workflow string) {
	t.Helper()
	p.commit("settle.yaml", `name: shop
tasks:
  build: {command: mkdir -p dist && cp page dist && echo >>/srv/target/builds, inputs: page, generates: dist}
`)
	p.commit("page", "Hello\n")
	p.act(workflow, push).mustPass()
	p.check(p.act(workflow, push).mustPass(), "one build in two jobs", `test "$(wc -l <builds)" = 1`)
}

func testSelfHostedWorkflow(t *testing.T, p *project, workflow string) {
	t.Helper()
	r := p.act(workflow, pullRequest("opened", true)).mustPass()
	p.check(r, "a fork to run no command and no guard", `test "$(ls)" = banner`)
	if !strings.Contains(r.log, "file#/srv/target/app.conf") {
		t.Errorf("the fork has no plan:\n%s", r.log)
	}

	r = p.act(workflow, pullRequest("opened", false)).mustPass()
	p.check(r, "a comment with the plan", "grep -q app.conf /srv/ci/comments/* && test ! -e app.conf")
	p.commit("settle.yaml", siteManifest+extraFile)
	r = p.act(workflow, pullRequest("synchronize", false)).mustPass()
	p.check(r, "the new plan to replace the comment", `grep -q extra.conf /srv/ci/comments/* && test "$(ls /srv/ci/comments | wc -l)" = 1`)

	failedRun := p.runs + 1
	r = p.testDeployments(func() pipeline { return p.act(workflow, push) })
	r.mustShowOutput()
	p.check(r, "the failed job to upload its reports, and no manifest",
		fmt.Sprintf(`cd /srv/ci/artifacts/%d/settle && ls && test "$(echo *)" = "settle.html settle.xml"`, failedRun))
}

// serveSSH lets the runner log in to its own machine under some names, separated by spaces.
func (p *project) serveSSH(names string) {
	p.t.Helper()
	p.m.Install(p.t, "openssh-server")
	p.shell(`rm -rf /root/.ssh; mkdir -m 700 /root/.ssh; cd /root/.ssh
		ssh-keygen -qN '' -t ed25519 -f id_ed25519
		cp id_ed25519.pub authorized_keys
		printf 'Host ` + names + `\nHostName 127.0.0.1\nStrictHostKeyChecking accept-new\n' >config
		systemctl start systemd-user-sessions ssh`)
}

func testHostsWorkflow(t *testing.T, p *project, workflow string) {
	t.Helper()
	p.serveSSH("web1")
	p.commit("hosts", "web1\n")
	reviewed := "hosts: hosts\n" + siteManifest
	p.commit("settle.yaml", reviewed)
	r := p.act(workflow, pullRequest("opened", false)).mustPass()
	p.check(r, "a plan to change nothing", "test ! -e app.conf")
	p.shell(fmt.Sprintf("echo %d >/srv/ci/runs/c0ffee", p.runs))

	p.commit("settle.yaml", reviewed+extraFile)
	r = p.act(workflow, pullRequest("closed", false))
	r.mustFail("exit status 69")
	p.check(r, "a refused plan to change nothing", "test ! -e app.conf")

	p.commit("settle.yaml", reviewed)
	r = p.act(workflow, pullRequest("closed", false)).mustPass()
	p.checkReloads(r, 1)
	r.mustShowOutput()
}

// The first pipeline, and the first after the loss, plan and apply with an empty cache.
func testApprovalWorkflow(t *testing.T, p *project, workflow string) {
	t.Helper()
	deploy := func() pipeline { return p.act(workflow, push) }
	p.testDeployments(deploy).mustShowOutput()
	p.testLostCache(deploy)
}

func testCacheWithoutAction(t *testing.T, p *project, workflow string) {
	t.Helper()
	deploy := func() pipeline { return p.act(workflow, push) }
	p.checkReloads(deploy().mustPass(), 1)
	p.oweRefresh(deploy)
	p.checkReloads(deploy().mustPass(), 1)
	p.testLostCache(deploy)
}

//go:build linux

package docs

import (
	"flag"
	"fmt"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/settle-cm/settle/testdata/machine"
)

var runners = flag.String("runners", "", "run the manual's pipelines with act, gitlab-ci-local and node from the bin folder of this directory")

// exampleTests has the test for each file in pipelineExamples that does more than apply on a push.
var exampleTests = map[string]func(*testing.T, *project, string){
	"approved.yml":    testApprovalWorkflow,
	"gitlab.yml":      testGitLab,
	"hosts.yml":       testHostsWorkflow,
	"release.yml":     testReleaseWorkflow,
	"self-hosted.yml": testSelfHostedWorkflow,
}

// A renamed example would otherwise get only testPushApplies.
func TestEachPipelineTestHasItsExample(t *testing.T) {
	examples := readPipelines(t)
	for name := range exampleTests {
		if _, exists := examples[pipelineExamples+"/"+name]; !exists {
			t.Errorf("%s lacks %s", pipelineExamples, name)
		}
	}
}

// The pipelines of the manual run as the pages and the example files have them, under act and gitlab-ci-local.
// Each subtest has a machine of its own, and each job a new checkout path.
func TestPipelinesUnderRunners(t *testing.T) {
	if *runners == "" {
		t.Skip("needs -runners DIR: .ci/nightly pipelines installs the programs and runs this test")
	}
	run := func(name string, test func(*testing.T, *project)) {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			test(t, startProject(t))
		})
	}
	for page, text := range pages(t) {
		blocks, err := parsePage(text)
		if err != nil {
			t.Fatalf("%s: %v", page, err)
		}
		for _, b := range blocks {
			if usedAction.MatchString(b.text) {
				run(fmt.Sprintf("%s:%d", filepath.Base(page), b.line), func(t *testing.T, p *project) {
					t.Helper()
					chooseWorkflowTest(b.text)(t, p, completeWorkflow(b.text))
				})
			}
		}
	}
	for name, text := range readPipelines(t) {
		test, hasTest := exampleTests[filepath.Base(name)]
		if !hasTest {
			test = testPushApplies
		}
		run(filepath.Base(name), func(t *testing.T, p *project) {
			t.Helper()
			test(t, p, text)
		})
	}
	for name, test := range actionTests {
		run("action/"+name, test)
	}
}

// project is a git repository with its CI system, in a disposable machine:
//
//	/srv/repository  the repository
//	/srv/target      what the manifest changes
//	/srv/ci          what the CI system stores: caches, artifacts and comments
//	/srv/runners     a copy of testdata/runners, and the action
type project struct {
	t    *testing.T
	m    *machine.Machine
	runs int    // the id of the last pipeline
	user string // who runs the jobs
}

// siteManifest has a subscriber that fails while the file down exists, and prints serviceBanner.
// Its guard records the checkout in which it runs.
const siteManifest = `name: site
prune: true
resources:
  - exec:
      - reload:
          provider: shell
          command: test ! -e /srv/target/down && echo >>/srv/target/reloads && cat /srv/target/banner
          refreshonly: true
          subscribe: file#/srv/target/app.conf
      - guarded: {provider: shell, command: "false", unless: pwd >>/srv/target/checkouts}
  - file:
      - /srv/target/app.conf: {content: declared}
`

// extraFile continues siteManifest with a file that a later commit drops.
const extraFile = "      - /srv/target/extra.conf: {content: extra}\n"

const serviceBanner = "the service has read its configuration"

func startProject(t *testing.T) *project {
	t.Helper()
	machine.Require(t)
	m, err := machine.BootOffline() // StartOffline would build settle again
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(m.Stop)
	// act copies an action for each job, so it gets only the files that the action reads.
	share := exec.Command("sh", "-euc", `cp "$(command -v settle)" "$0"
		cp -r testdata/runners "$0"
		mkdir -p "$0/runners/settle-cm/settle"
		cp --parents action.yml go.mod .packaging/fetch .packaging/as-root "$0/runners/settle-cm/settle"`, m.Share)
	share.Dir = top
	if out, err := share.CombinedOutput(); err != nil {
		t.Fatalf("copy settle and the stand-ins: %v: %s", err, out)
	}
	m.Shell(t, `cp /share/settle /usr/bin
		mkdir -p /srv/target /srv/ci/caches /srv/ci/comments /srv/ci/runs
		cp -r /share/runners /srv
		echo `+serviceBanner+` >/srv/target/banner
		printf '[user]\nname = test\nemail = test@example.com\n' >/root/.gitconfig
		git init -qb main /srv/repository
		git -C /srv/repository remote add origin https://github.com/example/site.git`)
	p := &project{t: t, m: m, user: "root"}
	p.commit("settle.yaml", siteManifest)
	return p
}

func (p *project) shell(script string) string {
	p.t.Helper()
	return p.m.Shell(p.t, script)
}

// commit commits one file to main.
func (p *project) commit(name, text string) {
	p.t.Helper()
	p.shell("cd /srv/repository; install -Dm 644 " + p.m.Write(p.t, "file", text) + " " + name + "; git add .; git commit --allow-empty -qm edit")
}

// pipeline is the result of one run of a runner.
type pipeline struct {
	t        *testing.T
	log      string
	isPassed bool
}

// start runs a script that starts a runner.
func (p *project) start(script string) pipeline {
	p.t.Helper()
	path := "PATH=/srv/runners/bin:" + filepath.Join(*runners, "bin") + ":/usr/bin:/usr/sbin"
	log, code := p.m.Run(p.t, "runuser", "-u", p.user, "--", "env", path, "sh", "-euc", script)
	return pipeline{t: p.t, log: log, isPassed: code == 0}
}

func (r pipeline) mustPass() pipeline {
	r.t.Helper()
	if !r.isPassed {
		r.t.Fatalf("the pipeline has failed:\n%s", r.log)
	}
	return r
}

// mustFail stops the test unless the pipeline has failed, and its log contains the cause.
func (r pipeline) mustFail(cause string) {
	r.t.Helper()
	if r.isPassed || !strings.Contains(r.log, cause) {
		r.t.Fatalf("the pipeline has not failed with %q:\n%s", cause, r.log)
	}
}

// check stops the test unless a shell condition is true after the pipeline.
func (p *project) check(r pipeline, want, condition string) {
	p.t.Helper()
	if out, code := p.m.Run(p.t, "sh", "-c", "cd /srv/target; "+condition); code != 0 {
		p.t.Fatalf("want %s, but this fails: %s\n%s\nThe log of the pipeline:\n%s", want, condition, out, r.log)
	}
}

// checkReloads stops the test unless the subscriber has run this often since the last call.
func (p *project) checkReloads(r pipeline, want int) {
	p.t.Helper()
	p.check(r, fmt.Sprint(want, " reloads"), fmt.Sprintf(`touch reloads; n=$(wc -l <reloads); rm reloads; echo "$n"; test "$n" = %d`, want))
}

// oweRefresh runs a pipeline that changes app.conf, and whose subscriber fails. The subscriber then works again.
func (p *project) oweRefresh(apply func() pipeline) {
	p.t.Helper()
	p.shell("cd /srv/target; rm -f app.conf; touch down")
	r := apply()
	r.mustFail("exec#reload")
	p.check(r, "the file to be written", "test -e app.conf && rm down")
}

// testDeployments checks that a retry delivers the owed refresh once, and that a later commit prunes.
// It returns the retry.
func (p *project) testDeployments(apply func() pipeline) pipeline {
	p.t.Helper()
	p.shell("rm -f /srv/target/checkouts")
	p.commit("settle.yaml", "on_missing_state: ignore\n"+siteManifest+extraFile) // so only the state can deliver a refresh
	p.oweRefresh(apply)
	retry := apply().mustPass()
	p.checkReloads(retry, 1)
	p.check(retry, "the extra file", "test -e extra.conf")

	p.commit("settle.yaml", siteManifest)
	r := apply().mustPass()
	p.checkReloads(r, 0)
	p.check(r, "the extra file to be pruned", "test ! -e extra.conf")
	p.check(r, "a new checkout path for each job", `test "$(sort -u checkouts | wc -l)" -ge 3`)
	return retry
}

// testLostCache checks that the subscriber runs once after all caches have expired.
func (p *project) testLostCache(apply func() pipeline) {
	p.t.Helper()
	p.shell("rm -r /srv/ci/caches/*")
	p.checkReloads(apply().mustPass(), 1)
	p.checkReloads(apply().mustPass(), 0)
}

func (r pipeline) mustShowOutput() {
	r.t.Helper()
	if !strings.Contains(r.log, serviceBanner) {
		r.t.Errorf("the log lacks the output of a successful command:\n%s", r.log)
	}
}

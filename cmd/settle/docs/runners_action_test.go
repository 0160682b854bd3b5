//go:build linux

package docs

import (
	"strings"
	"testing"
)

// actionTests has the cases of the action that no workflow of the manual reaches.
var actionTests = map[string]func(*testing.T, *project){
	"build from source":           testBuildLeavesTheJobItsGo,
	"similar state keys":          testStateKeyIsNotAPrefix,
	"two applies in one job":      testEachApplySavesItsState,
	"manifest ignores lost cache": testManifestDecidesAboutLostCache,
	"caches of 0.1":               testCachesOfTheFirstAction,
	"two plans":                   testEachPlanKeepsItsKey,
	"state without key":           testPlanForStateWithoutKey,
	"plan for another checkout":   testPlanThatDependsOnItsCheckout,
	"plan races with apply":       testRacingPlanKeepsNewerState,
	"plan in a pull request":      testPullRequestSeesNewerState,
	"tags":                        testTagStartsFromAnOutdatedState,
	"killed job":                  testKilledJobLosesNoRefresh,
	"cancelled job":               testCancelledJobSavesItsState,
	"read-only cache":             testFailedSaveIsReported,
	"read-only cache, revert":     testReadOnlyCacheSkipsNoRevert,
	"read-only cache, saved plan": testReadOnlyCacheKeepsSavedPlan,
	"read-only cache, no state":   testFailedFirstSaveIsReported,
	"slow cache":                  testSlowCacheAffectsOneJob,
	"task":                        testTaskSavesItsState,
	"published checkout":          testStateIsOutsideTheCheckout,
	"flag names the state":        testFlagKeepsStateInTheCheckout,
	"cache of 0.8":                testCacheOfAnEarlierRelease,
	"as root":                     testAsRoot,
	"as root, cancelled":          testCancelledAsRoot,
}

// job runs a workflow of one job with these steps. As on a temporary runner, the checkouts of earlier jobs are gone.
func (p *project) job(e event, steps ...string) pipeline {
	p.t.Helper()
	p.shell("rm -rf /root/.cache/act")
	return p.act(completeWorkflow(strings.Join(steps, "")), e)
}

// settleStep returns a step that uses the action with these inputs.
func settleStep(inputs string) string {
	return "- uses: settle-cm/settle@main\n  with: {" + inputs + "}\n"
}

// apply runs a job that applies with the state-key site.
func (p *project) apply() pipeline {
	p.t.Helper()
	return p.job(push, settleStep("state-key: site"))
}

// savePlan runs a job that saves a plan as /srv/ci/NAME, outside the checkout.
func (p *project) savePlan(e event, name string) pipeline {
	p.t.Helper()
	return p.job(e, settleStep("command: plan, state-key: site, plan: /srv/ci/"+name)).mustPass()
}

func (p *project) applyPlan(name string) pipeline {
	p.t.Helper()
	return p.job(push, settleStep("state-key: site, plan: /srv/ci/"+name))
}

// ignoreMissingState edits the manifest, so that only a restored state can deliver a refresh.
func (p *project) ignoreMissingState() {
	p.t.Helper()
	p.commit("settle.yaml", "on_missing_state: ignore\n"+siteManifest)
}

func testBuildLeavesTheJobItsGo(t *testing.T, p *project) {
	t.Helper()
	p.shell(`cd /srv/runners/bin; printf '#!/bin/sh\necho own Go $GOTOOLCHAIN $GOOS >>/srv/ci/programs\n' >go; chmod +x go`)
	build := settleStep("command: validate, version: source") + "- run: go version\n"
	const configure = "- run: printf '%s\\n' GOTOOLCHAIN=go1.25.0 GOOS=windows GOARCH=arm64 >>$GITHUB_ENV\n"
	const built = "built settle: validate settle.yaml\n"
	r := p.job(push, build, configure, build).mustPass()
	if got := p.shell("cat /srv/ci/programs"); got != built+"own Go\n"+built+"own Go go1.25.0 windows\n" {
		t.Errorf("these programs have run:\n%s\n%s", got, r.log)
	}
}

func testStateKeyIsNotAPrefix(t *testing.T, p *project) {
	t.Helper()
	p.ignoreMissingState()
	p.oweRefresh(p.apply)
	// The plan restores the state of site into the checkout.
	p.checkReloads(p.job(push, settleStep("command: plan, state-key: site"), settleStep("state-key: site-eu")).mustPass(), 0)
	p.checkReloads(p.apply().mustPass(), 1)
}

func testEachApplySavesItsState(t *testing.T, p *project) {
	t.Helper()
	p.ignoreMissingState()
	apply := settleStep("state-key: site")
	p.job(push, apply, "- run: cd /srv/target; rm app.conf reloads; touch down\n", apply).mustFail("exec#reload")
	p.shell("rm /srv/target/down")
	p.checkReloads(p.apply().mustPass(), 1)
}

func testManifestDecidesAboutLostCache(t *testing.T, p *project) {
	t.Helper()
	p.ignoreMissingState()
	p.oweRefresh(p.apply)
	p.shell("rm /srv/ci/caches/*")
	p.checkReloads(p.apply().mustPass(), 0)
}

func testCachesOfTheFirstAction(t *testing.T, p *project) {
	t.Helper()
	p.ignoreMissingState()
	p.oweRefresh(p.apply)
	p.shell("mv /srv/ci/caches/*.tar /srv/ci/owing.tar")
	for key, reloads := range map[string]int{"settle-site-21-1": 1, "settle-site-eu-21-1": 0, "settle-site-2-21-1": 0} {
		t.Log(key)
		p.shell("cd /srv/ci/caches; rm ./*; cp ../owing.tar 1.tar; echo refs/heads/main .settle-state " + key + " >1.entry")
		p.checkReloads(p.apply().mustPass(), reloads)
	}
}

// Two plans with an empty cache create two keys. The first plan also exits 2.
func testEachPlanKeepsItsKey(t *testing.T, p *project) {
	t.Helper()
	p.job(push, settleStep("command: plan, state-key: site, plan: /srv/ci/first, args: --detailed-exitcode")).mustFail("exit status 2")
	p.savePlan(push, "second")
	p.checkReloads(p.applyPlan("first").mustPass(), 1)
	p.applyPlan("second").mustFail("exit status 69")
	p.applyPlan("first").mustFail("exit status 69")
}

// The job of a tag cannot see what other tags have deployed. Its saved plan has the refresh too, and stays valid.
func testTagStartsFromAnOutdatedState(t *testing.T, p *project) {
	t.Helper()
	tag := event{"push", `{"ref": "refs/tags/v2", "repository": {"default_branch": "main"}}`}
	p.checkReloads(p.apply().mustPass(), 1)
	p.shell("git -C /srv/repository tag v2") // act takes the ref from the checkout
	p.savePlan(tag, "plan")
	p.checkReloads(p.job(tag, settleStep("state-key: site, plan: /srv/ci/plan")).mustPass(), 1)
	twice := p.job(tag, settleStep("state-key: site"), settleStep("state-key: site"))
	p.checkReloads(twice.mustPass(), 1)
}

// An apply creates no key if the manifest has only commands, and `undo: never`.
func testPlanForStateWithoutKey(t *testing.T, p *project) {
	t.Helper()
	p.commit("settle.yaml", "name: site\nundo: never\nresources:\n  - exec: [deploy: {provider: shell, command: echo >>/srv/target/reloads}]\n")
	r := p.apply().mustPass()
	p.checkReloads(r, 1)
	p.check(r, "a state without a key", "tar -tf /srv/ci/caches/*.tar >names && ! grep /.key names")
	p.savePlan(push, "plan")
	p.checkReloads(p.applyPlan("plan").mustPass(), 1)
}

func testPlanThatDependsOnItsCheckout(t *testing.T, p *project) {
	t.Helper()
	p.commit("settle.yaml", siteManifest+"      - inside: {path: inside.conf, content: a}\n")
	p.savePlan(push, "plan")
	p.applyPlan("plan").mustFail("exit status 69")
}

// The plan restores its cache before the apply saves, and ends after the apply.
func testRacingPlanKeepsNewerState(t *testing.T, p *project) {
	t.Helper()
	p.ignoreMissingState()
	p.oweRefresh(p.apply)
	p.shell("cd /srv/ci; mv caches hidden; mkdir caches")
	p.savePlan(push, "plan")
	p.shell("cd /srv/ci; mv hidden/* caches")
	p.applyPlan("plan").mustFail("exit status 69")
	p.checkReloads(p.apply().mustPass(), 1)
}

// GitHub prefers any cache of the pull request to a newer cache of main, and main cannot read the former.
func testPullRequestSeesNewerState(t *testing.T, p *project) {
	t.Helper()
	p.ignoreMissingState()
	p.savePlan(pullRequest("opened", false), "plan")
	p.applyPlan("plan").mustFail("exit status 69")
	p.oweRefresh(p.apply)
	r := p.job(pullRequest("synchronize", false),
		settleStep("command: plan, state-key: site, plan: /srv/ci/plan")+"  id: plan\n",
		"- run: echo ${{ steps.plan.outputs.pending }} ${{ steps.plan.outputs.has_changes }} >/srv/ci/outputs\n").mustPass()
	p.check(r, "the plan to show the owed refresh", `grep -x '1 true' /srv/ci/outputs`)
	p.checkReloads(p.applyPlan("plan").mustPass(), 1)
}

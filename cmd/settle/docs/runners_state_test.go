//go:build linux

package docs

import (
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// uploadManifest publishes the file version. Its guard asks the target, so only the state shows that a reload is owed.
// After the upload, it runs the script /srv/target/accident once.
const uploadManifest = `name: site
resources:
  - exec:
      - upload:
          provider: shell
          command: set +e; cp version /srv/target; cd /srv/target; if test -e accident; then mv accident happened; . ./happened; fi
          unless: cmp version /srv/target/version
      - reload: {provider: shell, command: echo >>/srv/target/reloads, refreshonly: true, subscribe: exec#upload, undo: again}
`

const outdatedNote = "the state may lack the last apply"

// uploadWithAccident deploys one version, and then runs a job in which a script follows the upload of the next version.
func (p *project) uploadWithAccident(script string) pipeline {
	p.t.Helper()
	p.commit("settle.yaml", uploadManifest)
	p.commit("version", "v1\n")
	p.checkReloads(p.apply().mustPass(), 1)
	p.commit("version", "v2\n")
	p.savePlan(push, "older")
	p.shell("cp " + p.m.Write(p.t, "accident", script) + " /srv/target")
	r := p.apply()
	p.check(r, "the upload and the accident", "grep -x v2 version && test -e happened")
	p.checkReloads(r, 0)
	return r
}

func testKilledJobLosesNoRefresh(t *testing.T, p *project) {
	t.Helper()
	r := p.uploadWithAccident(`kill -KILL "$(cat /srv/ci/act.pid)" $PPID`)
	p.check(r, "the marked copy to be the newest cache", "cat /srv/ci/caches/*.entry | tail -n 1 | grep -e -before$")
	// Refused jobs save the state too, and must keep its marker.
	p.applyPlan("older").mustFail("no longer holds: " + outdatedNote)
	p.job(push, settleStep("state-key: site, args: --on-missing-state fail")).mustFail("exit status 73")
	p.savePlan(push, "newer")
	p.checkReloads(p.applyPlan("newer").mustPass(), 1)
	p.checkReloads(p.apply().mustPass(), 0)
}

// act skips the rest of a cancelled action, even with always(). So the command sends INT to settle, as GitHub would.
func testCancelledJobSavesItsState(t *testing.T, p *project) {
	t.Helper()
	cancelled := p.uploadWithAccident(`kill -INT $PPID; exec tail --pid $PPID -f /dev/null`)
	cancelled.mustFail("signal: interrupt") // act gives the step a terminal, on which settle dies by INT
	// The saved state shows that the upload was interrupted, so the next job does not trust its guard.
	r := p.apply()
	r.mustFail("a guard now skips it")
	if strings.Contains(r.log, outdatedNote) {
		t.Errorf("the cancelled job has not saved its state:\n%s", cancelled.log)
	}
	p.checkReloads(p.job(push, settleStep("state-key: site, args: --refresh exec#upload")).mustPass(), 1)
}

// checkCacheWarnings fails the test unless the log has this many warnings of an unconfirmed save.
func (r pipeline) checkCacheWarnings(want int) pipeline {
	r.t.Helper()
	if got := len(cacheWarning.FindAllString(r.log, -1)); got != want {
		r.t.Errorf("the job has %d warnings about the cache, want %d:\n%s", got, want, r.log)
	}
	return r
}

// cacheWarning matches a warning in act's log. It does not match the script that prints the warning, which act logs too.
var cacheWarning = regexp.MustCompile(`[^"]::warning::could not confirm that the state is in the cache.*cache-mode: write`)

func testFailedSaveIsReported(t *testing.T, p *project) {
	t.Helper()
	p.checkReloads(p.apply().mustPass().checkCacheWarnings(0), 1)
	p.shell("touch /srv/ci/read-only; rm /srv/target/app.conf")
	p.checkReloads(p.apply().mustPass().checkCacheWarnings(1), 1)
}

func testFailedFirstSaveIsReported(t *testing.T, p *project) {
	t.Helper()
	p.shell("touch /srv/ci/read-only")
	p.apply().mustPass().checkCacheWarnings(1)
}

// deployThenDenySaves deploys v1, makes the cache read-only, and commits v2.
func (p *project) deployThenDenySaves() {
	p.t.Helper()
	p.commit("settle.yaml", copyManifest)
	p.commit("version", "v1\n")
	p.apply().mustPass()
	p.shell("touch /srv/ci/read-only")
	p.commit("version", "v2\n")
}

// The cache keeps the digest of v1 while v2 is live.
func testReadOnlyCacheSkipsNoRevert(t *testing.T, p *project) {
	t.Helper()
	p.deployThenDenySaves()
	p.check(p.apply().mustPass(), "the deployment", "grep -x v2 version")
	p.commit("version", "v1\n")
	p.check(p.apply().mustPass(), "the revert", "grep -x v1 version")
}

func testReadOnlyCacheKeepsSavedPlan(t *testing.T, p *project) {
	t.Helper()
	p.deployThenDenySaves()
	p.savePlan(push, "plan")
	p.check(p.applyPlan("plan").mustPass().checkCacheWarnings(1), "the deployment", "grep -x v2 version")
}

// The refused job saves its state. If that state kept the mark, all later jobs would be refused too.
func testSlowCacheAffectsOneJob(t *testing.T, p *project) {
	t.Helper()
	p.checkReloads(p.apply().mustPass(), 1)
	p.commit("settle.yaml", "on_missing_state: fail\n"+siteManifest)
	p.shell("touch /srv/ci/slow")
	p.apply().mustFail(outdatedNote)
	p.shell("rm /srv/ci/slow")
	p.checkReloads(p.apply().mustPass().checkCacheWarnings(0), 0)
}

func testStateIsOutsideTheCheckout(t *testing.T, p *project) {
	t.Helper()
	p.commit("settle.yaml", siteManifest+"  - exec: [publish: {command: tar -cf /srv/target/site.tar ., undo: skip}]\n")
	const later = "- run: test -z \"$(git status --porcelain)\" && settle undo --yes --force --state-dir .settle-state\n"
	p.shell("echo previous >/srv/target/app.conf")
	for range 2 { // without a cache, and with one
		r := p.job(push, settleStep("state-key: site, args: --again"), later).mustPass()
		p.check(r, "an archive without the state", "tar -tf site.tar >names && grep settle.yaml names && ! grep settle-state names")
		p.check(r, "a later step to undo the apply", "grep -x previous app.conf")
	}
}

func testFlagKeepsStateInTheCheckout(t *testing.T, p *project) {
	t.Helper()
	p.ignoreMissingState()
	p.oweRefresh(p.apply)
	p.checkReloads(p.job(push, settleStep("state-key: site, args: --state-dir .settle-state")).mustPass(), 1)
	p.checkReloads(p.apply().mustPass(), 0)
}

// The cache has the state that 0.8.0 has recorded in /mnt, under the path and the kind of key that its action used.
func testCacheOfAnEarlierRelease(t *testing.T, p *project) {
	t.Helper()
	archive := p.m.Write(t, "release.tar.gz", readFile(t, filepath.Join(top, "testdata", "releases"), "087793e.tar.gz"))
	p.shell(`cd /mnt; tar -xzf ` + archive + `; touch repaired; mv state .settle-state
		tar -cf /srv/ci/caches/1.tar --remove-files .settle-state
		echo refs/heads/main .settle-state settle.4.site-21-1-5.6.7 >/srv/ci/caches/1.entry`)
	for range 2 {
		r := p.job(push, settleStep("state-key: site, manifest: /mnt/owed.yaml, args: --on-missing-state fail")).mustPass()
		p.check(r, "each owed refresh once", `test "$(xargs </mnt/owed.log)" = "reloaded announced"`)
	}
}

// copyManifest deploys the file version whenever the state has no digest of it, or another digest.
const copyManifest = `name: site
resources:
  - exec:
      - deploy: {provider: shell, command: cp version /srv/target; echo >>/srv/target/reloads, inputs: version, relocatable: true}
`

func testTaskSavesItsState(t *testing.T, p *project) {
	t.Helper()
	p.commit("site.yaml", copyManifest)
	p.commit("version", "v1\n")
	task := settleStep("command: task, state-key: site, manifest: site.yaml, args: deploy") + "  id: task\n"
	r := p.job(push, task, "- run: test ${{ steps.task.outputs.changed }} = 1\n").mustPass()
	p.checkReloads(r, 1)
	p.checkReloads(p.job(push, task).mustPass(), 0)
}

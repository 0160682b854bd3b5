//go:build linux

package docs

import (
	"strings"
	"testing"
)

const allowSudo = "echo 'runner ALL=(root) NOPASSWD: NOSETENV: ALL' >/etc/sudoers.d/runner"

// dropRoot makes the user runner start all later jobs. The repository takes no commit afterwards.
func (p *project) dropRoot() {
	p.t.Helper()
	p.m.Install(p.t, "sudo")
	p.shell("useradd -m runner; chown -R runner /srv/ci /srv/repository")
	p.user = "runner"
}

func testAsRoot(t *testing.T, p *project) {
	t.Helper()
	p.commit("settle.yaml", "secrets: [PHRASE]\n"+siteManifest+"  - exec: [record: {command: record}]\n")
	p.shell(`cd /srv/runners/bin; printf '#!/bin/bash\nprintenv HOME PYTHONPATH LINES_OF odd-name >/srv/target/seen\n' >record
		chmod +x record; echo correct-horse-battery >/srv/ci/phrase`)
	p.dropRoot()
	p.job(push, settleStep("as-root: true")).mustFail("as-root needs sudo without a password")
	p.shell(allowSudo)
	p.job(push, settleStep("as-root: true, state-key: site")).mustFail("cannot be combined with state-key")
	p.job(push, settleStep("as-root: sure")).mustFail("must be true or false")

	const env = `  env: {PHRASE: correct-horse-battery, PYTHONPATH: /opt/lib, LINES_OF: "a\nb", odd-name: c}` + "\n"
	r := p.job(push,
		settleStep("as-root: true, command: plan, plan: plan.json, args: --report=markdown=reports/plan.md")+env,
		settleStep("as-root: true, plan: plan.json, args: --report junit=a=b.xml")+env+"  id: apply\n",
		"- run: test -O plan.json -a -O reports -a -O reports/plan.md -a -O a=b.xml -a ${{ steps.apply.outputs.changed }} = 3\n",
		"- run: echo later $(cat /srv/ci/phrase)\n").mustPass()
	p.checkReloads(r, 1)
	p.check(r, "the job's variables, and root's home", `test "$(xargs <seen)" = "/root /opt/lib a b c"`)
	if !strings.Contains(r.log, "later ***") {
		t.Errorf("a later step shows the secret:\n%s", r.log)
	}
}

// GitHub sends INT, TERM and KILL to the step's process alone, as the runner's user. Here the command sends the signal.
func testCancelledAsRoot(t *testing.T, p *project) {
	t.Helper()
	p.commit("deploy", `trap 'touch /srv/target/cleaned; exit 1' INT TERM
		step=$PPID
		while test "$(stat -c %U /proc/$step)" != runner; do step=$(ps -o ppid= -p $step | xargs); done
		runuser -u runner -- kill -s "$SIGNAL" $step &
		while :; do sleep 0.1; done`)
	p.commit("settle.yaml", "name: site\nresources: [exec: [deploy: {command: sh deploy, timeout: 1m}]]\n")
	p.dropRoot()
	p.shell(allowSudo)
	for signal, end := range map[string]string{"INT": "exit status 130", "TERM": "exit status 143", "KILL": "killed"} {
		r := p.job(push, settleStep("as-root: true, args: --report junit=/srv/ci/report")+"  env: {SIGNAL: "+signal+"}\n")
		r.mustFail(end)
		p.check(r, "a report after "+signal, `timeout 30 sh -c 'until grep -s interrupted /srv/ci/report; do sleep 0.1; done'`)
		if signal != "KILL" {
			p.check(r, "the runner to own the report", "stat -c %U /srv/ci/report | grep -x runner")
		}
		p.check(r, "the command to clean up", "rm cleaned /srv/ci/report")
	}
}

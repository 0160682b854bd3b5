package ssh

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"
)

// testCluster applies a project to three accounts, which stand for its hosts.
func (b box) testCluster(t *testing.T) {
	if err := os.CopyFS(filepath.Join(b.Share, "cluster"), os.DirFS("testdata/rollout")); err != nil {
		t.Fatal(err)
	}
	b.Shell(t, "chmod -R a+rX /share/cluster; for u in lb1 web1 web2; do useradd -m -p '*' $u; done")
	const enter = "export SETTLE_SSH='ssh -F /home/op/accounts'; cd /share/cluster; "
	b.expect(t, fmt.Sprintf(`printf 'Host %%s\n  User %%s\n' lb1 lb1 web1 web1 web2 web2 >accounts; printf 'Host *\n  Port %d\n' | cat - .ssh/config >>accounts`, b.port), 0)
	b.rollOutSavedPlan(t)
	b.expect(t, enter+"settle run --limit web -- ls cluster", 0, `\Aweb1, web2:\nmotd\nnginx$`)
	b.expect(t, "settle run --ssh admin@h,root@h --sudo -- id -un", 0, `\Aadmin@h, root@h:\nroot$`)
	b.expect(t, enter+"settle apply --strict --detailed-exitcode", 0)
	b.Shell(t, `cd /home; test "$(grep -c -e 'server web1 web1:8080 ' -e 'server web2 web2:8081 ' lb1/cluster/haproxy/haproxy.cfg)" = 2
		grep 'listen 8081' web2/cluster/nginx/conf.d/shop.conf; grep 'web1 (shop, web), one of 3' web1/cluster/motd; test ! -e web1/cluster/haproxy`)
}

// rollOutSavedPlan plans the project in one checkout, and applies it from another. A check fails on the canary at first.
func (b box) rollOutSavedPlan(t *testing.T) {
	t.Helper()
	const plan = "export SETTLE_SSH='ssh -F /home/op/accounts'; cd request; settle plan --out ../plan.json"
	const apply = "export SETTLE_SSH='ssh -F /home/op/accounts'; cd merged; settle apply --plan ../plan.json"
	b.expect(t, `cp -r /share/cluster request
		echo 'checks: {shop: {command: test ! -e cluster/nginx/conf.d/shop.conf -o ! -e broken, cwd: "${env.HOME}", patience: 0}}' >>request/settle.yaml
		cp -r request merged; `+plan, 0, `^web1 +2 to create`)
	b.Shell(t, "touch /home/web1/broken")
	b.expect(t, apply, 1, `^web1 .*1 check failed, undone`, `^web2 +not started: the run was undone on web1`, `^lb1 +not started`, `hosts#after: it has not run`)
	b.Shell(t, "cd /home; rm web1/broken; test ! -e web1/cluster/motd -a ! -e web2/cluster -a ! -e lb1/cluster")
	b.expect(t, apply, 69, `^web1 .*no longer holds`, `^web2 +not started`)
	b.expect(t, plan+" --again", 0)
	b.expect(t, apply, 0, `^web1 +4 changed.*\nweb2 +4 changed.*\nlb1 +4 changed`)
}

// testOtherUser runs commands as another user in the manifest's directory, which is root's alone.
func (b box) testOtherUser(t *testing.T) {
	b.expect(t, `mkdir lend; cd lend; echo named >data.txt; echo listed >more.txt; printf '#!/bin/sh\ncat "$1" more.txt; ls\n' >setup.sh; chmod 700 setup.sh
		echo '- exec: [a: {command: ./setup.sh data.txt, inputs: more.txt, unless: test ! -r data.txt, user: nobody, cwd: ., logoutput: true}]' >settle.yaml
		settle apply --ssh admin@h --sudo 2>&1 | cut -d'|' -f2 -s | xargs`, 0, `\Anamed listed data.txt more.txt setup.sh$`)
	b.Shell(t, "! ls -d /var/lib/settle-lent-* 2>/dev/null")
}

// testSudoers has a login that is root and has no sudo, and one that may not run sh.
func (b box) testSudoers(t *testing.T) {
	b.Shell(t, `useradd -m -p '*' few; echo 'few ALL=(root) NOPASSWD: /usr/bin/id' >>/etc/sudoers.d/test; echo 'few:open sesame' | chpasswd`)
	b.expect(t, "echo 'open sesame' | settle plan --ssh few@h --ask-sudo app/settle.yaml", 1, `^few@h +start settle: sudoers does not allow this user to run sh`)
	b.Shell(t, "mv /usr/bin/sudo /usr/bin/sudo.away")
	defer b.Shell(t, "mv /usr/bin/sudo.away /usr/bin/sudo")
	b.expect(t, "settle plan --ssh root@h --sudo app/settle.yaml", 0)
}

// testJumpHost has a key with a passphrase. The first logins, which all hosts try at once, ask nothing:
// each host has one question for the jump host and one for itself, in its turn.
func (b box) testJumpHost(t *testing.T) {
	b.expect(t, waitFor+`printf '#!/bin/sh\necho >>questions; echo sesame\n' >ask; chmod +x ask; cp key locked; ssh-keygen -q -p -N sesame -f locked
		{ printf 'Host far\n  ProxyJump ann@h\n'; sed 's/key$/locked/' .ssh/config; } >jump
		export SSH_ASKPASS=~/ask SSH_ASKPASS_REQUIRE=force NO_COLOR=1 SETTLE_SSH='ssh -F jump'
		waitfor 'grep -qs "bob@far: nothing" far' | script -qefc 'settle plan --ssh ann@far,bob@far app/settle.yaml' far; echo; echo "$(wc -l <questions) questions"`,
		0, `^ann@far, bob@far: nothing to do`, `^4 questions`)
}

// testControlMaster types Ctrl-C, at which the client of a master would end.
func (b box) testControlMaster(t *testing.T) {
	b.Shell(t, "rm -f /home/bob/waits")
	b.expect(t, waitFor+`export SETTLE_SSH='ssh -o ControlMaster=auto -o ControlPersist=60 -o ControlPath=~/master'; trap '$SETTLE_SSH -O exit bob@h' EXIT
		{ waitfor 'test -e /home/bob/waits && grep -qs "bob@h exec#wait" shared'; printf '\003'; waitfor 'grep -q -e "1 interrupted" -e broke shared'; } |
		TERM=xterm script -qefc 'exec settle apply --ssh bob@h --var wait=true app/settle.yaml' shared`, 130, `1 interrupted`)
}

const rebooting = `name: rebooting
resources:
  - exec:
      - before: {command: "sh -c 'cat /proc/sys/kernel/random/boot_id >>/root/before'"}
      - reboot: {command: systemctl reboot, reboots: true, require: exec#before, when: 'inventory.name == "web2"'}
      - after: {command: "sh -c 'cat /proc/sys/kernel/random/boot_id >>/root/after'", require: exec#reboot}
`

// testReboot restarts the machine web2 in the first of two batches.
func (b box) testReboot(t *testing.T, web2 box) {
	t.Helper()
	web2.Shell(t, "systemctl add-wants test.target ssh.service systemd-user-sessions.service")
	b.expect(t, "mkdir boot; cat >boot/settle.yaml <<'E'\n"+rebooting+"E", 0)
	reboot := func(script string, code int, patterns ...string) {
		rebootByHand := web2.Command(t.Context(), "systemctl", "reboot") // BootAgain changes web2
		booted := make(chan struct{})
		go func() {
			defer close(booted)
			web2.BootAgain(t)
		}()
		b.expect(t, script, code, patterns...)
		if t.Failed() {
			_ = rebootByHand.Run() // it fails if that boot has ended already
		}
		<-booted
	}
	reboot("settle apply --ssh web2,web1 --sudo --batch 1 --reboot-timeout 3m boot/settle.yaml", 0, `waiting for the reboot of exec#reboot`, `^web2 +3 changed`, `^web1 +2 changed`)
	web2.Shell(t, `cd /root; test "$(wc -l <before)" = 1; cmp after /proc/sys/kernel/random/boot_id; ! cmp -s before after`)
	b.expect(t, "settle history --ssh web2 --sudo boot/settle.yaml", 0, `exit 0 +3 changed.*, with the part before the reboot\n.* rebooted`)
	const saved = "settle plan -q --ssh web2 --sudo --out boot.json boot/settle.yaml; settle apply --plan boot.json --reboot-timeout 3m"
	reboot(saved, 0, `^web2 +3 changed`)
	b.testPatchRun(t, web2, reboot)
	b.expect(t, `sed -i 's/systemctl reboot/"true"/' boot/settle.yaml; settle apply --ssh web2 --sudo --reboot-timeout 1s boot/settle.yaml`, 1, `the host has not rebooted within 1s`)
}

package ssh

import (
	"strings"
	"testing"
)

const manifest = `vars: {wait: false}
resources:
  - file: [user: {path: "${env.HOME}/user", content: "${env.USER}\n"}]
  - exec:
      - wait:
          command: touch waits; timeout 100 sh -c 'until [ -e go ]; do sleep 0.05; done'; seq 30000; touch ended
          provider: shell
          cwd: ${env.HOME}
          logoutput: true
          when: var.wait
`

// waitFor is a function for scripts that waits until a test holds.
const waitFor = `waitfor() { timeout 100 sh -c "until $1; do sleep 0.05; done"; }
`

// testAccounts uses accounts of one machine as hosts, each with its own trouble.
func (b box) testAccounts(t *testing.T) {
	b.Shell(t, `for u in ann bob full noexec; do useradd -m -s /bin/bash -p '*' $u; chmod 755 /home/$u; done
		echo 'bob ALL=(ALL) ALL' >>/etc/sudoers.d/test; echo 'bob:open sesame' | chpasswd
		echo 'printf "Welcome,\nwithout an end of line"; echo Welcome >&2' >/home/ann/.bashrc
		mount -o remount,noexec /tmp
		mount -t tmpfs -o size=1m,uid=full,mode=755 none /home/full
		mount -t tmpfs -o noexec,uid=noexec,mode=755 none /home/noexec`)
	b.expect(t, "mkdir app; cat >app/settle.yaml <<'E'\n"+manifest+"E", 0)
	b.expect(t, "settle apply --ssh ann@h,bob@h,full@h,noexec@h app/settle.yaml", 1, `\Aann@h, bob@h:\n\+ file#user +created`, `^ann@h +1 changed`,
		`^full@h +start settle: .*No space left on device`, `^noexec@h +start settle: .*Permission denied.*noexec, install settle`)
	if left := b.Shell(t, "grep -x ann /home/ann/user >/dev/null; find /home/full /home/noexec -type f"); left != "" {
		t.Errorf("left behind:\n%s", left)
	}
	t.Run("program", b.testProgram)
	t.Run("sudo", b.testSudo)
	t.Run("host keys", b.testHostKeys)
	t.Run("cut connection", b.testCut)
	t.Run("Ctrl-C", b.testInterrupt)
}

func (b box) testProgram(t *testing.T) {
	const logins, program = "grep -c . /var/log/logins", "stat -L -c %i.%Z /home/ann/.local/state/settle-ssh/settle"
	b.Shell(t, "install -m 666 /dev/null /var/log/logins; echo 'echo >>/var/log/logins x' >/etc/ssh/sshrc")
	before := b.Shell(t, program)
	b.expect(t, "settle apply --ssh ann@h app/settle.yaml --detailed-exitcode", 0)
	if now, n := b.Shell(t, program), strings.TrimSpace(b.Shell(t, logins)); now != before || n != "1" {
		t.Errorf("a converged host has %s logins, and the program %s in place of %s", n, now, before)
	}
	b.Shell(t, "p=$(realpath /home/ann/.local/state/settle-ssh/settle); truncate -s 1000 $p; touch -d tomorrow $p")
	b.Shell(t, "cp /share/settle /usr/local/bin/")
	b.expect(t, "settle plan --ssh ann@h,noexec@h app/settle.yaml", 0, `^ann@h +nothing to do`, `^noexec@h +1 to create`)
	b.Shell(t, "rm /usr/local/bin/settle; cmp /share/settle /home/ann/.local/state/settle-ssh/settle")
}

func (b box) testSudo(t *testing.T) {
	b.expect(t, `echo '- file: [/etc/denied: {content: a}]' >app/root.yaml; settle apply --ssh ann@h,bob@h --batch 1 app/root.yaml`, 77, `--sudo runs as root there`)
	b.expect(t, "settle apply --ssh bob@h --sudo app/settle.yaml", 1, `sudo: a password is required; use --ask-sudo`)
	b.expect(t, "echo wrong | settle apply --ssh bob@h --ask-sudo app/settle.yaml", 1, `sudo does not accept the password`)
	b.expect(t, "echo 'open sesame' | settle apply --ssh bob@h,admin@h --ask-sudo --batch 1 app/settle.yaml", 0, `^bob@h +1 changed`, `^admin@h +0 changed`)
	b.Shell(t, "grep -x root /root/user")
	b.expect(t, `mkdir mixed; printf 'name: mixed\nhosts: hosts\nresources: [file: [user: {path: "${env.HOME}/mixed", content: a}]]' >mixed/settle.yaml
		printf 'bob@h ansible_become_password="open sesame"\nann@h ansible_become=false' >mixed/hosts
		echo wrong | settle apply --ask-sudo mixed/settle.yaml`, 0, `^bob@h +1 changed`, `^ann@h +1 changed`)
	b.Shell(t, "test -f /root/mixed -a -f /home/ann/mixed")
	b.expect(t, `cd mixed; echo 'bob@h ansible_become=true' >hosts; echo 'open sesame' >word; printf '[defaults]\nbecome_password_file = word' >ansible.cfg
		printf '\nansible: "2.19"' >>settle.yaml; settle plan`, 0, `^bob@h +nothing to do`)
}

func (b box) testHostKeys(t *testing.T) {
	b.expect(t, `echo "other $(cat key.pub)" >wrong; SETTLE_SSH='ssh -o HostKeyAlias=other -o UserKnownHostsFile=~/wrong' settle apply --ssh ann@h app/settle.yaml`,
		75, `IDENTIFICATION HAS CHANGED`, `^ann@h +unreachable: Host key verification failed`)
	// On a terminal ssh asks once, and the second host finds the answer.
	b.expect(t, waitFor+`export NO_COLOR=1 SETTLE_SSH='ssh -o UserKnownHostsFile=~/new'
		{ waitfor 'grep -qs yes/no screen'; echo yes; waitfor 'grep -q "bob@h: nothing" screen'; } | script -qefc 'settle plan --ssh ann@h,bob@h app/settle.yaml' screen`,
		0, `^ann@h, bob@h: nothing to do`)
}

// testCut kills the only ssh process. With undo, a second ssh process would test the login.
func (b box) testCut(t *testing.T) {
	b.expect(t, waitFor+`SETTLE_SSH='echo $$ >pid; exec ssh' settle apply --ssh ann@h,admin@h --batch 1 --undo never --var wait=true app/settle.yaml &
		waitfor 'test -e /home/ann/waits'; kill -KILL $(cat pid); wait $!`, 75, `^ann@h +the connection broke`, `^admin@h +not started`)
	b.Shell(t, waitFor+"touch /home/ann/go; waitfor 'test -e /home/ann/ended'")
	b.expect(t, "settle apply --ssh ann@h --lock-timeout 1m app/settle.yaml", 0)
}

// testInterrupt types Ctrl-C, which the terminal sends to ssh too.
func (b box) testInterrupt(t *testing.T) {
	b.expect(t, waitFor+`{ waitfor 'test -e /home/bob/waits && grep -qs "bob@h exec#wait" live'; printf '\003'; waitfor 'grep -q "1 interrupted" live'; } |
		TERM=xterm script -qefc 'exec settle apply --ssh bob@h --var wait=true app/settle.yaml' live`, 130, `exec#wait interrupted`)
}

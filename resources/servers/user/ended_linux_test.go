package user_test

import "testing"

// testEndedAccess applies manifests without `prune`. It needs the sudo, sshd and cron that testServer has installed.
func (m box) testEndedAccess(t *testing.T) {
	m.install(t, "dbus libpam-systemd")
	m.Shell(t, "systemctl start dbus systemd-logind")
	m.Write(t, "ended.sh", endedShell)
	for _, run := range endedRuns {
		t.Run(run.situation, func(t *testing.T) {
			m.Write(t, "situation.sh", ". /share/ended.sh\n"+run.script)
			m.settle(t, "bash -e /share/situation.sh", 0)
		})
	}
}

// endedShell gives each situation a project and a state of its own. want CODE ENTRY… applies these entries, and leaves the
// output in the file out.
const endedShell = `cd "$(mktemp -d)"; export SETTLE_STATE_DIR=$PWD/state
key() { [ -e $1 ] || ssh-keygen -q -t ed25519 -N '' -C $1 -f $1; cat $1.pub; }
person() { echo "user: [$1: {shell: /bin/bash, ssh_keys: ['$(key $1)'], $2}]"; }
want() {
  { echo "name: ${NAME:-ended}"; echo "$TOP"; echo resources:; printf -- '- %s\n' 'file: [motd: {path: motd, content: x}]' "${@:2}"
  } >${NAME:-ended}.yaml
  code=0; settle apply ${NAME:-ended}.yaml >out 2>&1 || code=$?; cat out; test $code = $1
}
expiry() { getent shadow $1 | cut -d: -f8; }
keys() { echo $(cut -d' ' -f3 "$(getent passwd $1 | cut -d: -f6)/.ssh/authorized_keys"); }
open_session() {
  systemd-run --unit session-of-$1 su -l $1 -c 'exec sleep 1000'
  timeout 60 sh -c "until pgrep -u $1 -x sleep; do sleep 0.1; done"
}
await_logout() { timeout 60 sh -c "while pgrep -u $1; do sleep 0.1; done"; }
set -x
`

var endedRuns = []struct{ situation, script string }{
	{"a leaver expires whoever made the account, and returns after a lost state", `
		useradd -m -G adm eva; want 0 "$(person eva 'groups: [adm]')"
		want 0; test "$(expiry eva):$(keys eva):$(id -nG eva)" = 2::eva
		want 0; test "$(grep -c eva out)" = 0
		rm -r state; want 0 "$(person eva)"; test "$(expiry eva):$(keys eva)" = :eva`},
	{"a leaver expires whose key came from authorized_key", `
		want 0 'user: [eli: {}]' "authorized_key: [eli: {user: eli, key: '$(key eli)'}]"
		want 0; test "$(expiry eli):$(keys eli)" = 2:`},
	{"a deleted password ends, unless its user has replaced it", `
		hash=$(openssl passwd -6 horse); password() { getent shadow $1 | cut -d: -f2; }
		want 0 "user: [pia: {password: '$hash', password_max_days: -1}, pit: {password: '$hash'}]"
		echo pit:chosen | chpasswd
		want 0 'user: [pia: {}, pit: {}]'; test "$(password pia)" = '*'; test "$(password pit)" != '*'
		want 0 "user: [pia: {password: '$hash', password_max_days: 90}, pit: {}]"
		want 1 'user: [pia: {}, pit: {}]'; grep 'unmet/user#pia.*maximum age' out; test "$(password pia)" = "$hash"`},
	{"a lost state closes nothing", `
		want 0 "$(person flo)"; rm -r state; want 0; test "$(expiry flo):$(keys flo)" = :flo`},
	{"a key moves to authorized_key and back, and the other key ends", `
		want 0 "user: [gus: {ssh_keys: ['$(key a)', '$(key b)']}]"
		want 0 'user: [gus: {}]' "authorized_key: [a: {user: gus, key: '$(key a)'}]"; test "$(keys gus)" = a
		want 0 "user: [gus: {ssh_keys: ['$(key a)']}]"; grep '^0 changed' out; test "$(keys gus)" = a
		want 0 "authorized_key: [a: {user: gus, key: '$(key a)'}]"; test "$(expiry gus):$(keys gus)" = :a`},
	{"a split manifest closes a person until the new manifest is applied", `
		want 0 "$(person hal)"; want 0; test "$(expiry hal)" = 2
		NAME=people want 0 "$(person hal)"; want 0; test "$(expiry hal):$(keys hal)" = :hal`},
	{"service accounts and root do not expire", `
		mkdir -p /root/.ssh; touch /root/.ssh/authorized_keys; cp /root/.ssh/authorized_keys saved
		systemctl start cron
		job="cron: [report: {user: ship, command: 'true', schedule: '@daily'}]"
		want 0 'user: [batch: {}, www-data: {groups: [adm]}]' "$(person ship)" "user: [root: {ssh_keys: ['$(key a)']}]" "$job"
		want 1 "$job"; grep unmet/user#root out; test "$(grep unmet/ out | grep -vc root)" = 0
		test "$(expiry batch)$(expiry www-data)$(expiry ship)$(expiry root)" = ''
		test "$(keys ship):$(keys root):$(id -nG www-data)" = :a:www-data; cat saved >/root/.ssh/authorized_keys`},
	{"the user who runs settle stays open, which is unmet", `
		want 0 "$(person jan)"; SUDO_USER=jan want 1; grep 'unmet/user#jan' out; test "$(expiry jan):$(keys jan)" = :jan`},
	{"the sessions of a leaver end, and the second pruning removes the account", `
		export TOP='prune: true'; want 0 "$(person kai)"; open_session kai
		want 0; grep 'ended the open sessions of kai' out; await_logout kai
		want 0; test -z "$(getent passwd kai)"`},
	{"the last admin is restored, and keeps the session", `
		mkdir /etc/sudoers.away; find /etc/sudoers.d -type f -exec mv {} /etc/sudoers.away \; ; gpasswd -M '' sudo
		rm -f /root/.ssh/authorized_keys*; echo 'lou ALL=(ALL) NOPASSWD: ALL' >/etc/sudoers.d/lou
		want 0 "$(person lou)"; open_session lou
		want 1; want 1; test "$(expiry lou):$(keys lou)" = :lou; pgrep -u lou -x sleep`},
}

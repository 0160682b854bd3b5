//go:build linux

package contract_test

import (
	"strings"
	"testing"

	"github.com/settle-cm/settle/cmd/internal/exit"
	"github.com/settle-cm/settle/cmd/internal/servers/typetest"
)

// departureSetup makes a repository. The daemons old and new listen on one port, and their
// packages start them.
const departureSetup = `
unit() { printf '[Unit]\nDefaultDependencies=no\n%b[Service]\nExecStart=%s\n' "$2" "$1"; }
listen='/usr/bin/systemd-socket-activate --listen=127.0.0.1:8099 /bin/cat'
build() {
  mkdir -p b/$1/DEBIAN repo
  printf 'Package: %s\nVersion: 1\nArchitecture: all\nMaintainer: t <t@example.org>\n%bDescription: t\n' $1 "$2" >b/$1/DEBIAN/control
  dpkg-deb -Znone --root-owner-group --build b/$1 repo >/dev/null
}
for d in old new; do
  mkdir -p b/$d/DEBIAN b/$d/lib/systemd/system b/$d/etc
  { unit "$listen"; printf '[Install]\nWantedBy=multi-user.target\n'; } >b/$d/lib/systemd/system/$d.service
  echo default >b/$d/etc/$d.conf; echo /etc/$d.conf >b/$d/DEBIAN/conffiles
  printf '#!/bin/sh\nsystemctl daemon-reload; systemctl enable --now %s\n' $d >b/$d/DEBIAN/postinst
  printf '#!/bin/sh\nsystemctl disable --now %s\n' $d >b/$d/DEBIAN/prerm
  chmod +x b/$d/DEBIAN/p*; build $d
done
mkdir -p b/shell/bin; cp /bin/sh b/shell/bin/othersh; build shell
build light 'Depends: new\n'
(cd repo; for f in *.deb; do dpkg-deb -f $f; echo "Filename: ./$f\nSize: $(wc -c <$f)\nSHA256: $(sha256sum <$f | cut -c-64)\n"; done >Packages)
rm -rf /etc/apt/sources.list.d/* /var/lib/apt/lists/*
echo "deb [trusted=yes] file:$PWD/repo ./" >/etc/apt/sources.list
echo 'APT::Get::Purge "true";' >/etc/apt/apt.conf.d/99purge
apt-get update -qq
cd /etc/systemd/system
unit "$listen" >first.service; unit "$listen" >second.service; unit /bin/false >broken.service
unit /bin/false >fatal.service; echo "ExecStartPre=/bin/sh -c 'if test -e /run/victim; then xargs kill -9 </run/victim; rm /run/victim; fi; false'" >>fatal.service
unit '/bin/sleep 1000' >db.service; unit '/bin/sleep 1000' 'Requires=db.service\n' >web.service
systemctl daemon-reload`

// departure is one edit of a manifest. The steps of a list follow each other.
type departure struct {
	resources string
	exit      int
	says      string // in the output of the apply
	after     string // a script that has to succeed
}

// killForFatal has an apply killed when it has stopped the departing daemons, and starts the unit fatal.
// Without --again, the apply would not stop them for a unit that has already failed.
const killForFatal = `sed -i 's/^resources:.*/resources: [service: [fatal: {}]]/' settle.yaml
sh -c 'echo $$ >/run/victim; exec settle apply --again' || true
while test "$(systemctl is-active fatal)" = activating; do :; done
! systemctl is-active first || exit 1`

const guardedSecond = "service: [second: {steady: 0, onlyif: test -e passes, on_refresh: check}]"

// swapAndUndo replaces old by new, which fails a check. Its package starts and enables it, and the service only restarts it.
const swapAndUndo = `cat >>settle.yaml <<'E'

checks: {old: {command: systemctl is-active old, patience: 0}}
E
sed -i 's|^resources:.*|resources: [package: [new: {}], file: [/etc/new.conf: {content: x, require: package#new}], service: [new: {steady: 0, subscribe: file#/etc/new.conf}]]|' settle.yaml
settle apply --undo auto | grep 'check:old passes again'
systemctl is-active old; systemctl is-enabled old
test "$(systemctl is-enabled new) $(systemctl is-active new)" = 'disabled inactive'
settle apply --undo auto | grep 'held: .*would repeat'`

const showRun = "systemctl is-active -q new; systemctl show -p InvocationID new"

var departures = map[string][]departure{
	"a service gives its port to its successor": {
		{resources: "service: [first: {steady: 0}]"},
		{"service: [broken: {}]", exit.Failed, "stopped first.service first, and started it again", "systemctl is-active first"},
		{"service: [db: {steady: 0}], exec: ['false': {}]", exit.Failed, "the removal waits until exec#false", "systemctl is-active first"},
		{"service: [second: {}], exec: ['false': {}]", exit.Failed, "", "systemctl is-active second && ! systemctl is-active first"},
		{"service: [first: {}]", exit.OK, "stopped second.service first", "systemctl is-active first && ! systemctl is-active second"},
	},
	"a daemon comes back after a kill": {
		{resources: "service: [first: {steady: 0}]", after: killForFatal},
		{"service: [fatal: {}]", exit.Failed, "has left first.service stopped for its successor, and settle has started it again", "systemctl is-active first\n" + killForFatal},
		{"exec: ['false': {}]", exit.Failed, "the removal waits until exec#false", "systemctl is-active first\n" + killForFatal},
		{"service: [db: {steady: 0}]", exit.OK, "no longer in the manifest", "! systemctl is-active first"},
	},
	"a service that its guard stops keeps its predecessor": {
		{resources: "file: [conf: {path: old.conf, content: x}], service: [first: {steady: 0}]", after: `sed -i 's/^resources:.*/resources: [` + guardedSecond + `]/' settle.yaml
settle apply | grep 'service#first .* waits, because service#second is stopped by its onlyif'
settle plan | grep 'the removal waits until service#second succeeds'
settle apply; systemctl is-active first; test -e old.conf; touch passes`},
		{guardedSecond, exit.OK, "stopped first.service first", "systemctl is-active second; test ! -e old.conf"},
	},
	"a package gives its port to its successor": {
		{resources: "package: [old: {}]"},
		{"package: [odl: {}]", exit.Failed, "the removal waits until package#odl", "systemctl is-active old"},
		{"package: [new: {}]", exit.OK, "stopped old.service first", "systemctl is-active new && test -e /etc/old.conf"},
		{"package: [old: {}], service: [old: {require: package#old}]", exit.OK, "", "systemctl is-active old && ! dpkg -L new | grep service"},
	},
	"an undo ends the daemon of a new package": {
		{resources: "package: [old: {}]", after: swapAndUndo},
	},
	"a package in use stays": {
		{resources: "file: [/etc/new.conf: {content: mine, before: package#new}], package: [new: {}, shell: {}], " +
			"user: [una: {shell: /usr/bin/othersh, require: package#shell}]"},
		{"service: [new: {steady: 0}], user: [una: {shell: /usr/bin/othersh}]", exit.OK, "package#shell: user#una still needs it", "su una -c true; " + showRun + " >run"},
		{"package: [light: {}]", exit.OK, "it belongs to the package new now", showRun + " | cmp - run; test -e /etc/new.conf -a ! -e /bin/othersh"},
	},
	"the dependencies of a package are named": {
		{resources: "package: [light: {}]"},
		{"", exit.OK, "its dependencies stay installed, with any services that they run: new", "systemctl is-active new; dpkg --purge new"},
	},
	"a required unit stays": {
		{resources: `file: [/etc/systemd/system/made.service: {content: "[Service]\nExecStart=/bin/sleep 1000\n"}], ` +
			"service: [db: {steady: 0}, web: {steady: 0}, made: {steady: 0}]"},
		{"service: [web: {}, made: {}]", exit.OK, "service#web still needs it", "systemctl is-active db; test -e /etc/systemd/system/made.service"},
	},
	"an account gives its id to its successor": {
		{resources: "group: [crew: {gid: 4700}], user: [ana: {uid: 4711, groups: [adm], home: /srv/ana, comment: Ana}]"},
		{"group: [crew: {gid: 4700}], user: [anna: {uid: 4711, shell: /bin/missing}]", exit.Failed, "the removal waits until user#anna", "id ana"},
		{"group: [crew: {gid: 4700}], user: [anna: {uid: 4711, home: /proc/anna}]", exit.Failed, "", "id ana | grep adm || id anna"},
		{"group: [team: {gid: 4700}], user: [anna: {uid: 4711, home: /srv/ana}]", exit.OK, "", "id anna && getent group team && ! id ana"},
	},
	"a restored file follows the name of its owner": {
		{resources: "user: [eva: {uid: 4720, create_home: false}], file: [key: {path: key, content: x, owner: eva, group: eva, mode: '6750'}]"},
		{resources: "user: [finn: {uid: 4720, create_home: false}]", after: `settle restore last | grep 'the user eva is gone'
test "$(stat -c '%U:%G %a' key)" = 'root:root 750'; rm key
useradd -u 4721 eva; settle restore last; test "$(stat -c '%U:%G %a' key)" = 'eva:eva 6750'; rm key; userdel eva`},
	},
	"a new user does not get a kept home": {
		{resources: "user: [ben: {}, svc: {system: true, home: /srv/svc, create_home: true}]"},
		{resources: ""},
		{"user: [cleo: {}, daemon2: {system: true}]", exit.OK, "", `test "$(stat -c %U:%G /home/ben /srv/svc | sort -u)" = UNKNOWN:UNKNOWN`},
	},
}

func TestDeparturesOnAMachine(t *testing.T) {
	t.Parallel()
	machine := newPlace(t, typetest.Case{Machine: true, Offline: true, Setup: departureSetup})
	for name, steps := range departures {
		t.Run(name, func(t *testing.T) {
			p := &place{t: t, machine: machine.machine, Place: &typetest.Place{Dir: machine.Dir, Outside: machine.Outside, Command: "settle"}}
			p.Shell = p.runInMachine
			defer p.machine.Run(t, "sh", "-ec", "rm -r /share/state; dpkg --purge light old new shell")
			for _, d := range steps {
				p.depart(d)
			}
			p.depart(departure{})
		})
	}
}

// depart applies an edit. One that succeeds is applied from its saved plan, and has to converge.
func (p *place) depart(d departure) {
	p.t.Helper()
	p.write("settle.yaml", "name: departures\nprune: true\nresources: ["+d.resources+"]\n")
	if p.Output.Reset(); d.exit != exit.OK {
		p.settle(d.exit, "apply --prune")
	} else {
		plan := p.settle(exit.OK, "plan --prune --out plan.json")
		p.comparePlan(&plan, new(p.settle(exit.OK, "apply --plan plan.json")))
		p.settle(exit.OK, "apply --prune --detailed-exitcode")
	}
	if out := p.Output.String(); !strings.Contains(out, d.says) {
		p.t.Errorf("%s: no %q in:\n%s", d.resources, d.says, out)
	}
	p.script(d.after)
}

package main

import (
	"errors"
	"fmt"
	"strings"
	"sync"
)

// siteCases benchmark multi-host commands and shared facts over ssh.
func siteCases() []benchCase {
	s, sizes := &site{}, []int{10}
	return []benchCase{
		{"site-plain", "hosts over ssh whose manifest reads no other host: nothing to do", sizes, s.plain},
		{"site-facts", "hosts over ssh that each list a shared fact of all: nothing to do", sizes, s.facts},
		{"site-ask", "hosts over ssh, asked for their status, their faults and their facts", sizes, s.ask},
	}
}

// site is the machine shared by siteCases. It boots on first use.
type site struct {
	box   *box
	start func() error
}

func (s *site) plain(l *lab, n int) ([]program, error) {
	const args, want = " apply --hosts hosts site/settle.yaml", "0 changed, 27 unchanged"
	return []program{
		s.program(l, n, settled, "/share/settle"+args, want),
		s.program(l, n, released, "/share/released"+args, want),
	}, nil
}

func (s *site) facts(l *lab, n int) ([]program, error) {
	const want = "0 changed, 28 unchanged"
	return []program{
		s.program(l, n, withoutFacts, "/share/settle apply written/settle.yaml", want),
		s.program(l, n, settled, "/share/settle apply shared/settle.yaml", want),
	}, nil
}

func (s *site) ask(l *lab, n int) ([]program, error) {
	return []program{
		s.program(l, n, sshLogins, loginToAll, ""),
		s.program(l, n, askingStatus, "/share/settle status shared/settle.yaml", "host0  ok"),
		s.program(l, n, checking, "/share/settle check shared/settle.yaml", "host0  ok"),
		s.program(l, n, gathering, "/share/settle gather shared/settle.yaml", "no change"),
	}, nil
}

const inSite = "cd /share/ssh && export SETTLE_SSH='ssh -F config' && "

// program returns a command that is run once before being measured, so that all uploads to the hosts are done.
func (s *site) program(l *lab, n int, name, line, want string) program {
	if s.box == nil {
		s.box = l.newBox()
		s.start = sync.OnceValue(func() error { return s.boot(n) })
	}
	prime := sync.OnceValue(func() error {
		if err := s.start(); err != nil {
			return err
		}
		return s.box.shell(inSite + line)
	})
	return program{name: name, argv: []string{"/bin/sh", "-c", inSite + line}, on: s.box, want: want, prepare: prime}
}

// boot starts n hosts and creates two git projects: "shared" reads a fact from each host, and "written" has the values
// hard-coded.
func (s *site) boot(n int) error {
	b := s.box
	err := startHosts(b, n)
	if err != nil {
		return err
	}
	const manifest = "name: %s\nhosts: hosts.txt\n%s%s  - file: [peers: {path: \"${env.HOME}/%[1]s\", jinja: peers.j2}]\n"
	return errors.Join(
		b.write("ssh/written/settle.yaml", fmt.Sprintf(manifest, "written", "", sshManifest)),
		b.write("ssh/written/peers.j2", strings.Repeat("host "+benchKey+"\n", n)),
		b.write("ssh/shared/settle.yaml", fmt.Sprintf(manifest, "shared", "facts: {key: {file: /etc/ssh/keys, share: true}}\n", sshManifest)),
		b.write("ssh/shared/peers.j2", "{% for h in groups.all %}\n{{ hostvars[h].ansible_hostname }} {{ hostvars[h].key }}\n{% endfor %}\n"),
		b.shell(inSite+`tee written/hosts.txt <hosts >shared/hosts.txt
			/share/settle gather shared/settle.yaml
			for dir in written shared; do
				git init -q $dir; git -C $dir add .; git -C $dir -c user.name=bench -c user.email=bench@example.net commit -qm first
			done
			/share/settle apply shared/settle.yaml`))
}

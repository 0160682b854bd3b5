package main

import (
	"errors"
	"fmt"
	"slices"
	"strings"
)

// benchKey is an ssh public key without a private key.
const benchKey = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIG9/zld9jOt2a414PVXl1tLKMFPu0Br22tcx6VytiRBX bench"

// partCases benchmark no-op applies of many users, and of many lines in one file.
func partCases() []benchCase {
	return []benchCase{
		{"users", "users with a shell, a group and an ssh key: nothing to do", []int{200}, func(l *lab, n int) ([]program, error) {
			return convergedParts(l, n, parts{
				kind:   "user",
				ours:   `u#: {shell: /bin/bash, groups: [adm], ssh_keys: ["` + benchKey + `"]}`,
				theirs: "user: {name: u#, shell: /bin/bash, groups: [adm], append: true}", // no ssh keys: Ansible would need a second task
				floor:  program{name: "getent passwd", argv: []string{"/usr/bin/getent", "passwd"}},
			})
		}},
		{"lines", "lines of one file, each with a match: nothing to do", []int{200}, func(l *lab, n int) ([]program, error) {
			return convergedParts(l, n, parts{
				kind:   "line",
				ours:   "l#: {path: /etc/bench.conf, create: true, line: key# = value, match: '^key# ='}",
				theirs: "lineinfile: {path: /etc/bench.conf, line: key# = value, regexp: '^key# ='}",
				floor:  program{name: "grep -c", argv: []string{"/usr/bin/grep", "-c", "^key", "/etc/bench.conf"}},
			})
		}},
	}
}

// parts is a template for many resources of one type. In ours and theirs, # is replaced by the resource's index.
type parts struct {
	kind, ours, theirs string // ours is a settle resource, theirs an Ansible task
	floor              program
}

func convergedParts(l *lab, n int, p parts) ([]program, error) {
	manifest, playbook := "- "+p.kind+":\n", "- hosts: localhost\n  gather_facts: false\n  tasks:\n"
	for i := range n {
		manifest += "  - " + strings.ReplaceAll(p.ours, "#", fmt.Sprint(i)) + "\n"
		playbook += "  - " + strings.ReplaceAll(p.theirs, "#", fmt.Sprint(i)) + "\n"
	}
	b := l.newBox()
	if err := b.boot(); err != nil {
		return nil, err
	}
	err := errors.Join(b.write("settle.yaml", manifest), b.write("play.yml", playbook), b.shell("/share/settle apply /share/settle.yaml"))
	p.floor.on = b
	list := []program{
		p.floor,
		{name: settled, argv: []string{"/share/settle", "apply", "/share/settle.yaml"}, want: fmt.Sprintf("0 changed, %d unchanged", n), on: b},
	}
	if slices.ContainsFunc(l.peers, func(p peer) bool { return p.name == "ansible" }) {
		argv := strings.Fields("/usr/bin/env ansible-playbook -c local -i localhost, /share/play.yml")
		list = append(list, program{name: "ansible", argv: argv, want: "changed=0", on: b})
	}
	return list, err
}

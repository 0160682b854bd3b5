package main

import (
	"errors"
	"fmt"
	"strings"
)

// libraryManifest declares ufw rules, PostgreSQL roles and databases, and cron jobs. The lists `many` and `few` set their
// numbers.
const libraryManifest = `name: %s
vars: {many: [%s], few: [%s]}
resources:
  - ufw_rule:
      - port${each.value}: {for_each: "${var.many}", port: "${each.value}", protocol: tcp}
  - postgres_role:
      - app${each.value}: {for_each: "${var.few}"}
  - postgres_database:
      - app${each.value}: {for_each: "${var.few}", owner: "app${each.value}"}
  - cron:
      - job${each.value}: {for_each: "${var.many}", schedule: "30 2 * * *", command: "/bin/true ${each.value}"}
`

// libraryPlay is the Ansible equivalent of libraryManifest. It uses a separate cron file, because the tools mark jobs
// differently.
const libraryPlay = `- hosts: all
  gather_facts: false
  vars: {ansible_python_interpreter: /usr/bin/python3, many: [%s], few: [%s]}
  tasks:
    - {ufw: {rule: allow, port: "{{ item }}", proto: tcp}, loop: "{{ many }}"}
    - {postgresql_user: {name: "app{{ item }}"}, loop: "{{ few }}", become: true, become_user: postgres}
    - {postgresql_db: {name: "app{{ item }}", owner: "app{{ item }}"}, loop: "{{ few }}", become: true, become_user: postgres}
    - cron: {name: "job{{ item }}", cron_file: ansible, minute: "30", hour: "2", user: root, job: "/bin/true {{ item }}"}
      loop: "{{ many }}"
      tags: cron
`

func libraryCase() benchCase {
	return benchCase{"library", "resources: 30 rules of ufw, 15 roles, 15 databases and 30 cron jobs: nothing to do", []int{90}, convergedLibrary}
}

// convergedLibrary benchmarks a no-op apply of n resources whose types are implemented by scripts. All tools share one
// machine.
func convergedLibrary(l *lab, n int) ([]program, error) {
	b := l.newBox()
	if err := b.bootWithLibrary(n); err != nil {
		return nil, err
	}
	apply := func(name, line string, count int) program {
		return program{name: name, argv: strings.Fields(line), want: fmt.Sprintf("0 changed, %d unchanged", count), on: b}
	}
	list := []program{
		apply(oneOfEach, "/share/settle apply --state-dir /root/one /share/one.yaml", 4),
		apply(settled, "/share/settle apply --state-dir /root/all /share/all.yaml", n),
		apply(released, "/share/released apply --state-dir /root/released /share/all.yaml", n),
	}
	if !l.hasPeer(withMitogen) {
		return list, nil
	}
	const play = "/usr/bin/env " + mitogenEnv + "ansible-playbook -c local -i localhost, /share/play.yml"
	if err := b.install(ansiblePackages + " sudo acl python3-psycopg2"); err != nil {
		return nil, err
	}
	return append(list, program{name: withMitogen, argv: strings.Fields(play), want: "changed=0", on: b}), b.shell(play + " --tags cron")
}

// bootWithLibrary boots a machine and sets it up with the last release. The settle under test uses a copy of that state.
func (b *box) bootWithLibrary(n int) error {
	b.offline = true
	if err := b.boot(); err != nil {
		return err
	}
	many, few, one := listPorts(n/3), listPorts(n/6), listPorts(1)
	err := errors.Join(
		b.write("all.yaml", fmt.Sprintf(libraryManifest, "all", many, few)),
		b.write("one.yaml", fmt.Sprintf(libraryManifest, "one", one, one)),
		b.write("play.yml", fmt.Sprintf(libraryPlay, many, few)),
		b.install("cron ufw postgresql"))
	if err != nil {
		return err
	}
	return b.shell(`echo "127.0.1.1 $(hostname)" >>/etc/hosts
		systemctl start sysinit.target postgresql
		ufw --force enable
		/share/released apply --state-dir /root/released /share/all.yaml
		cp -a /root/released /root/all
		/share/settle apply --state-dir /root/one /share/one.yaml
		/share/settle apply --state-dir /root/all /share/all.yaml`)
}

func listPorts(n int) string {
	ports := make([]string, n)
	for i := range ports {
		ports[i] = fmt.Sprint(8000 + i)
	}
	return strings.Join(ports, ", ")
}

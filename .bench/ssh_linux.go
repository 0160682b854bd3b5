package main

import (
	"cmp"
	"errors"
	"fmt"
	"net"
	"strings"
)

// sshCases compare an apply over ssh with bare ssh logins. The hosts are accounts on one machine.
func sshCases() []benchCase {
	return []benchCase{{"ssh", "hosts over ssh, each with 20 files, 5 lines and 2 commands: nothing to do", []int{10}, overSSH}}
}

const loginToAll = "xargs -a hosts -P 0 -I HOST ssh -F config HOST true"

func overSSH(l *lab, n int) ([]program, error) {
	b := l.newBox()
	isReady := false
	on := func(name, first, line, want string) program {
		isPrimed := false
		return program{name: name, argv: []string{"/bin/sh", "-c", "cd /share/ssh && " + line}, on: b, want: want, prepare: func() error {
			if !isReady {
				if err := startHosts(b, n); err != nil {
					return err
				}
				isReady = true
			}
			if isPrimed {
				return nil
			}
			isPrimed = true
			if name == withMitogen {
				if err := b.install(ansiblePackages); err != nil {
					return err
				}
			}
			return b.shell("cd /share/ssh && " + cmp.Or(first, line))
		}}
	}
	list := []program{
		on(sshLogins, "", loginToAll, ""),
		on(settled, "", "SETTLE_SSH='ssh -F config' /share/settle apply --hosts hosts site/settle.yaml", "0 changed, 27 unchanged"),
	}
	flags := fmt.Sprintf(" -f %d --ssh-common-args='-F config' -i hosts ", n)
	list = append(list, on(released, "", "SETTLE_SSH='ssh -F config' /share/released apply --hosts hosts site/settle.yaml", "0 changed, 27 unchanged"))
	if l.hasPeer("ansible") {
		// Ansible keeps connections open for a minute by default, so log in before measuring. settle's first run already
		// converged the hosts.
		list = append(list, on("ansible", "ansible"+flags+"all -m raw -a true", "ANSIBLE_PIPELINING=1 ansible-playbook"+flags+"play.yml", "changed=0"))
	}
	if l.hasPeer(withMitogen) {
		list = append(list, on(withMitogen, "", mitogenEnv+"ansible-playbook"+flags+"play.yml", "changed=0"))
	}
	return list, nil
}

// startHosts boots a machine with n accounts, and an sshd for them on loopback.
func startHosts(b *box, n int) error {
	listener, err := net.ListenTCP("tcp", &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1)})
	if err != nil {
		return err
	}
	port := listener.Addr().(*net.TCPAddr).Port
	if err := errors.Join(listener.Close(), b.boot()); err != nil {
		return err
	}
	var hosts, config strings.Builder
	for i := range n {
		fmt.Fprintf(&hosts, "host%d\n", i)
		fmt.Fprintf(&config, "Host host%d\n  User host%[1]d\n", i)
	}
	fmt.Fprintf(&config, "Host *\n  HostName 127.0.0.1\n  Port %d\n  IdentityFile /root/key\n  UserKnownHostsFile /root/known\n", port)
	err = errors.Join(b.write("ssh/hosts", hosts.String()), b.write("ssh/config", config.String()), b.write("ssh/site/settle.yaml", sshManifest), b.write("ssh/play.yml", sshPlay))
	return errors.Join(err, b.shell(fmt.Sprintf(`printf '#!/bin/sh\nexit 101\n' >/usr/sbin/policy-rc.d; chmod +x /usr/sbin/policy-rc.d
		apt-get -qq update
		DEBIAN_FRONTEND=noninteractive apt-get -qq install --no-install-recommends openssh-server
		for host in $(cat /share/ssh/hosts); do useradd -m -p '*' $host; done
		ssh-keygen -q -t ed25519 -N '' -f /root/key; cp /root/key.pub /etc/ssh/keys
		echo "[127.0.0.1]:%d $(cat /etc/ssh/ssh_host_ed25519_key.pub)" >/root/known
		printf 'ListenAddress 127.0.0.1:%[1]d\nAuthorizedKeysFile /etc/ssh/keys\nMaxStartups 100\n' >/etc/ssh/sshd_config.d/bench.conf
		systemctl start systemd-user-sessions.service ssh.service`, port)))
}

const sshManifest = `vars:
  files: [0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15, 16, 17, 18, 19]
resources:
  - file:
      - ${env.HOME}/app${each.value}.conf: {for_each: "${var.files}", content: "port = ${each.value}\n", mode: "0644"}
  - line:
      - setting ${each.value}: {for_each: [a, b, c, d, e], path: "${env.HOME}/.profile", line: "export ${each.value}=1"}
  - exec:
      - touch ${each.value}: {for_each: [one, two], creates: "${each.value}", cwd: "${env.HOME}"}
`

const sshPlay = `- hosts: all
  gather_facts: false
  vars: {ansible_python_interpreter: /usr/bin/python3}
  tasks:
    - copy: {dest: "~/app{{ item }}.conf", content: "port = {{ item }}\n", mode: "0644"}
      loop: "{{ range(20) | list }}"
    - lineinfile: {path: ~/.profile, line: "export {{ item }}=1"}
      loop: [a, b, c, d, e]
    - command: {cmd: "touch {{ item }}", creates: "{{ item }}", chdir: "~"}
      loop: [one, two]
`

package main

import (
	"embed"
	"errors"
	"fmt"
	"io/fs"
	"path"
	"strings"
)

// serverFiles define the same server idiomatically for settle, Ansible, Puppet and a shell script.
//
//go:embed server
var serverFiles embed.FS

type serverTool struct {
	name        string
	peer        bool
	apply, plan string // command lines; plan is "" for the shell script
}

var serverTools = []serverTool{
	{byScript, false, "sh /share/script.sh", ""},
	{settled, false, "/share/settle apply /share/settle.yaml", "/share/settle plan /share/settle.yaml"},
	{released, false, "/share/released apply /share/settle.yaml", "/share/released plan /share/settle.yaml"},
	{"puppet", true, "puppet apply /share/site.pp", "puppet apply --noop /share/site.pp"},
	{"ansible", true, "ansible-playbook -c local -i localhost, /share/play.yml", "ansible-playbook --check --diff -c local -i localhost, /share/play.yml"},
	{withMitogen, true, mitogenEnv + "ansible-playbook -c local -i localhost, /share/play.yml", mitogenEnv + "ansible-playbook --check --diff -c local -i localhost, /share/play.yml"},
}

// server is the machine that one tool configures. It is reused across cases.
type server struct {
	*box
	tool serverTool
}

func serverCases() []benchCase {
	servers := map[string]*server{}
	step := func(name, what string, plans bool, prepare func(*server) error) benchCase {
		return benchCase{name, what, []int{1}, func(l *lab, _ int) (list []program, _ error) {
			for _, tool := range serverTools {
				line := map[bool]string{false: tool.apply, true: tool.plan}[plans]
				if line == "" || tool.peer && !l.hasPeer(tool.name) {
					continue
				}
				if servers[tool.name] == nil {
					servers[tool.name] = &server{l.newBox(), tool}
				}
				s := servers[tool.name]
				list = append(list, program{name: tool.name, argv: append([]string{"/usr/bin/env"}, strings.Fields(line)...), on: s.box, prepare: func() error { return prepare(s) }})
			}
			return list, nil
		}}
	}
	return []benchCase{
		step("server-first", "server of 10 packages, 100 files, 5 users, 20 lines and 5 services: the first run", false, (*server).reset),
		step("server-converged", "such server: nothing to do", false, (*server).converge),
		step("server-change", "such server: one file to repair, and its service to restart", false, (*server).drift),
		step("server-plan", "such server: the plan of that repair", true, (*server).drift),
	}
}

// reset boots a fresh machine and downloads the packages.
func (s *server) reset() error {
	if err := s.boot(); err != nil {
		return err
	}
	names, err := fs.Glob(serverFiles, "server/*")
	for _, name := range names {
		text, readErr := serverFiles.ReadFile(name)
		err = errors.Join(err, readErr, s.write(path.Base(name), string(text)))
	}
	for i := range 70 {
		err = errors.Join(err, s.write(fmt.Sprintf("static/page%d.html", i), strings.Repeat(fmt.Sprintf("<p>page %d</p>\n", i), 100)))
	}
	if s.tool.name == withMitogen {
		err = errors.Join(err, s.install(ansiblePackages))
	}
	return errors.Join(err, s.shell(`packages="at cowsay figlet htop logrotate ncdu pv sl tree whois"
		touch /etc/environment
		systemctl start sysinit.target # it empties /tmp, which a running Mitogen needs
		apt-get -qq update
		apt-get -qq purge $packages
		apt-get -qq --download-only install $packages`))
}

// converge sets up the server with its tool if necessary, and verifies the result.
func (s *server) converge() error {
	if s.machine == nil {
		if err := s.reset(); err != nil {
			return err
		}
	}
	return s.shell("sh /share/check.sh || { " + s.tool.apply + " && sh /share/check.sh; }")
}

// drift edits one service's configuration file. It also resets systemd's start limit, which would reject a sixth start
// within ten seconds.
func (s *server) drift() error {
	if err := s.converge(); err != nil {
		return err
	}
	return s.shell("echo edited >>/etc/app/app1.conf && systemctl reset-failed app1")
}

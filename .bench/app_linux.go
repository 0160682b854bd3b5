package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
)

// appTools are the tools compared on manifests/examples/app. The shell script is measured only for the first run.
var appTools = []serverTool{
	{name: byScript, apply: "sh /share/script.sh"},
	{name: settled, apply: "/share/settle apply --var repository=/var/lib/origin/shop.git /share/settle.yaml"},
	{name: released, apply: "/share/released apply --var repository=/var/lib/origin/shop.git /share/settle.yaml"},
	{name: "ansible", peer: true, apply: "ansible-playbook -c local -i localhost, /share/play.yml"},
	{name: withMitogen, peer: true, apply: mitogenEnv + "ansible-playbook -c local -i localhost, /share/play.yml"},
}

const appPassword = "SETTLE_VAR_database_password=correct-horse "

func appCases() []benchCase {
	servers := map[string]*server{}
	step := func(name, what string, tools []serverTool, prepare func(*server) error) benchCase {
		return benchCase{name, what, []int{1}, func(l *lab, _ int) (list []program, _ error) {
			for _, tool := range tools {
				if tool.peer && !l.hasPeer(tool.name) {
					continue
				}
				if servers[tool.name] == nil {
					servers[tool.name] = &server{l.newBox(), tool}
					servers[tool.name].offline = true
				}
				s := servers[tool.name]
				argv := strings.Fields("/usr/bin/env " + appPassword + tool.apply)
				list = append(list, program{name: tool.name, argv: argv, on: s.box, prepare: func() error { return prepare(s) }})
			}
			return list, nil
		}}
	}
	return []benchCase{
		step("app-first", "application server with git, pip, PostgreSQL, nginx, cron and ufw: the first run", appTools, (*server).resetApp),
		step("app-converged", "such server: nothing to do", appTools[1:], (*server).convergeApp),
	}
}

// resetApp boots a fresh machine, downloads the app's packages, and installs the tool's prerequisites.
func (s *server) resetApp() error {
	err := s.boot()
	for _, pattern := range []string{".bench/app/*", "manifests/examples/app/*", "testdata/app/*"} {
		paths, _ := filepath.Glob(filepath.Join(s.lab.root, pattern))
		for i := 0; err == nil && i < len(paths); i++ {
			text, readErr := os.ReadFile(paths[i])
			err = errors.Join(readErr, s.write(filepath.Base(paths[i]), string(text)))
		}
	}
	if err == nil && s.tool.name == released {
		err = s.writeReleasedApp()
	}
	if err == nil { // remove the health checks, which the other tools do not run
		err = s.shell("sed -i '/^checks:/,/^resources:/{/^resources:/!d}' /share/settle.yaml")
	}
	if err != nil {
		return err
	}
	const install = "apt-get -qq --no-install-recommends --no-upgrade install "
	needs := "curl"
	if s.tool.peer {
		needs += " " + ansiblePackages + " sudo acl python3-psycopg2 python3-cryptography python3-setuptools"
	}
	download := "apt-get -qq update && " + install + "--download-only git python3-venv openssl cron ufw postgresql nginx " + needs
	if err := build(s.machine.Online().Command(context.Background(), "sh", "-euc", download), ""); err != nil {
		return err
	}
	// Start sysinit.target now. Otherwise the first service would start it, and empty /tmp while Mitogen is running.
	return s.shell("systemctl start sysinit.target && DEBIAN_FRONTEND=noninteractive " + install + needs + " && sh /share/prepare.sh")
}

// writeReleasedApp replaces the example by the last release's version, because today's may use keys that the release lacks.
func (s *server) writeReleasedApp() error {
	git := exec.CommandContext(context.Background(), "sh", "-c", `. .ci/release && git archive "$release:manifests/examples/app"`)
	git.Dir = s.lab.root
	archive, err := git.Output()
	if err != nil {
		return fmt.Errorf("read the example of the last release: %w", err)
	}
	if err := s.write("example.tar", string(archive)); err != nil {
		return err
	}
	return s.shell("tar -xf /share/example.tar -C /share")
}

// convergeApp sets up the server with its tool if necessary, and verifies the result.
func (s *server) convergeApp() error {
	if s.machine == nil {
		if err := s.resetApp(); err != nil {
			return err
		}
	}
	return s.shell("sh /share/check.sh || { env " + appPassword + s.tool.apply + " && sh /share/check.sh; }")
}

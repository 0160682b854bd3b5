package main

import (
	"errors"
	"strings"
)

// tenPackages are small Debian packages that are not installed by default.
const tenPackages = "at cowsay figlet htop logrotate ncdu pv sl tree whois"

// transactionCases compare ten `package` resources with a single transaction for the same packages.
func transactionCases() []benchCase {
	var b *box
	prepare := func() error {
		if b.machine == nil {
			if err := bootWithDownloads(b); err != nil {
				return err
			}
		}
		return b.shell("DEBIAN_FRONTEND=noninteractive apt-get -qq purge $(cat /share/new)")
	}
	compare := func(name, what string, programs ...program) benchCase {
		return benchCase{name, what, []int{10}, func(l *lab, _ int) ([]program, error) {
			if b == nil {
				b = l.newBox()
			}
			for i := range programs {
				programs[i].on, programs[i].prepare = b, prepare
			}
			return programs, nil
		}}
	}
	return []benchCase{
		compare("install", "package resources that are due, with the downloads cached",
			program{name: withApt, argv: strings.Fields("/usr/bin/env DEBIAN_FRONTEND=noninteractive apt-get -qy install " + tenPackages)},
			program{name: settled, argv: strings.Fields("/share/settle apply /share/ten.yaml"), want: "10 changed"}),
		compare("install-plan", "such resources: their plan",
			program{name: asOneList, argv: strings.Fields("/share/settle plan /share/list.yaml"), want: "1 to install"},
			program{name: settled, argv: strings.Fields("/share/settle plan /share/ten.yaml"), want: "10 to install"}),
	}
}

// bootWithDownloads boots a machine with tenPackages in apt's cache. /share/new lists them and their dependencies.
func bootWithDownloads(b *box) error {
	if err := b.boot(); err != nil {
		return err
	}
	names := strings.Fields(tenPackages)
	return errors.Join(
		b.write("ten.yaml", "- package: ["+strings.Join(names, ": {}, ")+": {}]\n"),
		b.write("list.yaml", "- package: [ten: {package: ["+strings.Join(names, ", ")+"]}]\n"),
		b.shell(`rm -f /etc/apt/apt.conf.d/docker-clean
		apt-get -qq update
		apt-get -qq purge `+tenPackages+`
		apt-get -qq --download-only install `+tenPackages+`
		apt-get -s install `+tenPackages+` | awk '/^Inst/ && $3 !~ /^\[/ { print $2 }' >/share/new`))
}

package main

import (
	"errors"
	"fmt"
)

// installed benchmarks a no-op apply of n `package` resources against a single dpkg-query. It needs a disposable machine,
// because an apply marks the packages as manually installed.
func installed(l *lab, n int) ([]program, error) {
	b := l.newBox()
	if err := b.boot(); err != nil {
		return nil, err
	}
	// If fewer than n packages are installed, several resources declare the same package.
	err := b.shell(fmt.Sprintf(`names=$(dpkg-query -W -f='${db:Status-Abbrev} ${Package}\n' | awk '$1 == "ii" { print $2 }')
		apt-mark manual $names >/dev/null
		echo "$names" | awk '{ name[NR] = $0 } END { print "- package:"; for (i = 0; i < %d; i++) print "  - r" i ": {package: " name[i %% NR + 1] "}" }' >/share/settle.yaml`, n))
	return []program{
		{name: "dpkg-query -W", argv: []string{"/usr/bin/dpkg-query", "-W"}, on: b},
		{name: settled, argv: []string{"/share/settle", "apply", "/share/settle.yaml"}, want: fmt.Sprintf("0 changed, %d unchanged", n), on: b},
	}, errors.Join(err, b.shell("/share/settle apply -q /share/settle.yaml"))
}

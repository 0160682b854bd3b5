//go:build unix

package main

import (
	"errors"
	"fmt"
	"os/exec"
	"strings"
)

const (
	inQuery   = "dpkg-query -W"
	inQueries = "a dpkg-query each"
	withApt   = "one apt-get install"
	asOneList = "settle, one list"
)

// installed is n package resources of which nothing is due. The floor is the one
// query that tells the state of every package. Other tools start a query or more for
// each package.
func installed(l *lab, n int) ([]program, error) {
	query, err := exec.LookPath("dpkg-query")
	if err != nil {
		return nil, err
	}
	xargs, err := exec.LookPath("xargs")
	if err != nil {
		return nil, err
	}
	out, err := exec.Command(query, "-W", "-f=${db:Status-Abbrev} ${Package}\n").Output()
	if err != nil {
		return nil, fmt.Errorf("list packages: %w", err)
	}
	var names []string
	for line := range strings.Lines(string(out)) {
		if status, name, _ := strings.Cut(strings.TrimSpace(line), " "); status == "ii" {
			names = append(names, strings.TrimSpace(name))
		}
	}
	if len(names) == 0 {
		return nil, errors.New("list packages: none is installed")
	}
	var manifest, list strings.Builder
	manifest.WriteString("resources:\n- package:\n")
	for i := range n { // with fewer packages than resources, several declare the same
		fmt.Fprintf(&manifest, "  - r%d: {package: %s}\n", i, names[i%len(names)])
		list.WriteString(names[i%len(names)] + "\n")
	}
	file, err := l.write("settle", "packages", n, "settle.yaml", manifest.String())
	if err != nil {
		return nil, err
	}
	asked, err := l.write("dpkg", "packages", n, "names", list.String())
	if err != nil {
		return nil, err
	}
	return []program{
		{name: inQuery, argv: []string{query, "-W"}},
		l.apply(settled, file, fmt.Sprintf("0 changed, %d unchanged", n)),
		{name: inQueries, argv: []string{xargs, "-a", asked, "-n", "1", query, "-W"}},
	}, nil
}

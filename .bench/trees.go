//go:build unix

package main

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
)

const byFind = "find -not -user"

// ownedTree benchmarks `recurse_owner` on a tree of n files that already have the right owner.
func ownedTree(l *lab, n int) ([]program, error) {
	const perDirectory = 100
	tree := filepath.Join(l.dir, fmt.Sprint("owned-", n))
	for i := range n {
		dir := filepath.Join(tree, fmt.Sprint("d", i/perDirectory))
		if err := errors.Join(os.MkdirAll(dir, 0o755), os.WriteFile(filepath.Join(dir, fmt.Sprint("f", i)), nil, 0o644)); err != nil {
			return nil, err
		}
	}
	uid := fmt.Sprint(os.Geteuid())
	file, err := l.write("settle", "owned", n, "settle.yaml", fmt.Sprintf("- file: [{%s: {ensure: directory, owner: '%s', recurse_owner: true}}]\n", tree, uid))
	return []program{
		{name: byFind, argv: []string{"/usr/bin/find", tree, "-not", "-user", uid}},
		l.reapply(file, 1),
	}, err
}

// manyLines returns a benchmark of n `line` resources in one file. step is "plan", "apply" or "prune".
func manyLines(step string) func(l *lab, n int) ([]program, error) {
	return func(l *lab, n int) ([]program, error) {
		var lines strings.Builder
		lines.WriteString("name: lines\nresources:\n- line:\n")
		for i := range n {
			fmt.Fprintf(&lines, "  - l%d: {path: app.conf, line: key%[1]d = value, match: '^key%[1]d ='}\n", i)
		}
		file, err := l.write("settle", "lines-"+step, n, "settle.yaml", lines.String())
		if err != nil {
			return nil, err
		}
		dir := filepath.Dir(file)
		command := func(words ...string) []string {
			return append(append([]string{l.settle}, words...), "--state-dir", filepath.Join(dir, "state"), file)
		}
		p := program{name: settled, argv: command(step), want: fmt.Sprint(n)}
		p.prepare = func() error {
			return errors.Join(os.RemoveAll(filepath.Join(dir, "state")), os.WriteFile(filepath.Join(dir, "app.conf"), nil, 0o644), os.WriteFile(file, []byte(pinRules(file, lines.String())), 0o600))
		}
		if reset := p.prepare; step == "prune" {
			const rest = "name: lines\nresources:\n- line: [{other: {path: app.conf, line: other, ensure: absent}}]\n"
			p.argv = command("apply", "--prune")
			p.prepare = func() error {
				return errors.Join(reset(), l.prime(command("apply"))(), os.WriteFile(file, []byte(pinRules(file, rest)), 0o600))
			}
		}
		return []program{p}, nil
	}
}

//go:build unix

package main

import (
	"path/filepath"
	"strconv"
)

// oneTask is one of n commands, run by its name. Only the tools that take such a name take part.
func oneTask(l *lab, n int) ([]program, error) {
	nodes := make([]node, n)
	for i := range nodes {
		nodes[i] = node{name: id(i), command: "/bin/echo ran-" + id(i)}
	}
	manifest, err := l.manifest("task", n, nodes)
	if err != nil {
		return nil, err
	}
	name := id(n / 2)
	want := "ran-" + name
	argv := []string{l.settle, "task", "--state-dir", filepath.Join(l.dir, "state-task-"+strconv.Itoa(n)), "--file", manifest, name}
	list := []program{l.spawn(inC, 1, 1, "/bin/echo", want), {name: settled, argv: argv, want: want, prepare: l.prime(argv)}}
	for _, p := range l.peers {
		if !p.byName {
			continue
		}
		file, err := l.write(p.name, "task", n, p.file, p.text(nodes))
		if err != nil {
			return nil, err
		}
		argv := append(append([]string{p.path}, p.argv(file, 1)...), name)
		list = append(list, program{name: p.name, argv: argv, want: want, prepare: l.prime(argv)})
	}
	return list, nil
}

//go:build unix

package main

import (
	"errors"
	"os"
	"path/filepath"
	"strconv"
)

const withNewState = "settle, new state"

// listEchoes returns n commands, each of which prints "ran-" and its name.
func listEchoes(n int) []node {
	nodes := make([]node, n)
	for i := range nodes {
		nodes[i] = node{name: id(i), command: "/bin/echo ran-" + id(i)}
	}
	return nodes
}

// oneTask is one of n commands, run by its name. Only the tools that take such a name take part.
func oneTask(l *lab, n int) ([]program, error) {
	nodes := listEchoes(n)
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

// taskAfterCalls is the work of oneTask with the state of n earlier calls, beside the same work with the state of one call.
// The journal is compacted about every 200 calls, so --runs 200 measures journals of every size.
func taskAfterCalls(l *lab, n int) ([]program, error) {
	manifest, err := l.manifest("task-later", n, listEchoes(100))
	if err != nil {
		return nil, err
	}
	call := func(name, settle, state string) program {
		p := program{name: name, argv: []string{settle, "task", "--state-dir", state, "--file", manifest, id(50)}, want: "ran-" + id(50)}
		p.prepare = l.primeOften(p.argv, n)
		return p
	}
	dir := filepath.Dir(manifest)
	first := call(withNewState, l.settle, dir+"-new")
	first.prepare = func() error { return errors.Join(os.RemoveAll(dir+"-new"), l.prime(first.argv)()) }
	list := []program{first, call(settled, l.settle, dir+"-state")}
	if l.last != "" { // with its own state, because it may compact the journal at another size
		list = append(list, call(released, l.last, dir+"-released"))
	}
	return list, nil
}

// primeOften is prime with n unmeasured runs.
func (l *lab) primeOften(argv []string, n int) func() error {
	return func() error {
		for ; n > 0; n-- {
			if err := l.prime(argv)(); err != nil {
				return err
			}
		}
		return nil
	}
}

//go:build unix

package main

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
)

const withNewState, underTasks = "settle, new state", "settle, under tasks"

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
	text := []byte("tasks:\n")
	for _, r := range nodes {
		text = fmt.Appendf(text, "  %s: %s\n", r.name, r.command)
	}
	recipes, err := l.write("settle", "tasks", n, "settle.yaml", string(text))
	if err != nil {
		return nil, err
	}
	calls := 60 // enough to fill the history
	if l.quick {
		calls = 1
	}
	// Each program has its own state: an undo record of the last release would make settle keep records too.
	call := func(label, settle, file string) program {
		argv := []string{settle, "task", "--state-dir", filepath.Join(filepath.Dir(file), label), "--file", file, name}
		return program{name: label, argv: argv, want: want, prepare: l.primeOften(argv, calls)}
	}
	list := slices.Concat([]program{l.spawn(inC, 1, 1, "/bin/echo", want)},
		l.eachVersion(func(label, settle string) program { return call(label, settle, manifest) }),
		[]program{call(underTasks, l.settle, recipes)})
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

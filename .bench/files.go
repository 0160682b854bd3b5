//go:build unix

package main

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
)

const unrecorded = "settle, keep: true"

// convergedFiles benchmarks a no-op apply of n files that settle created. With `keep: true`, the journal does not record
// their creation.
func convergedFiles(l *lab, n int) (list []program, err error) {
	for i, name := range []string{settled, unrecorded, released} {
		dir := filepath.Join(l.dir, fmt.Sprintf("created-%d-%d", n, i))
		var manifest strings.Builder
		fmt.Fprintf(&manifest, "defaults: {file: {keep: %t}}\nresources:\n- file:\n", name == unrecorded)
		for k := range n {
			fmt.Fprintf(&manifest, "  - %s/f%d: {content: \"file %[2]d\\n\"}\n", dir, k)
		}
		file, err := l.write("settle", fmt.Sprint("files-", i), n, "settle.yaml", manifest.String())
		if err := errors.Join(err, os.MkdirAll(dir, 0o755)); err != nil {
			return nil, err
		}
		argv := []string{l.settle, "apply", "--state-dir", dir + "-state", file}
		if name == released { // the last release gets separate files and state
			if l.last == "" {
				break
			}
			argv[0] = l.last
		}
		list = append(list, program{name: name, argv: argv, want: fmt.Sprintf("0 changed, %d unchanged", n), prepare: l.prime(argv)})
	}
	return list, nil
}

// newFiles benchmarks creating n files, starting each run with an empty state.
func newFiles(l *lab, n int) ([]program, error) {
	dir := filepath.Join(l.dir, fmt.Sprint("new-", n))
	var manifest strings.Builder
	manifest.WriteString("resources:\n- file:\n")
	for k := range n {
		fmt.Fprintf(&manifest, "  - %s/f%d: {content: \"file %[2]d\\n\"}\n", dir, k)
	}
	file, err := l.write("settle", "new-files", n, "settle.yaml", manifest.String())
	if err != nil {
		return nil, err
	}
	p := l.apply(settled, file, fmt.Sprintf("%d changed", n))
	forget := p.prepare
	runs := 0
	p.prepare = func() error {
		runs++ // rename instead of deleting: ext4 allocates inodes slowly after many were freed
		return errors.Join(forget(), os.Rename(dir, fmt.Sprint(dir, "-", runs)), os.Mkdir(dir, 0o755))
	}
	if err := os.Mkdir(dir, 0o755); err != nil {
		return nil, err
	}
	return []program{p}, nil
}

// plannedFiles plans n files whose directory is missing. Each file gets a warning, after a search for an earlier resource
// that creates the directory. The time has to grow linearly with n.
func plannedFiles(l *lab, n int) ([]program, error) {
	var manifest strings.Builder
	manifest.WriteString("resources:\n- file:\n")
	manifest.WriteString("  - first: {path: first}\n") // only a resource with a dependency searches
	for k := range n {
		fmt.Fprintf(&manifest, "  - f%d: {path: missing/%[1]d/file, content: x, require: file#first}\n", k)
	}
	file, err := l.write("settle", "files-plan", n, "settle.yaml", manifest.String())
	if err != nil {
		return nil, err
	}
	return []program{{name: settled, argv: []string{l.settle, "plan", "--no-state", file}, want: fmt.Sprint(n+1, " to create")}}, nil
}

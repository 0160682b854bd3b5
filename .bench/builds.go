//go:build unix

package main

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
)

// buildsWithDirectories is n converged builds that all read **/*.go, and write one directory each. The pattern may match in
// every such directory, so each build depends on all earlier builds.
func buildsWithDirectories(l *lab, n int) ([]program, error) {
	var text strings.Builder
	text.WriteString("resources:\n- exec:\n")
	for i := range n {
		fmt.Fprintf(&text, "  - b%d: {provider: shell, command: mkdir -p out%[1]d && cp s%[1]d.go out%[1]d/app, ", i)
		fmt.Fprintf(&text, "inputs: '**/*.go', generates: out%d}\n", i)
	}
	manifest, err := l.write("settle", "builds", n, "settle.yaml", text.String())
	if err != nil {
		return nil, err
	}
	dir := filepath.Dir(manifest)
	for i := range n {
		err = errors.Join(err, os.WriteFile(filepath.Join(dir, fmt.Sprintf("s%d.go", i)), []byte(id(i)), 0o600))
	}
	argv := []string{l.settle, "apply", "--state-dir", dir + "-state", manifest}
	build := l.primeTwice(argv)
	return []program{
		{name: inC, argv: []string{l.floor, "stat", manifest, filepath.Join(dir, "out"), strconv.Itoa(n)}, prepare: build},
		{name: settled, argv: argv, want: fmt.Sprintf("0 changed, %d unchanged", n), prepare: build},
	}, err
}

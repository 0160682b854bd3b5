//go:build unix

package main

import (
	"context"
	"os/exec"
	"path/filepath"
	"slices"
)

const released = "settle, last release"

// andRelease adds the last release with the command line of settle in the list. A quick run
// leaves it out, because it has to be built.
func (l *lab) andRelease(list []program) ([]program, error) {
	if l.quick {
		return list, nil
	}
	if err := l.buildRelease(); err != nil {
		return nil, err
	}
	p := list[slices.IndexFunc(list, func(p program) bool { return p.name == settled })]
	p.name, p.argv = released, append([]string{l.last}, p.argv[1:]...)
	return append(list, p), nil
}

// buildRelease builds the last release, once.
func (l *lab) buildRelease() error {
	if l.last != "" {
		return nil
	}
	dir := filepath.Join(l.dir, "release")
	const script = `. .ci/release && mkdir "$0" && git archive "$release" | tar -xC "$0" &&
		CGO_ENABLED=0 go -C "$0" build -trimpath -buildvcs=false ./cmd/settle`
	if err := build(exec.CommandContext(context.Background(), "sh", "-c", script, dir), l.root); err != nil {
		return err
	}
	l.last = filepath.Join(dir, "settle")
	return nil
}

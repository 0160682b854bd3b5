//go:build unix

package main

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"path/filepath"
)

const byCopy, byHashing = "cp -r, sync -f", "openssl sha256 of both"

// newTree benchmarks copying a tree of n files, none of which exists at the destination.
func newTree(l *lab, n int) ([]program, error) {
	const perDirectory = 50
	manifest, err := l.write("settle", "tree", n, "settle.yaml",
		"- file: [{tree: {path: run/copy, ensure: directory, source: source, recurse: true}}]\n")
	if err != nil {
		return nil, err
	}
	for i := range n {
		name := fmt.Sprintf("source/d%d/f%d", i/perDirectory, i)
		if _, err := l.write("settle", "tree", n, name, fmt.Sprintf("%700d\n", i)); err != nil {
			return nil, err
		}
	}
	dir := filepath.Dir(manifest)
	source, work, copied := dir+"/source", dir+"/run", dir+"/run/copy"
	runs := 0
	reset := func() error {
		runs++ // rename instead of deleting: ext4 allocates inodes slowly after many were freed
		err := errors.Join(os.Rename(work, fmt.Sprint(work, runs)), os.Mkdir(work, 0o755))
		return errors.Join(err, l.expect("", "sync", "-f", dir)())
	}
	compare := l.expect("", "diff", "-r", source, copied)
	byHand := []string{"/bin/sh", "-c", `cp -r "$0" "$1" && sync -f "$1"`, source, copied}
	apply := []string{l.settle, "apply", "--state-dir", work + "/state", manifest}
	return []program{
		{name: byCopy, argv: byHand, prepare: reset, verify: compare},
		{name: settled, argv: apply, want: "1 changed", prepare: reset, verify: compare},
	}, os.Mkdir(work, 0o755)
}

// replacedLargeFile benchmarks replacing a file of n MB, with a snapshot of the previous content. The baseline hashes
// the previous and the new content once.
func replacedLargeFile(l *lab, n int) ([]program, error) {
	manifest, err := l.write("settle", "large-file", n, "settle.yaml", "- file: [{large: {path: live, source: new}}]\n")
	if err != nil {
		return nil, err
	}
	dir := filepath.Dir(manifest)
	previous, source, live := dir+"/previous", dir+"/new", dir+"/live"
	p := l.apply(settled, manifest, "1 changed")
	forget := p.prepare
	p.prepare = func() error { return errors.Join(forget(), l.expect("", "cp", previous, live)()) }
	p.verify = l.expect("", "cmp", source, live)
	hash := program{name: byHashing, argv: []string{"/usr/bin/openssl", "sha256", previous, source}, want: source}
	return []program{hash, p}, errors.Join(
		os.WriteFile(previous, bytes.Repeat([]byte{'p'}, n*1e6), 0o644),
		os.WriteFile(source, bytes.Repeat([]byte{'n'}, n*1e6), 0o644))
}

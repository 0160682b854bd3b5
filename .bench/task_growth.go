//go:build unix

package main

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
)

const asPattern, byBash, withFewerCalls = "settle, one pattern", "bash", "settle, an eighth of the calls"

// manySteps benchmarks a task with n steps. The baseline runs the same commands as one step with a pattern.
func manySteps(l *lab, n int) ([]program, error) {
	var text strings.Builder
	names := make([]string, n)
	for i := range names {
		names[i] = id(i)
		fmt.Fprintf(&text, "  - %s: {command: %s, on_request: true}\n", names[i], trueCommand)
	}
	fmt.Fprintf(&text, "  - listed: {steps: [%s]}\n  - matched: {steps: ['r*']}\n", strings.Join(names, ", "))
	manifest, err := l.write("settle", "steps", n, "settle.yaml", "- exec:\n"+text.String())
	state := filepath.Dir(manifest) + "-state"
	call := func(name, task string) program {
		return program{
			name: name, argv: []string{l.settle, "task", "-q", "--state-dir", state, "--file", manifest, task},
			prepare: func() error { return os.RemoveAll(state) },
			verify:  l.expect(fmt.Sprintf("\n%d changed", n), l.settle, "show", "--state-dir", state, manifest),
		}
	}
	return []program{call(asPattern, "matched"), call(settled, "listed")}, err
}

// manyWords benchmarks passing n words to a script that counts them.
func manyWords(l *lab, n int) ([]program, error) {
	script, err := l.write("settle", "words", n, "count.sh", `echo "got $# words"`)
	if err != nil {
		return nil, err
	}
	manifest, err := l.write("settle", "words", n, "settle.yaml",
		"- exec: [{count: {command: /bin/sh count.sh, arguments: [], concurrent: true}}]\n")
	words := make([]string, n)
	for i := range words {
		words[i] = fmt.Sprintf("src/f%d.js", i)
	}
	want := fmt.Sprintf("got %d words", n)
	task := []string{l.settle, "task", "--state-dir", script + "-state", "--file", manifest, "count", "--"}
	return []program{
		{name: byBash, argv: append([]string{"/bin/bash", "-c", `/bin/sh "$0" "$@"`, script}, words...), want: want},
		{name: settled, argv: slices.Concat(task, words), want: want},
	}, err
}

// owingManifest has a task, build, that leaves a refresh of deploy owed. Its `file` resource makes settle keep an
// undo record.
const owingManifest = `resources:
- file:
  - conf: {path: conf, content: x}
- exec:
  - css: {command: cp source css, inputs: source, generates: css}
  - js: {command: cp source js, inputs: source, generates: js}
  - build: {command: cp source page, inputs: [source, css, js], generates: page}
  - deploy: {command: cp page live, subscribe: exec#build, refreshonly: true}
`

const pageCheck = "checks: {page: test -s page}\n"

// owedRefresh returns a benchmark of a task after n calls, all with a refresh owed. head precedes the manifest.
func owedRefresh(head string) func(l *lab, n int) ([]program, error) {
	return func(l *lab, n int) ([]program, error) {
		var failed error
		call := func(name, settle string, calls int) program {
			dir, err := os.MkdirTemp(l.dir, "owed")
			text := pinRules("settle.yaml", head+owingManifest)
			failed = errors.Join(failed, err, os.WriteFile(dir+"/settle.yaml", []byte(text), 0o600))
			return l.rebuild(name, settle, dir, calls)
		}
		list := l.eachVersion(func(name, settle string) program { return call(name, settle, n) })
		return slices.Insert(list, 0, call(withFewerCalls, l.settle, n*60/500)), failed
	}
}

// rebuild runs the task build of owingManifest in dir, with a new source each time, after some unmeasured calls.
func (l *lab) rebuild(name, settle, dir string, calls int) program {
	state, manifest := "--state-dir="+dir+"/state", dir+"/settle.yaml"
	argv := []string{settle, "task", "-q", state, "--file", manifest, "build"}
	edits := 0
	edit := func() error {
		edits++
		return os.WriteFile(dir+"/source", []byte(strconv.Itoa(edits)), 0o600)
	}
	prepare := func() error {
		for edits < calls {
			if err := errors.Join(edit(), l.prime(argv)()); err != nil {
				return err
			}
		}
		return edit()
	}
	isBuilt := l.expect("", "cmp", dir+"/source", dir+"/page")
	isOwed := l.expect("exec#deploy", settle, "owed", state, manifest)
	verify := func() error { return errors.Join(isBuilt(), isOwed()) }
	return program{name: name, argv: argv, prepare: prepare, verify: verify}
}

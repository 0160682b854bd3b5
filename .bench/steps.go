//go:build unix

package main

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
)

const plainSteps = "settle, plain steps"

// step is the declaration of each step of a task, and of what the step needs.
type step struct{ head, properties string }

var (
	stepAfterCommand = step{"resources: [exec: [conf: {command: touch conf, creates: conf}]]", "command: /bin/echo ran, require: exec#conf"}
	stepAfterFile    = step{"resources: [file: [conf: {path: conf, content: x}]]", "command: /bin/echo ran, require: file#conf"}
	stepAfterLine    = step{"resources: [line: [conf: {path: conf, line: x, create: true}]]", "command: /bin/echo ran, require: line#conf"}
	stepWithFact     = step{"facts: {word: {command: /bin/echo ran}}", `command: "/bin/echo ${host.word}"`}
)

// stepsWith returns a benchmark of a task with n such steps. The baseline has steps that require a converged command.
func stepsWith(s step) func(l *lab, n int) ([]program, error) {
	return func(l *lab, n int) ([]program, error) {
		plain, err := stepAfterCommand.call(l, plainSteps, n)
		if err != nil {
			return nil, err
		}
		measured, err := s.call(l, settled, n)
		return []program{plain, measured}, err
	}
}

// call writes a manifest with n steps, and returns the program that runs them.
func (s step) call(l *lab, name string, n int) (program, error) {
	text, names := s.head+"\ntasks:\n", make([]string, n)
	for i := range names {
		names[i] = id(i)
		text += fmt.Sprintf("  %s: {%s}\n", names[i], s.properties)
	}
	text += "  all: {steps: [" + strings.Join(names, ", ") + "]}\n"
	dir, err := os.MkdirTemp(l.dir, "steps")
	if err != nil {
		return program{}, err
	}
	manifest := filepath.Join(dir, "settle.yaml")
	argv := []string{l.settle, "task", "--state-dir", dir + "-state", "--file", manifest, "all"}
	return program{name: name, argv: argv, want: "ran\n", prepare: l.prime(argv), isPrimed: true}, os.WriteFile(manifest, []byte(text), 0o600)
}

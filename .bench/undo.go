//go:build unix

package main

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
)

const (
	withoutRecord = "settle --undo never"
	withRecord    = "settle --undo manual"
	undoing       = "settle undo"
)

// versioned is a manifest whose files contain the variable `version`. Each has separate files and state.
type versioned struct {
	*lab
	manifest, state string
}

func (l *lab) writeVersioned(name string, n int) (versioned, error) {
	dir := filepath.Join(l.dir, fmt.Sprint(name, "-", n))
	var text strings.Builder
	text.WriteString("vars: {version: old}\nresources:\n- file:\n")
	for k := range n {
		fmt.Fprintf(&text, "  - %s/f%d: {content: \"file %[2]d, ${var.version}\\n\"}\n", dir, k)
	}
	manifest, err := l.write("settle", name, n, "settle.yaml", text.String())
	return versioned{l, manifest, dir + "-state"}, errors.Join(err, os.MkdirAll(dir, 0o755))
}

func (v versioned) command(words string) []string {
	return append(append([]string{v.settle}, strings.Fields(words)...), "--state-dir", v.state, v.manifest)
}

// run runs settle without measuring it.
func (v versioned) run(words string) error { return v.prime(v.command(words))() }

// convergedWithUndo benchmarks a no-op apply of n files, with and without an undo record from the run that created them.
func convergedWithUndo(l *lab, n int) (list []program, _ error) {
	for _, name := range []string{withoutRecord, withRecord} {
		v, err := l.writeVersioned(fmt.Sprint("undo-converged-", len(list)), n)
		if err != nil {
			return nil, err
		}
		argv := v.command("apply" + strings.TrimPrefix(name, settled))
		list = append(list, program{name: name, argv: argv, want: fmt.Sprintf("0 changed, %d unchanged", n), prepare: l.prime(argv)})
	}
	return list, nil
}

// replacedFiles benchmarks changing the content of n files, and rolling the change back.
func replacedFiles(l *lab, n int) (list []program, _ error) {
	const reset, change = "apply --again --undo never", "apply --var version=new --undo "
	for _, p := range []struct{ name, before, measured string }{
		{withoutRecord, "", change + "never"},
		{withRecord, "", change + "manual"},
		{undoing, change + "manual --again", "undo --yes"},
	} {
		v, err := l.writeVersioned(fmt.Sprint("undo-", len(list)), n)
		if err != nil {
			return nil, err
		}
		list = append(list, program{name: p.name, argv: v.command(p.measured), want: fmt.Sprintf("%d changed", n), prepare: func() error {
			if err := v.run(reset); err != nil || p.before == "" {
				return err
			}
			return v.run(p.before)
		}})
	}
	return list, nil
}

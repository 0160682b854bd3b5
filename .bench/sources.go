//go:build unix

package main

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"time"
)

// The programs of the cases on a source tree.
const (
	oneCommand     = "settle, one command"
	disjointInputs = "settle, disjoint inputs"
	turborepo      = "turbo"
)

// sourceTree is a git checkout with a copy of Go's sources in src.
type sourceTree struct {
	*lab
	checkout string
	isFresh  bool // each run finds files whose metadata it has not seen
}

func untouchedSources(l *lab, _ int) ([]program, error) {
	return sourceTree{l, filepath.Join(l.dir, "sources"), false}.listPrograms()
}

func freshSources(l *lab, _ int) ([]program, error) {
	return sourceTree{l, filepath.Join(l.dir, "sources-fresh"), true}.listPrograms()
}

// writeCheckout is a script that fills the directory $0 from the Go sources in $1. It distributes them over src/a, src/b
// and src/c, for the disjoint inputs.
const writeCheckout = `mkdir -p "$0/src/a" "$0/src/b" "$0/src/c" && cd "$0"
cp -R "$1"/[a-c]* src/a && cp -R "$1"/[d-o]* src/b && cp -R "$1"/[p-z]* src/c && chmod -R u+w src
printf '.task\n.turbo\nnode_modules\n' >.gitignore
echo '{"name": "b", "packageManager": "npm@10.0.0", "scripts": {"a": "true", "b": "true", "c": "true"}}' >package.json
echo '{"name": "b", "lockfileVersion": 3, "packages": {"": {"name": "b"}}}' >package-lock.json
echo '{"tasks": {"a": {"inputs": ["src/**"]}, "b": {"inputs": ["src/**"]}, "c": {"inputs": ["src/**"]}}}' >turbo.json
printf 'version: 3\ntasks:\n' >Taskfile.yml
for name in a b c; do
  echo "  $name: {cmds: ['true'], sources: ['src/**/*']}" >>Taskfile.yml
  echo "- exec: [$name: {command: 'true', inputs: 'src/**'}]" >>same.yaml
  echo "- exec: [$name: {command: 'true', inputs: 'src/$name/**'}]" >>disjoint.yaml
done
head -1 same.yaml >one.yaml
git init -q && git config core.compression 0 && git config gc.auto 0
git add -Af && git -c user.name=a -c user.email=a@example.org commit -qm sources`

func (s sourceTree) listPrograms() ([]program, error) {
	from := filepath.Join(first(context.Background(), "go", "env", "GOROOT"), "src")
	if s.quick {
		from = filepath.Join(from, "go")
	}
	if err := s.prime([]string{"sh", "-ec", writeCheckout, s.checkout, from})(); err != nil {
		return nil, err
	}
	list := []program{s.applyManifest(oneCommand, "one", 1), s.applyManifest(settled, "same", 3), s.applyManifest(disjointInputs, "disjoint", 3)}
	if s.last != "" { // with its own state, because a release may drop what a later version has cached
		last := s.applyManifest(released, "same", 3)
		last.argv[0], last.argv[3] = s.last, s.checkout+"-released-state"
		list = append(list, last)
	}
	for _, p := range s.peers {
		switch p.name {
		case turborepo:
			list = append(list, program{name: p.name, argv: []string{p.path, "run", "a", "b", "c", "--cwd", s.checkout}, want: "3 cached"})
		case "go-task":
			list = append(list, program{name: p.name, argv: []string{p.path, "--dir", s.checkout, "a", "b", "c"}})
		}
	}
	if !s.isFresh {
		time.Sleep(3 * time.Second) // settle and git hash a younger file in each run
	}
	for i := range list {
		runFirst := s.prime(list[i].argv)
		list[i].prepare = func() error { return errors.Join(runFirst(), s.renew()) }
	}
	return list, s.refreshIndex()
}

func (s sourceTree) applyManifest(name, manifest string, commands int) program {
	argv := []string{s.settle, "apply", "--state-dir", s.checkout + "-state", filepath.Join(s.checkout, manifest+".yaml")}
	return program{name: name, argv: argv, want: fmt.Sprintf("0 changed, %d unchanged", commands)}
}

// renew makes the tree look like a fresh checkout, if the case has one: each file has a new time, which only git's index has recorded.
func (s sourceTree) renew() error {
	if !s.isFresh {
		return nil
	}
	written := time.Now().Add(-time.Minute) // older than the index, or git would not trust its entries
	err := filepath.WalkDir(filepath.Join(s.checkout, "src"), func(path string, _ fs.DirEntry, err error) error {
		return errors.Join(err, os.Chtimes(path, written, written))
	})
	return errors.Join(err, s.refreshIndex())
}

func (s sourceTree) refreshIndex() error {
	return build(exec.CommandContext(context.Background(), "git", "status", "--short"), s.checkout)
}

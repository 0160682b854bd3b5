//go:build unix

package main

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
)

// Both texts copy each src/NAME.txt to html/NAME.html, that file to min/NAME.min, and that file to pack/NAME.pack.
const (
	patternManifest = `resources:
- exec:
  - html/${trimSuffix(basename(each.value), ".txt")}.html:
      for_each: ${files("src/*.txt")}
      <<: &copy {command: "cp ${each.value} ${self.name}", inputs: "${each.value}", generates: "${self.name}"}
  - min/${trimSuffix(basename(each.value), ".html")}.min:
      for_each: ${files("html/*.html")}
      <<: *copy
  - pack/${trimSuffix(basename(each.value), ".min")}.pack:
      for_each: ${files("min/*.min")}
      <<: *copy
`
	patternMakefile = `names := $(basename $(notdir $(wildcard src/*.txt)))
all: $(names:%=html/%.html) $(names:%=min/%.min) $(names:%=pack/%.pack)
html/%.html: src/%.txt ; cp $< $@
min/%.min: html/%.html ; cp $< $@
pack/%.pack: min/%.min ; cp $< $@
`
)

// idlePatternRules is three pattern rules over n sources, with nothing to do. make keeps its built-in rules.
func idlePatternRules(l *lab, n int) ([]program, error) {
	manifest, err := l.writePatternProject("settle", "settle.yaml", patternManifest, n)
	argv := []string{l.settle, "apply", "--state-dir", filepath.Dir(manifest) + "-state", manifest}
	list := []program{{name: settled, argv: argv, want: fmt.Sprintf("0 changed, %d unchanged", 3*n), prepare: l.primeTwice(argv), isPrimed: true}}
	at := slices.IndexFunc(l.peers, func(p peer) bool { return p.name == "make" })
	if err != nil || at < 0 {
		return list, err
	}
	file, err := l.writePatternProject("make", "Makefile", patternMakefile, n)
	byMake := []string{l.peers[at].path, "-C", filepath.Dir(file)}
	return slices.Insert(list, 0, program{name: "make", argv: byMake, want: "Nothing to be done", prepare: l.prime(byMake)}), err
}

// writePatternProject writes a tool's file, n sources and the empty output directories. It returns the file's path.
func (l *lab) writePatternProject(tool, file, text string, n int) (string, error) {
	path, err := l.write(tool, "pattern", n, file, text)
	for _, dir := range []string{"src", "html", "min", "pack"} {
		err = errors.Join(err, os.Mkdir(filepath.Join(filepath.Dir(path), dir), 0o700))
	}
	for i := range n {
		err = errors.Join(err, os.WriteFile(filepath.Join(filepath.Dir(path), "src", id(i)+".txt"), []byte(id(i)), 0o600))
	}
	return path, err
}

//go:build unix

package main

import (
	"cmp"
	"context"
	"os/exec"
	"path/filepath"
	"slices"
)

const released = "settle, last release"

// unreleased lists the cases that need a command or a key which the last release lacks.
var unreleased = []string{"access-others", "check-server", "check-services"}

// releaseLimits has the targets against the last release that differ from noSlower.
var releaseLimits map[string]float64

// noSlower is the same time, within the noise.
const noSlower = 1.03

// isSubject reports whether a program is the one of its case that is compared with the last release.
func isSubject(name string) bool { return name == settled || name == withRecord }

// andRelease adds the last release to the programs of a case that do not have it yet.
// It gets the command line, the files and the state of settle.
func (l *lab) andRelease(name string, list []program) []program {
	at := slices.IndexFunc(list, func(p program) bool { return isSubject(p.name) })
	if l.last == "" || at < 0 {
		return list
	}
	if slices.Contains(unreleased, name) || slices.ContainsFunc(list, func(p program) bool { return p.name == released }) {
		return list
	}
	p := list[at]
	p.name, p.argv = released, slices.Clone(p.argv)
	for i, word := range p.argv {
		switch word {
		case l.settle:
			p.argv[i] = l.last
		case "/share/settle":
			p.argv[i] = "/share/released"
		}
	}
	return slices.Insert(list, at+1, p)
}

// listReleaseBars returns a bar for each case in which the last release took part. A first run is compared with a script instead.
func listReleaseBars(rs results) (list []bar) {
	for _, r := range rs {
		last := rs.find(r.name, 0, released)
		if last == nil || slices.Contains(firstRuns, r.name) {
			continue
		}
		if isSubject(r.program) && r.n == last.n {
			list = append(list, against(r.name, r.program, released, cmp.Or(releaseLimits[r.name], noSlower)))
		}
	}
	return list
}

// buildRelease builds the last release, unless it is given. A quick run has no time for that.
func (l *lab) buildRelease(ctx context.Context) error {
	if l.last != "" || l.quick {
		return nil
	}
	dir := filepath.Join(l.dir, "release")
	const script = `. .ci/release && mkdir "$0" && git archive "$release" | tar -xC "$0" &&
		CGO_ENABLED=0 go -C "$0" build -trimpath -buildvcs=false ./cmd/settle`
	if err := build(exec.CommandContext(ctx, "sh", "-c", script, dir), l.root); err != nil {
		return err
	}
	l.last = filepath.Join(dir, "settle")
	return nil
}

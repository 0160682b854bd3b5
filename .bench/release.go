//go:build unix

package main

import (
	"context"
	"fmt"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
)

const released = "settle, last release"

// unreleased lists the cases that need a command or manifest key that the last release lacks.
var unreleased []string

// timedBesideRelease lists the cases that always time the last release too. Other cases do so only with --only.
var timedBesideRelease = []string{"start", "guides", "guides-ssh", "guides-validate"}

// isSubject reports whether the named program is compared with the last release.
func isSubject(name string) bool { return name == settled || name == withRecord }

// andRelease adds the last release to a case's programs, with the same arguments, files and state as the settle under test.
// If the case is not compared, it removes the last release instead.
func (l *lab) andRelease(name string, list []program) []program {
	if !l.counts && l.chosenCases == "" && !slices.Contains(timedBesideRelease, name) {
		return slices.DeleteFunc(list, func(p program) bool { return p.name == released })
	}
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
	if p.isPrimed {
		p.prepare = l.prime(p.argv)
	}
	return slices.Insert(list, at+1, p)
}

// buildRelease builds the last release, unless --released supplies it or --quick is used without --count.
func (l *lab) buildRelease(ctx context.Context) error {
	if l.last != "" || l.quick && !l.counts {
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

// eachVersion returns a program for settle and, if there is one, for the last release. Cases use it when each version
// needs its own state.
func (l *lab) eachVersion(call func(name, settle string) program) []program {
	list := []program{call(settled, l.settle)}
	if l.last != "" {
		list = append(list, call(released, l.last))
	}
	return list
}

// formatBesideRelease returns a table of settle's figures divided by the last release's, or "" if none was timed.
func formatBesideRelease(rs results) string {
	var rows strings.Builder
	for _, r := range rs {
		before := rs.find(r.name, r.n, released)
		if isSubject(r.program) && before != nil {
			fmt.Fprintf(&rows, "| %s | %d | %s | %s | %s | %d |\n", r.name, r.n, times(ratio(r, before, cpu)),
				times(ratio(r, before, wall)), times(ratio(r, before, rss)), min(len(r.samples), len(before.samples)))
		}
	}
	if rows.Len() == 0 {
		return ""
	}
	return "### Times the last release\n\n| case | N | CPU | wall | peak RSS | runs |\n|---|--:|--:|--:|--:|--:|\n" +
		rows.String() + "\n"
}

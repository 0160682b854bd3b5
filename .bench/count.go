//go:build unix

package main

import (
	"errors"
	"fmt"
	"os"
	"strconv"
	"strings"
)

// With --count, settle and its last release run under strace. Unlike timings, syscall counts hardly depend on machine load.

// counts are the numbers of successful expensive system calls made by a process and its children.
type counts struct{ programs, opens, syncs int }

// countedMore maps cases that may exceed the last release's counts to the reason. Empty it after a release.
var countedMore = map[string]string{
	"sources-fresh": "two calls of git find the files that git converts on checkout, so that the index can identify the others",
	"steps-fact":    runsInBash,
	"steps-file":    runsInBash,
	"steps-line":    runsInBash,
}

const runsInBash = "each step runs in bash, which opens more libraries and locale files than sh"

// trace returns p's command line wrapped in strace, which writes its counts to file.
func (p *program) trace(file string) []string {
	words := []string{"/usr/bin/strace", "-f", "-qq", "-c", "-U", "name,calls,errors", "-e", "trace=execve,openat,fsync,fdatasync,syncfs", "-o", file}
	if p.on == nil { // --seccomp-bpf is faster, but breaks sudo
		words = append(words, "--seccomp-bpf")
	}
	return append(words, p.argv...)
}

// readCounts parses strace's summary.
func readCounts(file string) (c counts, err error) {
	text, err := os.ReadFile(file)
	sums := map[string]*int{"execve": &c.programs, "openat": &c.opens, "fsync": &c.syncs, "fdatasync": &c.syncs, "syncfs": &c.syncs}
	for line := range strings.Lines(string(text)) {
		words := append(strings.Fields(line), "", "", "") // strace omits an error count of zero
		if sum := sums[words[0]]; sum != nil {
			calls, _ := strconv.Atoi(words[1])
			failed, _ := strconv.Atoi(words[2])
			*sum += calls - failed
		}
	}
	if err == nil && c.programs == 0 {
		err = fmt.Errorf("strace has counted no program: %s", text)
	}
	return c, err
}

// exceeds reports whether a count grew beyond its tolerance. The tolerance for opens is wide, because they vary when settle
// starts many processes.
func (c counts) exceeds(last counts) bool {
	return c.programs > last.programs+last.programs/20 || c.opens > last.opens+last.opens/2+20 || c.syncs > last.syncs+last.syncs/20+5
}

// compareCounts returns a table of the counts, and an error for each case that exceeds the last release.
func compareCounts(rs results) (table string, err error) {
	var b strings.Builder
	b.WriteString("### Counts, with those of the last release\n\n| case | N | started programs | opened files | syncs |\n|---|--:|--:|--:|--:|\n")
	for _, r := range rs {
		before := rs.find(r.name, r.n, released)
		if !isSubject(r.program) || before == nil {
			continue
		}
		if before.failed != "" {
			err = errors.Join(err, fmt.Errorf("%s: the last release fails, so list the case in unreleased: %s", r.name, before.failed))
			continue
		}
		now, last := r.samples[0].counts, before.samples[0].counts
		fmt.Fprintf(&b, "| %s | %d | %d (%d) | %d (%d) | %d (%d) |\n", r.name, r.n, now.programs, last.programs, now.opens, last.opens, now.syncs, last.syncs)
		if now.exceeds(last) && countedMore[r.name] == "" {
			err = errors.Join(err, fmt.Errorf("%s at %d does more than the last release: remove that work, or give the reason in countedMore", r.name, r.n))
		}
	}
	return b.String(), err
}

//go:build unix

package main

import (
	"fmt"
	"math"
	"slices"
	"strings"
)

// target is a performance goal for a user-visible figure. Cases without a target are not timed by default; see count.go.
type target struct {
	name    string // benchmark case
	what    string
	value   func(results) float64 // NaN if not measured
	limit   float64
	isLeast bool // limit is a minimum, not a maximum
}

const firstRun = "settle, first run"

var targets = []target{
	against("app-first", settled, byScript, 1.2),
	against("server-first", settled, byScript, 1.2),
	against("app-converged", withMitogen, settled, 60).atLeast(),
	against("server-converged", withMitogen, settled, 100).atLeast(),
	most("server-change", 0, "seconds", wall, 1.5),
	most("server-plan", 0, "seconds", wall, 0.2),
	{name: "guides", what: "converged, in percent of the first run", limit: 1, value: func(rs results) float64 {
		return 100 * rs.median("guides", 0, settled, wall) / rs.median("guides", 0, firstRun, wall)
	}},
	against("guides", settled, released, 1),
	against("guides-ssh", settled, released, 1),
	againstRelease("guides-validate", 1, "one host", 1),
	againstRelease("guides-validate", 5, "five hosts", 1),
	most("guides-check", 0, "seconds", wall, 1),
	against("library", settled, oneOfEach, 2.5),
	against("ssh", settled, sshLogins, 1.3),
	against("site-ask", checking, sshLogins, 1.3),
	most("access", 2, "two admins, seconds", wall, 2),
	most("capture", 1, "seconds", wall, 3),
	most("inventory", 0, "5,000 hosts, seconds", wall, 1),
	most("jinja", 0, "1,000 files, seconds", wall, 0.5),
	against("undo", withRecord, withoutRecord, 1.25),
	against("sources", settled, oneCommand, 1.2),
	against("sources", settled, turborepo, 0.4),
	inCPU("sources", 0, settled, turborepo, 0.4),
	against("sources-fresh", settled, oneCommand, 1.2),
	against("sources-fresh", settled, turborepo, 0.5),
	inCPU("sources-fresh", 0, settled, turborepo, 0.5),
	against("task", settled, "go-task", 1),
	inCPU("task", 1, settled, "just", 3.2),
	inCPU("task", 1, underTasks, "just", 2.5),
	inCPU("tree", 0, settled, byCopy, 6),
	{name: "large-file", what: "user CPU of settle, times " + byHashing, limit: 2, value: func(rs results) float64 {
		// The kernel's time for the copies varies threefold.
		return ratio(rs.find("large-file", 0, settled), rs.find("large-file", 0, byHashing), user)
	}},
	inCPU("steps", 0, settled, asPattern, 1.5),
	inCPU("steps-fact", 0, settled, plainSteps, 1.3),
	inCPU("steps-file", 0, settled, plainSteps, 1.3),
	inCPU("steps-line", 0, settled, plainSteps, 1.3),
	inCPU("pattern", 0, settled, "make", 1),
	inCPU("search", 0, settled, byGrep, 14),
	inCPU("words", 0, settled, byBash, 3),
	inCPU("lookups", 0, settled, withEachValue, 1.5),
	inCPU("task-owed", 0, settled, withFewerCalls, 1.15),
	inCPU("task-owed-checks", 0, settled, withFewerCalls, 1.15),
	against("task-later", settled, withNewState, 1.15),
	{name: "builds", what: "300 builds, times 30", limit: 12, value: func(rs results) float64 {
		return rs.median("builds", 300, settled, wall) / rs.median("builds", 30, settled, wall)
	}},
	against("run", settled, inC, 1.3),
	against("run", settled, "make", 1.1),
	against("single", settled, "go-task", 1),
	against("inputs", settled, "go-task", 1),
	against("chain", settled, "go-task", 1),
	against("sleep", settled, "go-task", 1),
	against("converged", settled, "go-task", 0.2),
	against("converged", settled, inGo, 1.7),
	inCPU("converged", 10_000, settled, inGo, 2.6),
	most("converged", 10_000, "10,000 commands, seconds", wall, 1),
	most("converged", 10_000, "10,000 commands, MB", rss, 90),
	against("start", settled, released, 1),
}

// hasTarget reports whether a case is timed by default.
func hasTarget(name string) bool {
	return slices.ContainsFunc(targets, func(t target) bool { return t.name == name })
}

// against returns a target for the wall time of program divided by base, at the largest size.
func against(name, program, base string, limit float64) target {
	return target{name: name, what: program + ", times " + base, limit: limit, value: func(rs results) float64 {
		return ratio(rs.find(name, 0, program), rs.find(name, 0, base), wall)
	}}
}

// inCPU returns a target for the CPU time of program divided by base, at size n, or at the largest size if n is 0.
func inCPU(name string, n int, program, base string, limit float64) target {
	value := func(rs results) float64 { return ratio(rs.find(name, n, program), rs.find(name, n, base), cpu) }
	return target{name: name, what: "CPU of " + program + ", times " + base, limit: limit, value: value}
}

// againstRelease returns a target for settle's wall time relative to the last release, at size n.
func againstRelease(name string, n int, what string, limit float64) target {
	return target{name: name, what: what + ", times " + released, limit: limit, value: func(rs results) float64 {
		return ratio(rs.find(name, n, settled), rs.find(name, n, released), wall)
	}}
}

// most returns an upper limit for one settle measurement at size n, or at the largest size if n is 0.
func most(name string, n int, what string, of func(sample) float64, limit float64) target {
	return target{name: name, what: what, limit: limit, value: func(rs results) float64 { return rs.median(name, n, settled, of) }}
}

func (t target) atLeast() target {
	t.isLeast = true
	return t
}

func (rs results) median(name string, n int, program string, of func(sample) float64) float64 {
	r := rs.find(name, n, program)
	if r == nil || len(r.samples) == 0 {
		return math.NaN()
	}
	return r.median(of)
}

func formatTargets(rs results) string {
	var b strings.Builder
	b.WriteString("### Targets\n\n| what | target | measured | |\n|---|--:|--:|---|\n")
	for _, t := range targets {
		value := t.value(rs)
		if math.IsNaN(value) {
			continue
		}
		sign, isMissed, word := "≤", value > t.limit, "reached"
		if t.isLeast {
			sign, isMissed = "≥", value < t.limit
		}
		if isMissed {
			word = "missed"
		}
		fmt.Fprintf(&b, "| %s: %s | %s %g | %.3g | %s |\n", t.name, t.what, sign, t.limit, value, word)
	}
	return b.String()
}

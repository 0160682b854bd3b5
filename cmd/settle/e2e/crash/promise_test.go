//go:build linux

package crash

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/providers/proc"
)

// converge applies until all has succeeded, and holds the log against the promise.
func (w *world) converge() {
	if w.Failed() {
		return
	}
	w.quiet()
	var said []string
	for range 60 {
		before := len(w.attempts())
		plan := w.plan()
		cmd := w.apply()
		err := cmd.Wait()
		said = append(said, w.output())
		w.planned(plan, w.attempts()[before:])
		if owed := w.memory().Owed; err == nil && len(owed) == 0 {
			w.quiet()
			for _, lost := range w.lost(w.attempts()) {
				w.fail("%s changed, and %s has not run since", w.nodes[lost[0]].name, w.nodes[lost[1]].name)
			}
			return
		}
		if exit := cmd.ProcessState.ExitCode(); exit > 1 {
			break
		}
		w.removeIncompleteOutputs()
	}
	w.fail("does not converge:\n%s", strings.Join(said[max(0, len(said)-3):], "\n"))
}

var skippedRetry = regexp.MustCompile(`exec#(\w+) failed: it did not succeed in run \S+, and a guard now skips it`)

// removeIncompleteOutputs removes the files that satisfy a guard after a failed attempt, as a user would. A command with
// `creates` must recover without that help.
func (w *world) removeIncompleteOutputs() {
	for _, match := range skippedRetry.FindAllStringSubmatch(w.output(), -1) {
		if err := os.Remove(filepath.Join(w.dir, "out_"+match[1])); err != nil {
			w.Fatal(err)
		}
	}
}

func (w *world) memory() model.Memory {
	snap, err := w.store().Read()
	if err != nil {
		w.fail("%v", err)
		return model.Memory{}
	}
	return snap.Memory()
}

// remembered makes sure that whatever is still missing is owed.
func (w *world) remembered() {
	w.quiet()
	w.isOwed(w.memory(), w.attempts())
}

// isOwed makes sure that a memory owes whatever is missing after some attempts.
func (w *world) isOwed(m model.Memory, attempts []attempt) {
	for _, lost := range w.lost(attempts) {
		s := "exec#" + w.nodes[lost[1]].name
		if !slices.ContainsFunc(m.Owed, func(d model.OwedRefresh) bool { return d.ID == s }) {
			w.fail("%s changed, %s has not run since, and it is not owed", w.nodes[lost[0]].name, s)
		}
	}
}

// attempt is one run of a command, as the log has it.
type attempt struct {
	node       int
	pid        int
	start, end int    // lines of the log; end is the start's when it never came to its end
	how        string // ok; same, when nothing was left to do; fail; "" when it never came to its end
}

func (a *attempt) succeeded() bool { return a.how == "ok" || a.how == "same" }

func (w *world) attempts() []attempt {
	text, err := os.ReadFile(filepath.Join(w.dir, "log"))
	if err != nil {
		w.Fatal(err)
	}
	return w.parseLog(string(text))
}

func (w *world) parseLog(text string) []attempt {
	var all []attempt
	for n, line := range strings.Split(strings.TrimSpace(text), "\n") {
		var how, name string
		var pid int
		if _, err := fmt.Sscan(line, &how, &name, &pid); err != nil {
			continue // the log is empty
		}
		node := slices.IndexFunc(w.nodes, func(n node) bool { return n.name == name })
		if how == "start" {
			all = append(all, attempt{node: node, pid: pid, start: n, end: n})
			continue
		}
		for i, a := range slices.Backward(all) {
			if a.pid == pid && a.node == node {
				all[i].end, all[i].how = n, how
				break
			}
		}
	}
	return all
}

// startedOnce fails when a command was started while an earlier one of the same
// resource was still running.
func (w *world) startedOnce() {
	w.quiet()
	all := w.attempts()
	for i, a := range all {
		for _, b := range all[i+1:] {
			if a.node == b.node && a.how != "" && b.start < a.end {
				w.fail("%s was started a second time, as pid %d, while pid %d was running", w.nodes[a.node].name, b.pid, a.pid)
			}
		}
	}
}

// lost lists publishers and subscribers of which the first has changed, or may
// have, and the second has not run with success since.
func (w *world) lost(all []attempt) [][2]int {
	var lost [][2]int
	for _, a := range all {
		p := &w.nodes[a.node]
		if a.how == "same" || a.how == "ok" && p.unchanged || a.how == "fail" && p.ignored {
			continue
		}
		for _, s := range p.subscribers {
			paid := slices.ContainsFunc(all, func(b attempt) bool { return b.node == s && b.succeeded() && b.start > a.end })
			if !paid && !w.nodes[s].check {
				lost = append(lost, [2]int{a.node, s})
			}
		}
	}
	return lost
}

// quiet waits for commands that have outlived their settle: those that the log
// knows, and those that the journal knows or expects and that have not come to log
// anything.
func (w *world) quiet() {
	w.forked()
	for _, a := range w.attempts() {
		if a.how == "" {
			w.gone(model.StrayProcess{Process: model.Process{PID: a.pid}})
		}
	}
	for _, left := range w.memory().Strays {
		w.gone(left)
	}
}

// forked waits until what a killed settle was just starting is a program of its own.
// Until then it holds the lock, and nobody can tell it from settle.
func (w *world) forked() {
	lock, err := os.Open(filepath.Join(w.store().Path(), "lock"))
	if err != nil {
		return // no settle has come that far
	}
	defer func() { _ = lock.Close() }() // nothing was written
	if err := syscall.Flock(int(lock.Fd()), syscall.LOCK_EX); err != nil {
		w.Fatal(err)
	}
}

func (w *world) gone(p model.StrayProcess) {
	for deadline := time.Now().Add(20 * time.Second); ; time.Sleep(time.Millisecond) {
		at, runs := proc.FindStray(p)
		if !runs {
			return
		}
		if time.Now().After(deadline) {
			w.fail("pid %d does not end", at.PID)
			return
		}
	}
}

func (w *world) fail(format string, args ...any) {
	manifest, _ := os.ReadFile(filepath.Join(w.dir, "settle.yaml"))     // as much as there is,
	log, _ := os.ReadFile(filepath.Join(w.dir, "log"))                  // for the one who looks
	facts, _ := os.ReadFile(filepath.Join(w.store().Path(), "journal")) // into it
	w.Errorf("seed %d: %s\n%s\n%s\n%s", w.seed, fmt.Sprintf(format, args...), manifest, log, facts)
}

//go:build linux

package crash

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"syscall"
)

// hasStrace reports whether strace can inject faults and record system calls here. A
// container may have the program and forbid what it does.
var hasStrace = sync.OnceValue(func() bool {
	return exec.Command("strace", "--seccomp-bpf", "-f", "-o", "/dev/null", "-e", "inject=fsync:error=EIO:when=1", "true").Run() == nil
})

// stateCalls are the system calls by which settle changes its state.
var stateCalls = []string{"write", "write", "write", "fsync", "fsync", "openat", "close", "pwrite64", "mkdirat", "ftruncate", "renameat", "fchmod"}

// callsOf returns up to which one a call on the state is worth a fault: most applies make
// fewer, and a later fault would hit none.
func callsOf(call string) int {
	switch call {
	case "write":
		return 8
	case "fsync", "openat", "close":
		return 4
	}
	return 2
}

// inject returns the command line of strace that does something to settle at one of
// its system calls on the state. Only these are touched: the commands, which are
// traced too, have no file there. With detached set the command keeps the process id
// of strace, and its end does not wait for the commands.
//
// --seccomp-bpf makes strace faster, but strace 6.1 then sends a signal only at the first
// call: a later one would kill nothing.
func (w *world) inject(call, what string, detached bool) []string {
	words := []string{"strace", "-f", "-qq", "-o", filepath.Join(w.dir, "trace"), "-e", "trace=" + call, "-e", "inject=" + call + ":" + what}
	if detached {
		words = append(words, "-D")
	} else {
		words = append(words, "--seccomp-bpf")
	}
	dir := w.store().Path()
	for _, path := range []string{w.store().Dir, dir, filepath.Join(dir, "journal"), filepath.Join(dir, "journal.new"), filepath.Join(dir, "lock"), filepath.Join(dir, "runs")} {
		words = append(words, "-P", path)
	}
	return words
}

// atEachCall kills many applies in turn, each at one of its system calls on the state
// and without some of the resources. Commands of the earlier ones may still run.
func (tr *trial) atEachCall() {
	w := tr.world(2 + tr.rand.IntN(4))
	for range 15 {
		if tr.tally.enough() || tr.Failed() {
			return
		}
		call := stateCalls[tr.rand.IntN(len(stateCalls))]
		err := w.applyWithout(w.inject(call, fmt.Sprintf("signal=KILL:when=%d", 1+tr.rand.IntN(callsOf(call))), true))
		if wasKilled(err) {
			tr.tally.add(&tr.tally.kills, 1)
		}
		if tr.rand.IntN(3) == 0 {
			w.startedOnce()
			w.remembered()
		}
	}
	w.startedOnce()
	w.remembered()
	w.converge()
}

// withFaults makes system calls of settle on its state fail: once, or from then on.
// The commands that have run by then are remembered all the same.
func (tr *trial) withFaults() {
	w := tr.world(2 + tr.rand.IntN(4))
	for range 10 {
		if tr.tally.enough() || tr.Failed() {
			return
		}
		call := stateCalls[tr.rand.IntN(len(stateCalls))]
		fault := []string{"EIO", "ENOSPC", "EDQUOT", "EMFILE", "EACCES", "EROFS"}[tr.rand.IntN(6)]
		often := []string{"", "+"}[tr.rand.IntN(2)]
		err := w.applyWithout(w.inject(call, fmt.Sprintf("error=%s:when=%d%s", fault, 1+tr.rand.IntN(callsOf(call)), often), false))
		if exit, ok := err.(*exec.ExitError); ok && exit.ExitCode() != 1 && exit.ExitCode() != 73 {
			w.fail("exit %d after %s of %s:\n%s", exit.ExitCode(), fault, call, w.output())
		}
		if trace, err := os.ReadFile(filepath.Join(w.dir, "trace")); err != nil || strings.Contains(string(trace), "(INJECTED)") {
			tr.tally.add(&tr.tally.faults, 1) // else the run had ended before its turn
		}
		w.remembered()
	}
	w.converge()
}

// wasKilled reports whether a process ended by KILL.
func wasKilled(err error) bool {
	exit, ok := err.(*exec.ExitError)
	if !ok {
		return false
	}
	status, ok := exit.Sys().(syscall.WaitStatus)
	return ok && status.Signaled() && status.Signal() == syscall.SIGKILL
}

// applyWithout applies without some of the resources: they are not selected, off, or
// gone from the manifest. Only publishers that are no subscribers are off or gone,
// because a resource that is off or gone is owed nothing by what changes meanwhile.
func (w *world) applyWithout(wrapper []string) error {
	v := variant{off: map[int]bool{}, gone: map[int]bool{}}
	var args []string
	for i := range w.nodes {
		switch root := len(w.nodes[i].subscribe) == 0; w.rand.IntN(10) {
		case 0:
			args = append(args, "--skip-tags", w.nodes[i].name)
		case 1:
			v.off[i] = root
		case 2:
			v.gone[i] = root
		}
	}
	w.write("settle.yaml", w.manifest(v), 0o600)
	err := w.applyUnder(wrapper, args...).Wait()
	w.write("settle.yaml", w.manifest(variant{}), 0o600)
	return err
}

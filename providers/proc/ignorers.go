//go:build linux || darwin

package proc

import (
	"syscall"
	"time"
)

// endIgnorers sends TERM to the processes that ignore sig, as a shell's background jobs ignore INT. The other processes may be
// cleaning up after sig.
func endIgnorers(pids []int, sig syscall.Signal) {
	for _, pid := range pids {
		if readIgnoredSignals(pid)&(1<<(sig-1)) != 0 {
			_ = syscall.Kill(pid, syscall.SIGTERM) // ended, or not ours to signal
		}
	}
}

// endBackgroundJobs calls endIgnorers once the command's own process has ended after sig. Until then, that process may stop its
// jobs itself.
func (p *process) endBackgroundJobs(sig syscall.Signal, until time.Time) {
	if sig == syscall.SIGTERM {
		return
	}
	p.waitUntil(until, func() bool { return p.exited || p.wake.killed.Load() })
	if p.exited {
		endIgnorers(p.listRemaining(), sig)
	}
}

// listRemaining returns the running processes of a command whose own process has ended.
func (p *process) listRemaining() (pids []int) {
	if p.terminal != nil {
		return p.terminal.family.list(0)
	}
	for _, r := range listRelatives(p.c.ProcessTag) {
		if r.group == p.pid || r.isMarked {
			pids = append(pids, r.pid)
		}
	}
	return pids
}

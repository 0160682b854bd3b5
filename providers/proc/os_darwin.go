package proc

import (
	"os"
	"os/signal"
	"slices"
	"syscall"
	"time"
	"unsafe"

	"golang.org/x/sys/unix"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/providers/internal/bash32"
)

// childAttributes returns the attributes of a child: a session of its own without
// a terminal and, on Linux, a pidfd that reports its exit.
func childAttributes(*int) *syscall.SysProcAttr { return &syscall.SysProcAttr{Setsid: true} }

// poll waits for events on fds, for ever with a negative timeout.
func poll(fds []pollFd, timeout time.Duration) error {
	ms := -1
	if timeout >= 0 {
		ms = int((timeout + time.Millisecond - 1) / time.Millisecond)
	}
	_, _, errno := syscall.Syscall(syscall.SYS_POLL, uintptr(unsafe.Pointer(&fds[0])), uintptr(len(fds)), uintptr(ms))
	if errno != 0 {
		return errno
	}
	return nil
}

func newPipe() (r, w int, err error) {
	var fds [2]int
	syscall.ForkLock.RLock()
	defer syscall.ForkLock.RUnlock()
	if err := syscall.Pipe(fds[:]); err != nil {
		return -1, -1, err
	}
	syscall.CloseOnExec(fds[0])
	syscall.CloseOnExec(fds[1])
	return fds[0], fds[1], nil
}

// countPending returns how many bytes wait in a pipe; 0 without a pipe.
func countPending(fd int) int {
	if fd < 0 {
		return 0
	}
	const FIONREAD = 0x4004667f
	n, err := unix.IoctlGetInt(fd, FIONREAD)
	if err != nil {
		return 0
	}
	return n
}

// hasExited reports whether a child has exited. It leaves the status to be
// collected. macOS cannot use waitid for this: there it also returns for a
// stopped child (golang.org/issue/19314).
func hasExited(pid int) bool {
	p, err := unix.SysctlKinfoProc("kern.proc.pid", pid)
	return err != nil || p.Proc.P_stat == zombie
}

func forkExec(program string, argv []string, attr *syscall.ProcAttr) (int, error) {
	return syscall.ForkExec(program, bash32.EscapeBraces(argv), attr)
}

func forkUmask(umask int, program string, argv []string, attr *syscall.ProcAttr) (int, error) {
	return forkUmaskAlone(umask, program, argv, attr)
}

// ignoredSignals returns the signals that are ignored now; signal n is bit n-1.
func ignoredSignals() (set uint64) {
	for s := syscall.Signal(1); s < 32; s++ {
		if signal.Ignored(s) {
			set |= 1 << (s - 1)
		}
	}
	return set
}

// readIgnoredSignals is ignoredSignals for another process.
func readIgnoredSignals(pid int) uint64 {
	p, err := unix.SysctlKinfoProc("kern.proc.pid", pid)
	if err != nil {
		return 0
	}
	return uint64(p.Proc.P_sigignore)
}

// isNoexec reports whether the file system of a file is mounted noexec.
func isNoexec(file string) bool {
	var st unix.Statfs_t
	return unix.Statfs(file, &st) == nil && st.Flags&unix.MNT_NOEXEC != 0
}

// zombie is the P_stat of a process of which only the status is left.
const zombie = 5

// hasSurvivors reports whether a process of the group, or one with the tag, is
// alive. known is false when the system cannot tell.
func hasSurvivors(group int, _ string) (alive, known bool) {
	members, err := unix.SysctlKinfoProcSlice("kern.proc.pgrp", group)
	for i := range members {
		if members[i].Proc.P_stat != zombie {
			return true, true
		}
	}
	return false, err == nil
}

// signalEscaped does nothing: this system does not show which processes have left a group.
func signalEscaped(int, string, syscall.Signal) {}

// describeHolders names the processes that hold the pipe whose read end is fd. On
// macOS the system does not tell.
func describeHolders(int) string { return "a process" }

// StartTime returns when a process started, in microseconds since 1970. The kernel sets the time at the fork, and keeps it
// across an exec.
func StartTime(pid int) (uint64, bool) {
	p, err := unix.SysctlKinfoProc("kern.proc.pid", pid)
	if err != nil {
		return 0, false
	}
	return startOf(p), true
}

func startOf(p *unix.KinfoProc) uint64 { return uint64(p.Proc.P_starttime.Nano() / 1000) }

// isDeadOrReused reports whether an existing pid belongs to a process that has ended, or that started at another time than
// start (0: unknown).
func isDeadOrReused(pid int, start uint64) bool {
	p, err := unix.SysctlKinfoProc("kern.proc.pid", pid)
	if err != nil {
		return false
	}
	return p.Proc.P_stat == zombie || start != 0 && startOf(p) != start
}

// hasProcfs reports that there is no /proc.
func hasProcfs() bool { return false }

// findRemains returns a process in the session of a stray whose own process is gone, or a process with the tag of another
// attempt. It returns 0 if there is none.
func findRemains(stray model.StrayProcess) int {
	// The id of a session is not given to a new process while the session has members.
	start, isTaken := StartTime(stray.PID)
	isReused := isTaken && start != stray.Start
	hasSession := stray.PID > 0 && stray.Boot == BootID() && !isReused
	all, _ := unix.SysctlKinfoProcSlice("kern.proc.all") // without a list, nothing is found
	for i := range all {
		pid := int(all[i].Proc.P_pid)
		if pid == 0 || pid == os.Getpid() || all[i].Proc.P_stat == zombie { // to getsid, 0 means the caller
			continue
		}
		if session, err := unix.Getsid(pid); hasSession && err == nil && session == stray.PID {
			return pid
		}
		if slices.ContainsFunc(readTags(pid), stray.IsOfOtherAttempt) {
			return pid
		}
	}
	return 0
}

// BootID returns the id of this boot, "" where the system does not say.
func BootID() string {
	id, _ := unix.Sysctl("kern.bootsessionuuid")
	return id
}

// selfPath returns the path that starts this program again, on Linux even after
// the file was replaced.
func selfPath() (string, error) { return os.Executable() }

// closeInherited keeps children from inheriting the descriptors that settle has inherited
// beyond the standard ones, such as a lock of the script that calls settle.
func closeInherited() {
	names, _ := os.ReadDir("/dev/fd")
	for _, name := range names {
		fd := 0
		for _, c := range name.Name() {
			fd = 10*fd + int(c-'0')
		}
		if fd > 2 {
			syscall.CloseOnExec(fd)
		}
	}
}

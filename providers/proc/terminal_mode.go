//go:build linux || darwin

package proc

import (
	"errors"
	"os"
	"syscall"

	"golang.org/x/sys/unix"
)

// terminalMode is the state of the terminal before a command, such as whether it echoes.
type terminalMode struct {
	tty   *os.File      // nil without a terminal
	saved *unix.Termios // nil if settle was a background job, because the mode was then that of another program
}

func saveTerminalMode() terminalMode {
	tty, err := openTerminal()
	if err != nil {
		return terminalMode{}
	}
	m := terminalMode{tty: tty}
	if m.readForeground() == unix.Getpgrp() {
		if saved, err := unix.IoctlGetTermios(int(tty.Fd()), getTermios); err == nil {
			m.saved = saved
		}
	}
	return m
}

// readForeground returns the terminal's foreground process group, or 0.
func (m terminalMode) readForeground() int { return readForeground(int(m.tty.Fd())) }

// restore sets the saved mode, unless settle is a background job by now. First it takes the foreground back from a killed
// shell, which had given it to a group of its own. ended has the groups of the processes that settle has ended.
func (m terminalMode) restore(ended map[int]bool) {
	if m.tty == nil {
		return
	}
	defer m.tty.Close()
	if group := m.readForeground(); group > 0 && group != unix.Getpgrp() {
		if ended[group] || errors.Is(syscall.Kill(-group, 0), syscall.ESRCH) {
			m.takeForeground()
		}
	}
	if m.saved != nil && m.readForeground() == unix.Getpgrp() {
		_ = unix.IoctlSetTermios(int(m.tty.Fd()), setTermios, m.saved) // the terminal may be closed
	}
}

// takeForeground makes settle's group the foreground group. A child does that, because the call stops a background process
// unless SIGTTOU is blocked, and Go can block a signal on every system only between fork and exec.
func (m terminalMode) takeForeground() {
	sys := &syscall.SysProcAttr{Foreground: true, Pgid: unix.Getpgrp(), Ctty: int(m.tty.Fd())}
	if pid, err := syscall.ForkExec("/bin/sh", []string{"sh", "-c", ":"}, &syscall.ProcAttr{Dir: "/", Sys: sys}); err == nil {
		_, _, _ = reap(pid)
	}
}

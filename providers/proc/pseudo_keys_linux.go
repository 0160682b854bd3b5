package proc

import (
	"bytes"
	"syscall"

	"golang.org/x/sys/unix"

	"github.com/settle-cm/settle/model"
)

// relay sends keys to the command. If a key interrupts a command in line mode, settle's process group gets the signal too, as
// from its own terminal. A program that reads single keys, such as a pager or a REPL, may survive the key, and so may a shell
// that runs a job.
func (t *pseudoTerminal) relay(p *process, keys []byte) {
	mode, err := unix.IoctlGetTermios(t.master, getTermios)
	if err != nil || len(keys) == 0 {
		return
	}
	isForCommand := p.exited || readForeground(t.master) == p.pid
	t.unsent, t.releaser.lastKey = append(t.unsent, keys...), keys[len(keys)-1]
	t.hasCtrlC = t.hasCtrlC || hasKey(keys, mode.Cc[unix.VINTR])
	t.sendKeys()
	sig := findSignal(keys, mode)
	if sig == 0 || !isForCommand {
		return
	}
	t.key = sig
	if mode.Lflag&unix.ICANON != 0 || !p.limit.IsZero() {
		t.raise(sig)
	}
}

// hasKey reports whether keys contains a special character. 0 means that the character is disabled.
func hasKey(keys []byte, special byte) bool {
	return special != 0 && bytes.IndexByte(keys, special) >= 0
}

// findSignal returns the INT or QUIT that a terminal in this mode sends for keys, or 0.
func findSignal(keys []byte, mode *unix.Termios) syscall.Signal {
	switch {
	case mode.Lflag&unix.ISIG == 0:
		return 0
	case hasKey(keys, mode.Cc[unix.VINTR]):
		return syscall.SIGINT
	case hasKey(keys, mode.Cc[unix.VQUIT]):
		return syscall.SIGQUIT
	}
	return 0
}

// raise sends the signal of a key to settle's process group. A calling script ends only if it gets the signal itself.
func (t *pseudoTerminal) raise(sig syscall.Signal) {
	t.isRaised = true
	_ = syscall.Kill(0, sig) // cannot fail
}

// findKey returns the signal of the key that has interrupted a command which has ended, or 0. It raises that signal if relay
// has left it to the command.
func (t *pseudoTerminal) findKey(returns []int) syscall.Signal {
	code, name, _ := t.result()
	if t.key == 0 && t.hasCtrlC && ShowsCtrlC(model.Exit{Code: code, Signal: name}, returns) {
		t.key = syscall.SIGINT // a program in raw mode, such as sudo, has passed the key on
	}
	if t.key != 0 && !t.isRaised {
		t.raise(t.key)
	}
	return t.key
}

// hasSent reports whether a key has sent sig to the command's process group, and has interrupted the run with it.
func (t *pseudoTerminal) hasSent(sig syscall.Signal) bool { return t.isRaised && t.key == sig }

// sendKeys writes as many keys as the pseudo-terminal takes.
func (t *pseudoTerminal) sendKeys() {
	if len(t.unsent) > 0 {
		n, _ := syscall.Write(t.master, t.unsent) // after an error, the keys go back to settle's terminal in the end
		t.unsent = t.unsent[max(n, 0):]
	}
}

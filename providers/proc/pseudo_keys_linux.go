package proc

import (
	"bytes"
	"syscall"

	"golang.org/x/sys/unix"

	"github.com/settle-cm/settle/model"
)

// relay sends keys to the command. If a key interrupts the command, settle's process group gets the signal too, as from its own
// terminal. The signal is left to a command that has read single keys, such as a pager or a REPL, and to the job of a shell.
func (t *pseudoTerminal) relay(p *process, keys []byte) {
	mode, err := unix.IoctlGetTermios(t.master, getTermios)
	if err != nil || len(keys) == 0 {
		return
	}
	t.releaser.lastKey = keys[len(keys)-1]
	t.hasCtrlC = t.hasCtrlC || hasKey(keys, mode.Cc[unix.VINTR])
	t.readsKeys = t.readsKeys || mode.Lflag&unix.ICANON == 0
	sig, isForCommand := findSignal(keys, mode), p.exited || readForeground(t.master) == p.pid
	if sig != 0 {
		t.discardInput()
	}
	t.unsent = append(t.unsent, keys...)
	t.sendKeys()
	if sig == 0 || !isForCommand {
		return
	}
	t.key = sig
	if !t.readsKeys || !p.limit.IsZero() {
		t.raise(sig)
	}
}

// discardInput drops the keys that the command has not read, as a terminal does at Ctrl-C. If the pseudo-terminal is full, Ctrl-C
// would otherwise wait behind those keys.
func (t *pseudoTerminal) discardInput() {
	t.unsent = nil
	if tty, err := t.openTerminal(); err == nil {
		_ = unix.IoctlSetInt(tty, unix.TCFLSH, unix.TCIFLUSH) // cannot fail on a terminal of ours
		_ = syscall.Close(tty)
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

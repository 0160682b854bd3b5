//go:build linux || darwin

package proc

import (
	"sync"
	"syscall"
)

// keyScript waits for the end of its input, and exits with the number of an INT or QUIT that has arrived before.
const keyScript = `trap 'exit 2' INT; trap 'exit 3' QUIT; read line; exit 0`

// WatchKeys starts a shell in settle's process group. stop ends the shell, and returns the INT or QUIT that the group has
// received meanwhile, or 0. Later calls of stop return the same.
//
// The terminal sends Ctrl-C to the whole group, but kill may send INT to settle alone, and Go does not show the sender.
// When Ctrl-C ends a command, the shell already has the signal, while settle may not have it yet.
func WatchKeys() (stop func() syscall.Signal) {
	none := func() syscall.Signal { return 0 }
	read, write, err := newPipe()
	if err != nil {
		return none
	}
	defer syscall.Close(read)
	pid, err := forkExec("/bin/sh", []string{"sh", "-c", keyScript}, &syscall.ProcAttr{Dir: "/", Files: []uintptr{uintptr(read)}})
	if err != nil {
		_ = syscall.Close(write)
		return none
	}
	return sync.OnceValue(func() syscall.Signal {
		_ = syscall.Close(write)
		_ = syscall.Kill(pid, syscall.SIGCONT) // after Ctrl-Z, someone may have continued settle alone
		code, name, _ := reap(pid)
		for _, sig := range []syscall.Signal{syscall.SIGINT, syscall.SIGQUIT} {
			if code == int(sig) || name == signalName(sig) { // by name if the signal came before the trap
				return sig
			}
		}
		return 0
	})
}

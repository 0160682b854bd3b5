//go:build linux || darwin

package proc

import (
	"context"
	"os"
	"syscall"
	"time"

	"github.com/settle-cm/settle/model"
)

// ownSignalTime limits the wait until settle has handled the key's signal too. The limit is needed because the signal
// does not cancel the context of a closer.
const ownSignalTime = 2 * time.Second

// sharedTerminal is the state of a command with Command.SharesTerminal that gets no pseudo-terminal, as in a pipeline
// or a rollback. Such a command has no process group of its own, and the terminal sends Ctrl-C to it and to settle. Its output
// goes to pipes, like the output of any other command.
type sharedTerminal struct {
	family  family
	mode    terminalMode
	findKey func() syscall.Signal // see WatchKeys
}

// shareTerminal prepares the start of c. It returns nil unless c shares the terminal.
func shareTerminal(c *model.Command) *sharedTerminal {
	if !c.SharesTerminal {
		return nil
	}
	s := &sharedTerminal{family: newFamily(c.ProcessTag), findKey: WatchKeys()}
	if info, err := os.Stdout.Stat(); err == nil && info.Mode()&os.ModeNamedPipe == 0 { // otherwise a pager may own the mode
		s.mode = saveTerminalMode()
	}
	return s
}

// close releases the terminal. It restores the mode only if the command was cut short, as a shell does, because another program
// in settle's process group may have changed the mode. s may be nil.
func (s *sharedTerminal) close(isCutShort bool) {
	if s == nil {
		return
	}
	s.findKey()
	if isCutShort {
		s.mode.restore(s.family.groups)
	} else if s.mode.tty != nil {
		_ = s.mode.tty.Close() // nothing was written
	}
}

// signal sends sig to the processes of the command. It skips the processes to which the terminal has sent sig, because many
// programs give up their cleanup at a second Ctrl-C.
func (s *sharedTerminal) signal(leader int, sig syscall.Signal) {
	isFromKey := s.findKey() == sig
	for _, pid := range s.family.list(leader) {
		if group, _ := syscall.Getpgid(pid); !isFromKey || group != OwnGroup() {
			_ = syscall.Kill(pid, sig) // ended, or not ours to signal
		}
	}
}

// endAfterKey finishes a command that has exited after a key, possibly before settle has handled its own copy of the signal. The
// command counts as interrupted even after exit 0, because its work may be half done.
func (p *process) endAfterKey(ctx context.Context, key syscall.Signal) error {
	awaitOwnSignal(ctx)
	p.terminate(key)
	return &Interrupted{&Signalled{Signal: key}}
}

// raiseCtrlC interrupts the run for a Ctrl-C that only the command has got, as under sudo, which sets the terminal to raw mode.
func raiseCtrlC(ctx context.Context) error {
	if ctx.Err() == nil {
		_ = syscall.Kill(os.Getpid(), syscall.SIGINT) // cannot fail
		awaitOwnSignal(ctx)
	}
	return &Interrupted{&Signalled{Signal: syscall.SIGINT}}
}

func awaitOwnSignal(ctx context.Context) {
	_ = model.Sleep(ctx, ownSignalTime) // the signal cancels ctx, which ends the wait
}

package proc

import (
	"fmt"
	"os"
	"os/signal"
	"sync/atomic"
	"syscall"
	"time"

	"golang.org/x/sys/unix"

	"github.com/settle-cm/settle/model"
)

const (
	// foregroundPace is how often a background job tests whether it is in the foreground again. fg sends no signal to a running job.
	foregroundPace = 200 * time.Millisecond
	// stopDelay is the time for a pager to restore the screen after Ctrl-Z has stopped its parent.
	stopDelay = 100 * time.Millisecond
	// ownStopTime limits the wait for settle's own stop. The kernel ignores TSTP if no shell could continue settle.
	ownStopTime = time.Second
	// terminalCapacity is more than the output that a pseudo-terminal can hold.
	terminalCapacity = 128 << 10
)

// pseudoTerminal is the state of a command that runs on a pseudo-terminal. That terminal is the command's input, output and
// controlling terminal, so even what the command writes to /dev/tty is redacted. settle relays the keys and the window size.
// sudo with `use_pty` writes to /dev/tty, and less reads its keys there. In a pipeline a task shares settle's terminal
// instead, because relaying the keys would take them from a pager.
type pseudoTerminal struct {
	*session
	keyboard *keyboard
	releaser releaser
	signals  chan os.Signal // WINCH and CONT
	isStale  atomic.Bool    // one of those signals has arrived

	unsent    []byte         // keys for which the pseudo-terminal has had no room
	key       syscall.Signal // the latest INT or QUIT that a key has sent to the command
	isRaised  bool           // settle's process group has got that signal too
	readsKeys bool           // a key has arrived while the pseudo-terminal was not in line mode
	hasCtrlC  bool           // Ctrl-C was pressed, perhaps in raw mode
	stopAt    time.Time      // when settle follows the command into a stop; zero while the command runs

	status syscall.WaitStatus
	lost   error // why there is no status
	isHeld bool  // a background process still has the pseudo-terminal as its input
}

// refusedKeys has the typed-ahead keys that settle's terminal has not taken back. The next command gets them.
var refusedKeys atomic.Pointer[[]byte]

// openPseudoTerminal returns nil if c gets no pseudo-terminal. Then c shares settle's terminal, if it may, and writes to pipes.
func openPseudoTerminal(c *model.Command, wake *waker) *pseudoTerminal {
	needsPipes := c.Stdin != nil || hasStdoutPipe(c)
	if !c.SharesTerminal || needsPipes || !mainCalled {
		return nil
	}
	k := findKeyboard()
	if k == nil {
		return nil
	}
	s, err := takeSession()
	if err != nil {
		return nil
	}
	t := &pseudoTerminal{session: s, keyboard: k, signals: make(chan os.Signal, 1)}
	signal.Notify(t.signals, syscall.SIGWINCH, syscall.SIGCONT)
	go func() {
		for range t.signals {
			t.isStale.Store(true)
			wake.wake()
		}
	}()
	return t
}

// spawn starts the command with the mode, the size and the typed-ahead keys of settle's terminal.
func (t *pseudoTerminal) spawn(p *process, c *model.Command, program string) error {
	tty, err := t.openTerminal()
	if err != nil {
		return newStartError(program, err)
	}
	defer syscall.Close(tty)
	if p.out.fd, err = duplicate(t.master); err != nil {
		return newStartError(program, err)
	}
	mode := t.keyboard.saved
	mode.Oflag &^= unix.TABDLY // a secret with a tab has to arrive unchanged
	setMode(tty, withoutEcho(mode))
	if keys := refusedKeys.Swap(nil); keys != nil {
		t.unsent = *keys
	}
	t.unsent = append(t.unsent, t.keyboard.takeTypedAhead()...)
	t.sendKeys()
	peek(tty) // processes the keys while the echo is off
	setMode(tty, mode)
	t.copySize()
	if p.pid, err = t.start(c, program); err != nil {
		return newForkError(c, nil, program, err)
	}
	p.out.amend = t.releaser.amend
	return nil
}

func (t *pseudoTerminal) copySize() {
	if size, err := unix.IoctlGetWinsize(unix.Stdin, unix.TIOCGWINSZ); err == nil {
		_ = unix.IoctlSetWinsize(t.master, unix.TIOCSWINSZ, size) // cannot fail on a terminal of ours
	}
}

// watch adds the descriptors of t to fds, and returns until, or an earlier time at which handle has work.
func (t *pseudoTerminal) watch(p *process, fds *[events]pollFd, until time.Time) time.Time {
	if !p.exited {
		fds[onExit].fd = int32(t.control.Fd())
	}
	if len(t.unsent) > 0 && p.out.fd >= 0 {
		fds[onRoom].fd = int32(t.master)
	}
	next := t.stopAt
	switch {
	case t.keyboard.isClosed:
	case IsRelaying():
		fds[onKeys].fd = int32(unix.Stdin)
	case next.IsZero():
		next = time.Now().Add(foregroundPace)
	}
	if until.IsZero() || !next.IsZero() && next.Before(until) {
		return next
	}
	return until
}

// handle handles the events of the descriptors that watch has added.
func (t *pseudoTerminal) handle(p *process, fds *[events]pollFd) {
	if t.isStale.Swap(false) || !IsRelaying() {
		t.keyboard.attach()
		t.copySize()
	}
	if fds[onKeys].revents != 0 {
		t.relay(p, t.keyboard.read())
	}
	t.sendKeys()
	if fds[onExit].revents != 0 {
		t.receiveStatus(p)
	}
	if !t.stopAt.IsZero() && time.Now().After(t.stopAt) {
		t.followStop(p)
	}
}

// hasExited reports whether the command's own process has ended. It does not block.
func (t *pseudoTerminal) hasExited(p *process) bool {
	if peek(int(t.control.Fd())) != 0 {
		t.receiveStatus(p)
	}
	return p.exited
}

func (t *pseudoTerminal) receiveStatus(p *process) {
	reply, err := t.receive()
	if err == nil && reply.Status.Stopped() {
		t.stopAt = time.Now().Add(stopDelay)
		return
	}
	p.exited, t.status, t.stopAt = true, reply.Status, time.Time{}
	if err != nil {
		t.lost = fmt.Errorf("wait for process %d: %w", p.pid, err)
	}
}

// result returns how the command has ended, as reap does.
func (t *pseudoTerminal) result() (code int, killedBy string, err error) {
	if t.status.Signaled() {
		return 0, signalName(t.status.Signal()), nil
	}
	return t.status.ExitStatus(), "", t.lost
}

// followStop stops settle's own job, because the command has stopped. It continues the command when the shell continues settle.
func (t *pseudoTerminal) followStop(p *process) {
	t.stopAt = time.Time{}
	if p.limit.IsZero() { // otherwise settle is ending the command
		t.readBuffered(&p.out)
		p.out.awaitListener()
		t.unsent = append(t.unsent, t.keyboard.detach(nil)...)
		stopOwnGroup()
		t.keyboard.attach()
		t.copySize()
	}
	_ = syscall.Kill(-p.pid, syscall.SIGCONT) // it may have been killed meanwhile
}

// stopOwnGroup returns when settle runs again. Another thread may handle the signal, so kill can return before the stop.
func stopOwnGroup() {
	continued := make(chan os.Signal, 1)
	signal.Notify(continued, syscall.SIGCONT)
	defer signal.Stop(continued)
	_ = syscall.Kill(0, syscall.SIGTSTP) // cannot fail
	select {
	case <-continued:
	case <-time.After(ownStopTime):
	}
}

// readBuffered reads the output that the pseudo-terminal has at this moment. countPending sees only a part of it.
func (t *pseudoTerminal) readBuffered(o *output) {
	for limit := o.read + terminalCapacity; o.fd >= 0 && o.read < limit; {
		if peek(o.fd) == 0 {
			return
		}
		o.awaitBuffer()
		o.readOnce()
	}
}

// drain reads the output of a command that has ended. It does not wait for a background process that has the pseudo-terminal
// only as its input.
func (t *pseudoTerminal) drain(o *output) {
	t.readBuffered(o)
	if o.fd >= 0 && !t.hasWriter() {
		t.readBuffered(o) // a writer may have ended during the search
		if o.fd >= 0 {
			t.isHeld = true
			_ = syscall.SetNonblock(o.fd, false) // the reader expects a blocking descriptor
			_ = startDetachedReader(o.fd)        // without a reader, the process finds its input closed
			closePipe(&o.fd)
		}
	}
}

// close restores settle's terminal, and keeps the session for the next command unless a process still uses it.
func (t *pseudoTerminal) close(isReusable bool) {
	signal.Stop(t.signals)
	close(t.signals)
	refusedKeys.Store(new(t.keyboard.detach(t.takeUnread())))
	if !isReusable || t.isHeld || !idleSession.CompareAndSwap(nil, t.session) {
		t.session.close()
	}
}

// takeUnread returns the keys that the command has not read.
func (t *pseudoTerminal) takeUnread() []byte {
	tty, err := t.openTerminal()
	if err != nil {
		return t.unsent
	}
	defer syscall.Close(tty)
	peek(tty) // processes the latest keys in the command's mode
	setMode(tty, makeRaw(t.keyboard.saved))
	return append(restoreEOF(readWaiting(tty), &t.keyboard.saved), t.unsent...)
}

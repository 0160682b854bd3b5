package proc

import (
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"sync/atomic"
	"syscall"

	"github.com/creack/pty"
	"golang.org/x/sys/unix"

	"github.com/settle-cm/settle/model"
)

// session is a pseudo-terminal, and the process that leads its session. The commands of a run use one session, one after the
// other, because sudo remembers a password only within a session.
type session struct {
	master  int    // settle's side, non-blocking
	path    string // of the commands' side
	leader  int    // pid
	control *os.File
}

// idleSession is the session that the previous command has left, or nil.
var idleSession atomic.Pointer[session]

// takeSession returns the idle session, or starts a new session.
func takeSession() (*session, error) {
	if s := idleSession.Swap(nil); s != nil {
		if !hasExited(s.leader) {
			return s, nil
		}
		s.close()
	}
	master, tty, err := pty.Open()
	if err != nil {
		return nil, err
	}
	defer master.Close()
	defer tty.Close()
	s := &session{path: tty.Name()}
	if s.master, err = duplicate(int(master.Fd())); err != nil {
		return nil, err
	}
	_ = syscall.SetNonblock(s.master, true) // cannot fail on a descriptor of ours
	if err := s.startLeader(); err != nil {
		_ = syscall.Close(s.master)
		return nil, err
	}
	return s, nil
}

func duplicate(fd int) (int, error) { return unix.FcntlInt(uintptr(fd), unix.F_DUPFD_CLOEXEC, 0) }

func (s *session) startLeader() error {
	ends, err := syscall.Socketpair(syscall.AF_UNIX, syscall.SOCK_STREAM|syscall.SOCK_CLOEXEC, 0)
	if err != nil {
		return err
	}
	defer syscall.Close(ends[1])
	if s.leader, err = startSelf(roleLeader, ends[1]); err != nil {
		_ = syscall.Close(ends[0])
		return err
	}
	s.control = os.NewFile(uintptr(ends[0]), "session")
	return nil
}

// close ends the leader. Background processes keep running.
func (s *session) close() {
	_ = s.control.Close() // nothing is buffered
	_ = syscall.Close(s.master)
	go func() { _, _, _ = reap(s.leader) }()
}

// openTerminal opens the commands' side of the pseudo-terminal for settle.
func (s *session) openTerminal() (int, error) {
	return syscall.Open(s.path, syscall.O_RDWR|syscall.O_NOCTTY|syscall.O_NONBLOCK|syscall.O_CLOEXEC, 0)
}

// start starts c as the foreground job, and returns its pid, which is also its process group.
func (s *session) start(c *model.Command, program string) (int, error) {
	env := slices.Clone(c.Env)
	for i, pair := range env {
		if strings.HasPrefix(pair, "GPG_TTY=") { // pinentry opens this path, and would compete with settle for the keys
			env[i] = "GPG_TTY=" + s.path
		}
	}
	err := json.NewEncoder(s.control).Encode(leaderRequest{
		Terminal: s.path, Program: []byte(program), Dir: []byte(c.Dir), Umask: c.Umask,
		Argv: convertAll[[]byte](c.Argv), Env: convertAll[[]byte](env),
	})
	if err != nil {
		return 0, errLeaderEnded
	}
	reply, err := s.receive()
	return int(reply.PID), err
}

var errLeaderEnded = errors.New("the process that leads its terminal has ended")

// receive waits for the next reply of the leader.
func (s *session) receive() (reply leaderReply, err error) {
	if binary.Read(s.control, binary.NativeEndian, &reply) != nil {
		return reply, errLeaderEnded
	}
	if reply.Errno != 0 {
		return reply, syscall.Errno(reply.Errno)
	}
	return reply, nil
}

// hasWriter reports whether a visible process has the pseudo-terminal as its standard output or standard error.
func (s *session) hasWriter() bool {
	return slices.ContainsFunc(listPIDs(), func(pid int) bool {
		return slices.ContainsFunc([]int{1, 2}, func(fd int) bool {
			target, _ := os.Readlink(fmt.Sprintf("/proc/%d/fd/%d", pid, fd)) // "" for a process of another user
			return target == s.path
		})
	})
}

// peek returns the events that fd has at this moment. A terminal first processes the bytes that were written to its other side.
func peek(fd int) int16 {
	fds := []pollFd{{fd: int32(fd), events: pollIn}}
	for errors.Is(poll(fds, 0), syscall.EINTR) {
		continue
	}
	return fds[0].revents
}

package proc

import (
	"context"
	"encoding/binary"
	"encoding/json"
	"errors"
	"os"
	"os/signal"
	"syscall"

	"golang.org/x/sys/unix"
)

// This file is the hidden role that leads the session of a pseudo-terminal, and starts each command in it as a shell starts a
// foreground job. A command cannot lead the session itself: the kernel would ignore Ctrl-Z for the command, and would send HUP to
// its background processes when it exits.

// leaderRequest asks the leader to start a command. It has bytes, because JSON would alter a string that is not UTF-8.
type leaderRequest struct {
	Terminal     string // the path of the pseudo-terminal
	Program, Dir []byte
	Argv, Env    [][]byte
	Umask        *int
}

// leaderReply is a message of fixed size from the leader. The first reply to a request has PID or Errno. Each later reply has
// Status, until the command has ended.
type leaderReply struct {
	PID, Errno int32
	Status     syscall.WaitStatus
}

func convertAll[To, From string | []byte](list []From) []To {
	converted := make([]To, len(list))
	for i, item := range list {
		converted[i] = To(item)
	}
	return converted
}

// leadSession serves the requests on standard input, a socket, until settle closes the socket.
func leadSession() {
	closeInherited()
	forwardSignals(os.Getppid())
	for requests := json.NewDecoder(os.Stdin); ; {
		var request leaderRequest
		if requests.Decode(&request) != nil {
			return
		}
		sendReply(request.run())
	}
}

// forwardSignals passes the signals that end a run on to settle, so that `kill $PPID` in a command reaches settle.
func forwardSignals(parent int) {
	signals := make(chan os.Signal, 1)
	signal.Notify(signals, syscall.SIGINT, syscall.SIGQUIT, syscall.SIGTERM)
	go func() {
		for s := range signals {
			if sig, ok := s.(syscall.Signal); ok && os.Getppid() == parent {
				_ = syscall.Kill(parent, sig) // settle may be ending
			}
		}
	}()
}

// run runs the command to its end, and returns the last reply. It keeps the terminal open meanwhile, because a command that has
// closed its streams may still open /dev/tty.
func (r *leaderRequest) run() leaderReply {
	tty, err := syscall.Open(r.Terminal, syscall.O_RDWR|syscall.O_CLOEXEC, 0) // the first open makes it the controlling terminal
	if err != nil {
		return newErrorReply(err)
	}
	defer syscall.Close(tty)
	defer reclaimForeground(tty)
	ctx := context.Background() //nolint:forbidigo // the leader is a program of its own, and nothing cancels it
	pid, err := forkWithRetry(ctx, r.Umask, string(r.Program), convertAll[string](r.Argv), &syscall.ProcAttr{
		Dir: string(r.Dir), Env: convertAll[string](r.Env), Files: []uintptr{uintptr(tty), uintptr(tty), uintptr(tty)},
		Sys: &syscall.SysProcAttr{Foreground: true, Ctty: tty},
	})
	if err != nil {
		return newErrorReply(err)
	}
	sendReply(leaderReply{PID: int32(pid)})
	for {
		var reply leaderReply
		switch _, err := syscall.Wait4(pid, &reply.Status, syscall.WUNTRACED, nil); {
		case errors.Is(err, syscall.EINTR):
		case err != nil:
			return newErrorReply(err)
		case reply.Status.Stopped():
			sendReply(reply)
		default:
			return reply
		}
	}
}

func newErrorReply(err error) leaderReply {
	errno, ok := errors.AsType[syscall.Errno](err)
	if !ok {
		errno = syscall.EINVAL
	}
	return leaderReply{Errno: int32(errno)}
}

func sendReply(reply leaderReply) {
	_ = binary.Write(os.Stdin, binary.NativeEndian, reply) // if settle is gone, the next request cannot be read either
}

// reclaimForeground makes the leader the foreground job, because that job gets HUP when the session ends. The call needs TTOU to be
// ignored. TTOU is caught afterwards, because the next command would inherit an ignored signal.
func reclaimForeground(tty int) {
	signal.Ignore(syscall.SIGTTOU)
	_ = unix.IoctlSetPointerInt(tty, unix.TIOCSPGRP, os.Getpid()) // the terminal may be closed
	signal.Notify(make(chan os.Signal, 1), syscall.SIGTTOU)
}

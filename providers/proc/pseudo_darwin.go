package proc

import (
	"syscall"
	"time"

	"github.com/settle-cm/settle/model"
)

// pseudoTerminal is always nil on macOS, where a command shares settle's terminal and writes to pipes. The code for Linux depends
// on how that kernel polls, buffers and closes a terminal.
type pseudoTerminal struct{ path string }

func openPseudoTerminal(*model.Command, *waker) *pseudoTerminal { return nil }

func (*pseudoTerminal) spawn(*process, *model.Command, string) error                   { return nil }
func (*pseudoTerminal) watch(_ *process, _ *[events]pollFd, until time.Time) time.Time { return until }
func (*pseudoTerminal) handle(*process, *[events]pollFd)                               {}
func (*pseudoTerminal) hasExited(*process) bool                                        { return false }
func (*pseudoTerminal) result() (code int, killedBy string, err error)                 { return 0, "", nil }
func (*pseudoTerminal) findKey([]int) syscall.Signal                                   { return 0 }
func (*pseudoTerminal) hasSent(syscall.Signal) bool                                    { return false }
func (*pseudoTerminal) drain(*output)                                                  {}
func (*pseudoTerminal) close(bool)                                                     {}

func cleanOutput(text string, _ model.Redactor) string { return text }

func describeHoldersOf(string) string { return "a process" }

func leadSession() {}

// IsRelaying reports false, because no command gets a pseudo-terminal.
func IsRelaying() bool { return false }

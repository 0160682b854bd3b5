//go:build linux || darwin

package proc

import (
	"os/signal"
	"slices"
	"strconv"
	"syscall"
	"time"

	"golang.org/x/sys/unix"
)

// OwnGroup returns settle's process group, which a shell shares among the programs of a pipeline.
func OwnGroup() int { return unix.Getpgrp() }

// IdentifyPipes returns a string for settle's standard input, and one for its standard output. Each is equal for processes
// that share that pipe, and "" if the stream is no pipe.
func IdentifyPipes() (input, output string) {
	return identifyPipe(unix.Stdin), identifyPipe(unix.Stdout)
}

func identifyPipe(fd int) string {
	var info unix.Stat_t
	if unix.Fstat(fd, &info) != nil || info.Mode&unix.S_IFMT != unix.S_IFIFO {
		return ""
	}
	return strconv.FormatUint(info.Ino, 10)
}

// IsInForeground reports whether standard input is a terminal on which settle is the foreground job.
func IsInForeground() bool { return readForeground(unix.Stdin) == unix.Getpgrp() }

// IsOutputRaw reports whether the terminal on standard input does not add a carriage return to a newline.
func IsOutputRaw() bool {
	mode, err := unix.IoctlGetTermios(unix.Stdin, getTermios)
	return err == nil && mode.Oflag&unix.OPOST == 0
}

// readForeground returns the foreground process group of a terminal, or 0.
func readForeground(fd int) int {
	group, _ := unix.IoctlGetInt(fd, unix.TIOCGPGRP)   // a closed terminal has none
	return int(int32(group) | int32(int64(group)>>32)) // the system writes 32 bits; the byte order decides which half
}

// DieByInterrupt ends settle by INT, if one of its standard streams is a terminal on which it is the foreground job. A shell
// then ends the calling script or loop, which it does not after exit 130. Any other caller, such as a supervisor, expects an
// exit code. DieByInterrupt also returns if settle was started with INT ignored.
func DieByInterrupt() {
	groups := []int{readForeground(unix.Stdin), readForeground(unix.Stdout), readForeground(unix.Stderr)}
	if !slices.Contains(groups, unix.Getpgrp()) {
		return
	}
	signal.Reset(syscall.SIGINT)
	if syscall.Kill(unix.Getpid(), syscall.SIGINT) == nil {
		time.Sleep(time.Second) // another thread may get the signal
	}
}

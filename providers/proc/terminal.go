package proc

import (
	"io"
	"os"
	"slices"
	"syscall"

	"github.com/settle-cm/settle/model"
)

// Terminal runs a command in settle's own session and process group, so that the command can use settle's terminal. The
// shell's job control then treats both as one job: Ctrl-C reaches both, and Ctrl-Z stops both.
type Terminal struct {
	// Stdout and Stderr get the command's output. An *os.File is passed to the command as it is. Any other writer gets the
	// output through a pipe, redacted by Command.Redact. If both are the same writer, they share the pipe.
	Stdout, Stderr io.Writer
	// FindInterrupt is called when the command has ended by itself. It returns the signal of a key such as Ctrl-C, if that has
	// interrupted the command, or nil. It may be nil.
	FindInterrupt func(model.Exit) *Signalled
}

// HasTerminal reports whether settle has a controlling terminal.
func HasTerminal() bool {
	tty, err := openTerminal()
	if err == nil {
		_ = tty.Close() // nothing was written
	}
	return err == nil
}

// ShowsCtrlC reports whether a command has ended as after Ctrl-C. If a program has set the terminal to raw mode, the key sends
// no signal, so only the exit status shows it.
func ShowsCtrlC(exit model.Exit, returns []int) bool {
	const code = 128 + int(syscall.SIGINT)
	return exit.Signal == "SIGINT" || exit.Code == code && !slices.Contains(returns, code)
}

func openTerminal() (*os.File, error) { return os.OpenFile("/dev/tty", os.O_RDWR, 0) }

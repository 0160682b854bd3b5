package exec

import (
	"errors"
	"fmt"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/providers/posix"
)

// adviseShell rewords the "not found" error of a guard that uses a shell builtin, such as `command -v foo`. The plain error
// reads as if foo were missing. Validation cannot reject such guards, because some systems have these builtins as programs.
func adviseShell(guards []model.GuardResult, err error) error {
	caused, ok := errors.AsType[model.CausedError](err)
	if !ok || len(guards) == 0 || caused.Cause().Kind != model.CauseNotFound {
		return err
	}
	guard := guards[len(guards)-1]
	if name := caused.Cause().Object.Name; name == "command" || name == "type" || name == "hash" {
		return fmt.Errorf("%s: %s is part of the shell, and no program: write sh -c %s", guard.Property, name, posix.Quote(guard.Command))
	}
	return err
}

// sudoNeedsTerminal matches the message of a sudo that cannot prompt for its password. sudo then exits 1 without running the
// test, so that exit code is not the guard's result. `sudo -n`, which tests whether a password is needed, has another message.
var sudoNeedsTerminal = model.Pattern(`(?m)^sudo: (a terminal is required|no tty present)`)

var errSudoInGuard = errors.New("sudo needs a password, but a guard has no terminal: write a guard that needs no sudo")

// brokenPipe is the exit code that a shell reports for SIGPIPE.
const brokenPipe = 128 + 13

// noteBrokenPipes returns a note for each guard that ended with SIGPIPE, which probably inverted its result.
func noteBrokenPipes(guards []model.GuardResult) (notes []string) {
	for _, g := range guards {
		if g.Exit != nil && *g.Exit == brokenPipe {
			notes = append(notes, fmt.Sprintf("%s exit %d is SIGPIPE: with pipefail, a pipe into grep -q or head fails although it matches; "+
				"write grep PATTERN >/dev/null", g.Property, brokenPipe))
		}
	}
	return notes
}

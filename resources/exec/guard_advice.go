package exec

import (
	"errors"
	"fmt"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/providers/posix"
)

// adviseShell explains the error of a guard such as command -v, which reads as if the program that
// it asks for were missing. The loader cannot refuse it: some systems have a program of that name.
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

// brokenPipe is the exit code by which a shell reports SIGPIPE.
const brokenPipe = 128 + 13

// noteBrokenPipes returns a note for each guard whose answer SIGPIPE has probably reversed.
func noteBrokenPipes(guards []model.GuardResult) (notes []string) {
	for _, g := range guards {
		if g.Exit != nil && *g.Exit == brokenPipe {
			notes = append(notes, fmt.Sprintf("%s exit %d is SIGPIPE: with pipefail, a pipe into grep -q or head fails although it matches; "+
				"write grep PATTERN >/dev/null", g.Property, brokenPipe))
		}
	}
	return notes
}

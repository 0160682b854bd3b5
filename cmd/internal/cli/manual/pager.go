package manual

import (
	"context"
	"errors"
	"os"
	"os/exec"
	"strings"
	"syscall"

	"github.com/settle-cm/settle/providers/proc"
)

// RunPager shows text in $PAGER or less, and reports whether that worked.
func RunPager(ctx context.Context, text string) bool {
	pager, isSet := os.LookupEnv("PAGER")
	cmd := exec.CommandContext(ctx, "less")
	if isSet {
		cmd = exec.CommandContext(ctx, "/bin/sh", "-c", "exec "+pager)
	}
	if isSet && strings.TrimSpace(pager) == "" {
		return false
	}
	cmd.Env = append(os.Environ(), "LESS=-FRX "+os.Getenv("LESS")) // keep bold text, and exit if it fits on one screen
	cmd.Stdin, cmd.Stdout, cmd.Stderr = strings.NewReader(text), os.Stdout, os.Stderr
	cmd.Cancel = func() error {
		by, _ := errors.AsType[*proc.Signalled](context.Cause(ctx))
		if by != nil && by.Signal == syscall.SIGINT { // in less, Ctrl-C only ends a search
			return nil
		}
		return cmd.Process.Signal(syscall.SIGTERM)
	}
	return cmd.Run() == nil || ctx.Err() != nil
}

package probe

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"time"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/providers/proc"
)

// Programs are started with os/exec on the calling thread, so they inherit its namespaces. This keeps rules meant for the
// firewall copy away from the real firewall.

const programLimit = 30 * time.Second

var searchPath = []string{"/usr/sbin", "/usr/bin", "/sbin", "/bin", "/usr/local/sbin", "/usr/local/bin"}

func isInstalled(program string) bool {
	_, err := proc.LookPath(program, "/", searchPath)
	return err == nil
}

func exists(file string) bool {
	_, err := os.Stat(file)
	return err == nil
}

func newCommand(ctx context.Context, argv ...string) (*exec.Cmd, error) {
	program, err := proc.LookPath(argv[0], "/", searchPath)
	if err != nil {
		return nil, errors.New(argv[0] + " is not installed")
	}
	cmd := exec.CommandContext(ctx, program, argv[1:]...)
	cmd.Env, cmd.Dir, cmd.WaitDelay = []string{"LC_ALL=C", "PATH=" + strings.Join(searchPath, ":")}, "/", time.Second
	isolate(cmd)
	return cmd, nil
}

// failure is the error for a non-zero exit status, with the program's standard error.
type failure struct{ program, said string }

func (f failure) Error() string {
	return f.program + ": " + cmp.Or(model.FirstLine(f.said), "it fails")
}

// run returns the standard output of a program.
func run(ctx context.Context, input string, argv ...string) (string, error) {
	ctx, cancel := context.WithTimeout(ctx, programLimit)
	defer cancel()
	cmd, err := newCommand(ctx, argv...)
	if err != nil {
		return "", err
	}
	cmd.Stdin = strings.NewReader(input)
	out, err := cmd.Output()
	if ended, ok := errors.AsType[*exec.ExitError](err); ok && ended.Exited() {
		return string(out), failure{argv[0], string(ended.Stderr)}
	}
	if err != nil {
		return "", fmt.Errorf("run %s: %w", argv[0], cmp.Or(ctx.Err(), err))
	}
	return string(out), nil
}

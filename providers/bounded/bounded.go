// Package bounded reads user-supplied files and program output with a size limit, because either may exceed the available
// memory or never end. Use it in place of os.ReadFile and exec.Cmd.Output. Start with [ReadFile]
// and [Output].
package bounded

import (
	"bytes"
	"errors"
	"os/exec"
)

const limit = 64 << 20

// ErrTooLong is returned by Output when it has killed a program for printing too much.
var ErrTooLong = errors.New("the program has printed more than 64 MiB, and was stopped")

// Output is like cmd.Output, but kills a program that prints more than 64 MiB. The same limit applies to standard error,
// unless cmd.Stderr is set.
func Output(cmd *exec.Cmd) ([]byte, error) {
	stdout, stderr := &buffer{cmd: cmd}, &buffer{cmd: cmd}
	cmd.Stdout = stdout
	if cmd.Stderr == nil {
		cmd.Stderr = stderr
	}
	err := cmd.Run()
	if stdout.isFull || stderr.isFull {
		return nil, ErrTooLong
	}
	if failed, ok := errors.AsType[*exec.ExitError](err); ok {
		const shown = 64 << 10
		failed.Stderr = stderr.data.Bytes()[max(0, stderr.data.Len()-shown):]
	}
	return stdout.data.Bytes(), err
}

type buffer struct {
	cmd    *exec.Cmd
	data   bytes.Buffer
	isFull bool
}

// Write kills the program and fails once the limit is exceeded. The error closes the pipe, which also ends any child
// process that writes to it.
func (b *buffer) Write(p []byte) (int, error) {
	if b.data.Len()+len(p) <= limit {
		return b.data.Write(p)
	}
	b.isFull = true
	_ = b.cmd.Process.Kill() // it may have exited already
	return 0, ErrTooLong
}

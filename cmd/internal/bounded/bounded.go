// Package bounded reads a user's files and the output of a user's programs. Both may be larger than the memory, or never end.
package bounded

import (
	"bytes"
	"errors"
	"os/exec"
)

const limit = 64 << 20

// ErrTooLong says that Output has stopped the program.
var ErrTooLong = errors.New("the program has printed more than 64 MiB, and was stopped")

// Output is cmd.Output, but kills a program that prints more than 64 MiB. Standard error has that limit too, unless cmd sends it elsewhere.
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

// Write fails beyond the limit. That closes the pipe, which also ends the program's children that write to it.
func (b *buffer) Write(p []byte) (int, error) {
	if b.data.Len()+len(p) <= limit {
		return b.data.Write(p)
	}
	b.isFull = true
	_ = b.cmd.Process.Kill() // it may have ended
	return 0, ErrTooLong
}

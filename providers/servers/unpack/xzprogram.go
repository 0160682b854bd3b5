package unpack

import (
	"context"
	"errors"
	"fmt"
	"io"
	"math"
	"os/exec"
	"strings"
)

// errXZFilter is returned if an archive uses a filter that the Go library lacks, such as xz --x86, and xz is not installed.
var errXZFilter = errors.New("it was made with an xz filter that only the program xz reads: install xz")

// xzProgram decompresses by running the external xz command, as tar does.
type xzProgram struct {
	command *exec.Cmd
	output  io.Reader
	said    strings.Builder
	end     error // the error or io.EOF that ended the output
}

// startXZ starts xz to decompress archive. It returns the output, and a function that stops the process.
func startXZ(ctx context.Context, archive io.ReaderAt, memory int) (io.Reader, func(), error) {
	ctx, cancel := context.WithCancel(ctx)
	x := &xzProgram{command: exec.CommandContext(ctx, "xz", "--decompress", "--stdout", fmt.Sprint("--memlimit=", memory))}
	x.command.Stdin, x.command.Stderr, x.command.Env = io.NewSectionReader(archive, 0, math.MaxInt64), &x.said, []string{"LC_ALL=C"}
	var err error
	if x.output, err = x.command.StdoutPipe(); err == nil {
		err = x.command.Start()
	}
	if errors.Is(err, exec.ErrNotFound) {
		err = errXZFilter
	}
	if err != nil {
		cancel()
		return nil, nil, err
	}
	return x, func() {
		cancel()
		_ = x.command.Wait() // Read already reported the exit status, or unpacking has failed
	}, nil
}

func (x *xzProgram) Read(p []byte) (int, error) {
	if x.end != nil {
		return 0, x.end
	}
	n, err := x.output.Read(p)
	if errors.Is(err, io.EOF) {
		if failed := x.command.Wait(); failed != nil {
			err = fmt.Errorf("%s (%w)", strings.TrimSpace(x.said.String()), failed)
		}
	}
	x.end = err
	return n, err
}

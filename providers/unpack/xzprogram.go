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

// errXZFilter reports blocks that the library cannot read, as those of xz --x86.
var errXZFilter = errors.New("it was made with an xz filter that only the program xz reads: install xz")

// xzProgram reads the output of the program xz, as tar does.
type xzProgram struct {
	command *exec.Cmd
	output  io.Reader
	said    strings.Builder
	end     error // of the content, once it was reached
}

// startXZ returns the content of an xz file with filters, and a function that ends reading.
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
		_ = x.command.Wait() // Read has reported how it ended, or the unpacking has failed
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

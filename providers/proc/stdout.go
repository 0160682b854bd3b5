//go:build linux || darwin

package proc

import (
	"sync/atomic"
	"syscall"

	"github.com/settle-cm/settle/model"
)

// stdoutPipe is the part of an output that serves Command.Stdout. If standard output has its own pipe, output.fd has only
// standard error.
//
// A command may declare a secret on one stream and then print it on the other, and two pipes do not keep that order. So both
// pipes are read in rounds, and a round is redacted and shown only after Command.Redact has seen the next round. That next
// round follows at once, and may be empty.
type stdoutPipe struct {
	fd         int   // read end of the pipe, -1 at its end or without one
	read       int64 // bytes so far
	hadData    bool  // the last round was not empty
	isUnwanted atomic.Bool
	streams    *[2]delayedSink // standard output and standard error; nil with a single pipe
}

// round is the result of one read from each pipe.
type round struct {
	output []byte // from output.fd
	stdout []byte // from stdoutPipe.fd; nil with a single pipe
}

// delayedSink passes each chunk to its sink one round later.
type delayedSink struct {
	sink    sink
	preview func(chunk []byte, end bool) []byte // a second filter of Command.Redact, whose result is dropped; may be nil
	held    []byte
}

// hasStdoutPipe reports whether c needs a second pipe for Command.Stdout.
func hasStdoutPipe(c *model.Command) bool { return c.Stdout != nil && !c.Stdout.HasStderr }

// connectStdout directs standard output to c.Stdout. o.sink is already open.
func (o *output) connectStdout(c *model.Command) {
	write := func(chunk []byte, end bool) {
		if !c.Stdout.Write(chunk, end) && !o.stdout.isUnwanted.Swap(true) {
			o.wake.wake()
		}
	}
	if !hasStdoutPipe(c) {
		o.sink.raw = write
		return
	}
	streams := &[2]delayedSink{{sink: newSink(c, o.sink.kept, write)}, {sink: o.sink}}
	streams[0].sink.original = c.Stdout.Original
	for i, fd := range []int{o.stdout.fd, o.fd} {
		_ = syscall.SetNonblock(fd, true) // cannot fail on a pipe of ours
		if c.Redact != nil {
			streams[i].preview = c.Redact()
		}
	}
	o.stdout.streams = streams
}

// isOpen reports whether a pipe has not reached its end.
func (o *output) isOpen() bool { return o.fd >= 0 || o.stdout.fd >= 0 }

// readableStdoutFD is readableFD for the pipe of standard output. Call it after readableFD, which fetches the buffer.
func (o *output) readableStdoutFD() int {
	if o.buf == nil {
		return -1
	}
	return o.stdout.fd
}

// owesRound reports whether to read a round without waiting for data, so that the previous round is shown.
func (o *output) owesRound() bool { return o.stdout.hadData && o.buf != nil }

// readRound reads once from each pipe, and passes the result to the listener.
func (o *output) readRound() {
	r := round{stdout: readAvailable(&o.stdout.fd, chunks.Get().(*[chunk]byte)), output: readAvailable(&o.fd, o.buf)}
	o.stdout.read += int64(len(r.stdout))
	o.read += int64(len(r.output))
	o.stdout.hadData = len(r.stdout)+len(r.output) > 0
	o.send(r)
}

// readAvailable reads from a non-blocking pipe. At the end of the pipe, it closes the pipe and sets fd to -1.
func readAvailable(fd *int, buf *[chunk]byte) []byte {
	if *fd < 0 {
		return buf[:0]
	}
	n, err := syscall.Read(*fd, buf[:])
	if n <= 0 && err != syscall.EINTR && err != syscall.EAGAIN {
		closePipe(fd)
	}
	return buf[:max(n, 0)]
}

// closeUnwanted closes the pipe that has standard output, once StdoutStream.Write has returned false.
func (o *output) closeUnwanted() {
	switch {
	case !o.stdout.isUnwanted.Load():
	case o.stdout.streams == nil:
		closePipe(&o.fd)
	default:
		closePipe(&o.stdout.fd)
	}
}

func closePipe(fd *int) {
	if *fd >= 0 {
		_ = syscall.Close(*fd)
		*fd = -1
	}
}

// deliver passes a round to the sinks. The last round is empty, and has end set.
func (o *output) deliver(r round, end bool) {
	streams := o.stdout.streams
	if streams == nil {
		o.sink.write(r.output, end)
		return
	}
	data := [2][]byte{r.stdout, r.output}
	for i := range streams {
		if streams[i].preview != nil {
			streams[i].preview(data[i], end)
		}
	}
	for i := range streams {
		s := &streams[i]
		if len(s.held) > 0 || end {
			s.sink.write(s.held, end)
		}
		s.held = append(s.held[:0], data[i]...)
	}
	if r.stdout != nil {
		chunks.Put((*[chunk]byte)(r.stdout[:chunk]))
	}
}

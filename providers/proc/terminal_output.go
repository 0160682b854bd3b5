//go:build linux || darwin

package proc

import (
	"errors"
	"io"
	"os"
	"slices"
	"syscall"
	"time"

	"github.com/settle-cm/settle/model"
)

// terminalOutputs are standard output and standard error of a command on the terminal.
type terminalOutputs struct {
	files [2]uintptr // for the command
	pipes []*redactingPipe
}

// connect opens a pipe for each output that is not a file.
func (t Terminal) connect(c *model.Command) (*terminalOutputs, error) {
	o := &terminalOutputs{}
	for i, w := range []io.Writer{t.Stdout, t.Stderr} {
		if file, ok := w.(*os.File); ok {
			o.files[i] = file.Fd()
			continue
		}
		if i == 0 || t.Stdout != t.Stderr {
			var original func([]byte)
			if i == 0 && c.Stdout != nil {
				original = c.Stdout.Original
			}
			pipe, err := newRedactingPipe(w, c.Redact, original)
			if err != nil {
				o.finish()
				return nil, err
			}
			o.pipes = append(o.pipes, pipe)
		}
		o.files[i] = uintptr(o.pipes[len(o.pipes)-1].writeEnd)
	}
	return o, nil
}

// finish copies the rest of the output, and returns a warning if a background process still holds a pipe.
func (o *terminalOutputs) finish() (warnings []string) {
	for _, p := range o.pipes {
		_ = syscall.Close(p.writeEnd)
		_ = p.readEnd.SetReadDeadline(time.Now().Add(backgroundGrace)) // cannot fail on a non-blocking pipe
	}
	for _, p := range o.pipes {
		if isHeld := <-p.done; isHeld {
			warnings = append(warnings, p.abandon())
		}
		_ = p.readEnd.Close()
	}
	return slices.Compact(warnings)
}

// redactingPipe copies one output of a command to a writer.
type redactingPipe struct {
	readEnd  *os.File
	writeEnd int
	done     chan bool // gets whether the copy has ended before the output did
}

// newRedactingPipe starts the copy. original is as in model.StdoutStream. redact and original may be nil.
func newRedactingPipe(to io.Writer, redact model.Redactor, original func([]byte)) (*redactingPipe, error) {
	read, write, err := newPipe()
	if err != nil {
		return nil, err
	}
	_ = syscall.SetNonblock(read, true) // for the deadline; cannot fail on a pipe of ours
	p := &redactingPipe{readEnd: os.NewFile(uintptr(read), "pipe"), writeEnd: write, done: make(chan bool, 1)}
	filter := func(data []byte, _ bool) []byte { return data }
	if redact != nil {
		filter = redact()
	}
	go func() {
		isHeld := p.copyTo(func(data []byte) {
			if original != nil {
				original(data)
			}
			_, _ = to.Write(filter(data, false)) // the writer keeps its own errors
		})
		_, _ = to.Write(filter(nil, true))
		p.done <- isHeld
	}()
	return p, nil
}

// copyTo reads the pipe to its end or its deadline, and reports whether a process still holds the pipe.
func (p *redactingPipe) copyTo(write func([]byte)) (isHeld bool) {
	buffer := make([]byte, chunk)
	for {
		n, err := p.readEnd.Read(buffer)
		write(buffer[:n])
		if errors.Is(err, os.ErrDeadlineExceeded) {
			break
		} else if err != nil {
			return false
		}
	}
	// A slow writer, such as a pager, may have used up the time while the command's last output was still in the pipe.
	fd := int(p.readEnd.Fd())
	for owed := countPending(fd); owed >= 0; {
		n, err := syscall.Read(fd, buffer)
		if n <= 0 {
			return err != nil
		}
		write(buffer[:n])
		owed -= n
	}
	return true
}

// abandon gives the pipe a reader that outlasts settle, and returns the warning to show.
func (p *redactingPipe) abandon() string {
	fd := int(p.readEnd.Fd())
	text := "left running in the background: " + describeHolders(fd) + "; it holds the output, and what it writes from now on is dropped"
	_ = syscall.SetNonblock(fd, false) // cannot fail on a pipe of ours
	if err := startDetachedReader(fd); err != nil {
		return text + "; its next write gets a SIGPIPE: " + err.Error()
	}
	return text
}

package terminal

import (
	"bytes"
	"errors"
	"io"
	"sync"
	"syscall"
	"time"

	"github.com/settle-cm/settle/cmd/internal/report/escape"
	"github.com/settle-cm/settle/cmd/internal/report/render"
	"github.com/settle-cm/settle/providers/proc"
)

// Stream is standard output or standard error. Every write is whole: log lines
// and the output of commands that run in parallel never mix. A reader that went
// away does not stop a run. Any other failure is kept for Err.
type Stream struct {
	mu       sync.Mutex
	w        io.Writer
	terminal bool   // a person reads it
	buffered []byte // to be written within bufferTime
	timer    bool   // a timer will write the buffer
	fence    fence
	used     bool // something was written
	gone     bool // the reader went away
	err      error

	isMidLine bool // a command has left a line unfinished; see Console.PrintRaw

	filter func([]byte) []byte // may be nil
}

// How long, and how much of, a command's output is buffered. Without a buffer a
// command with much output would cost a system call for each line.
const (
	bufferTime = 5 * time.Millisecond
	bufferSize = 32 << 10
)

// NewStream returns a stream that writes to w.
func NewStream(w io.Writer) *Stream { return &Stream{w: w, terminal: IsTerminal(w)} }

// ShowAbove makes everything that is written appear above a status area.
func (s *Stream) ShowAbove(area *StatusArea) { s.w = area.above(s.w) }

// Write writes p. It always returns len(p) and nil: Err returns what went wrong.
func (s *Stream) Write(p []byte) (int, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.fence.begin != "" && render.HasCommand(p) {
		s.buffered = s.fence.open(s.buffered)
	}
	s.writeBuffer()
	s.write(s.fence.escape(p))
	return len(p), nil
}

// WriteCommand writes commands for the pipeline outside of the fence. An empty p
// only closes the fence.
func (s *Stream) WriteCommand(p []byte) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.buffered = s.fence.close(s.buffered)
	s.writeBuffer()
	s.write(p)
}

// Buffer calls add to append to the buffer. The buffer is written after
// bufferTime, or before anything else is written.
func (s *Stream) Buffer(add func(buffered []byte) []byte) {
	s.mu.Lock()
	defer s.mu.Unlock()
	start := len(s.buffered)
	s.buffered = add(s.fence.open(s.buffered))
	if s.fence.isReplaced {
		s.buffered = append(s.buffered[:start], s.fence.escape(s.buffered[start:])...)
	}
	switch {
	case len(s.buffered) >= bufferSize:
		s.writeBuffer()
	case !s.timer:
		s.timer = true
		time.AfterFunc(bufferTime, s.Flush)
	}
}

// Flush writes the buffer.
func (s *Stream) Flush() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.timer = false
	s.writeBuffer()
}

func (s *Stream) writeBuffer() {
	if len(s.buffered) > 0 {
		s.write(s.buffered)
		s.buffered = s.buffered[:0]
	}
}

func (s *Stream) write(p []byte) {
	if s.gone || s.err != nil || len(p) == 0 {
		return
	}
	if s.isMidLine {
		p, s.isMidLine = append([]byte{'\n'}, p...), false
	}
	if s.terminal { // text is escaped already, but not a document such as JSON
		p = escape.Invisible(p)
	}
	if s.filter != nil {
		p = s.filter(p)
	}
	if s.terminal && proc.IsRelaying() {
		p = bytes.ReplaceAll(p, []byte("\n"), []byte("\r\n"))
	}
	s.writeUnchanged(p)
}

// SetFilter makes filter rewrite all later output, except for that of WriteRaw. nil removes the filter.
func (s *Stream) SetFilter(filter func([]byte) []byte) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.filter = filter
}

func (s *Stream) writeUnchanged(p []byte) {
	s.used = true
	if _, err := s.w.Write(p); err != nil {
		if s.gone = errors.Is(err, syscall.EPIPE) || errors.Is(err, errNotRead); !s.gone {
			s.err = err
		}
	}
}

// HasOutput reports whether anything was written.
func (s *Stream) HasOutput() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.used || len(s.buffered) > 0
}

// Err writes the buffer and returns the first error of a write. A reader that
// went away is not an error.
func (s *Stream) Err() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.writeBuffer()
	return s.err
}

// SetFence sets the lines between which the pipeline reads no commands. The
// output of commands is written between them from here on.
func (s *Stream) SetFence(begin, end string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.fence.begin == "" {
		s.fence.begin, s.fence.end = begin, end
	}
}

// ReplaceFence makes a stream with a fence escape the pipeline's commands instead. GitHub's runner has one stop state for
// both streams, so a fence here would also turn off the annotations that a command prints to standard output.
func (s *Stream) ReplaceFence() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.buffered = s.fence.close(s.buffered)
	s.fence.isReplaced = s.fence.begin != ""
}

// HasFenced reports whether the fence was ever opened.
func (s *Stream) HasFenced() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.fence.wasOpen
}

// fence is a pair of lines between which a pipeline reads no commands. The zero
// value writes no lines.
type fence struct {
	begin, end string
	isOpen     bool
	wasOpen    bool
	isReplaced bool // see ReplaceFence
}

// escape returns text without commands if the fence is replaced, and otherwise as it is.
func (f *fence) escape(text []byte) []byte {
	if f.isReplaced {
		return render.EscapeCommands(text)
	}
	return text
}

// open appends the first line of the fence, unless it is open.
func (f *fence) open(b []byte) []byte {
	if f.isOpen || f.begin == "" || f.isReplaced {
		return b
	}
	f.isOpen, f.wasOpen = true, true
	return append(b, f.begin...)
}

// close appends the last line of the fence, if it is open.
func (f *fence) close(b []byte) []byte {
	if !f.isOpen {
		return b
	}
	f.isOpen = false
	return append(b, f.end...)
}

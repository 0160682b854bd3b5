package terminal

import (
	"errors"
	"io"
	"os"
	"sync"
	"time"
)

// readTimeout is how long the reader of a stream may still take for one write
// after settle was told to end at once.
const readTimeout = 2 * time.Second

// errNotRead is the error of a stream whose reader took no data for readTimeout.
var errNotRead = errors.New("the reader takes no data")

// Writer writes to a stream that its reader may block: a pager that waits for a
// key, or a full log. A write blocks for as long as the reader needs, so that no
// line is lost. Once the channel is closed (the second signal), a write that is
// not taken within readTimeout fails, and so do all later writes.
type Writer struct {
	mu     sync.Mutex // held for a whole write
	w      io.Writer
	endNow <-chan struct{}
	data   []byte // a copy: after a timeout the write goes on reading it
	stuck  bool
}

// NewWriter returns a writer to w that stops to wait once endNow is closed.
func NewWriter(w io.Writer, endNow <-chan struct{}) *Writer { return &Writer{w: w, endNow: endNow} }

// NewWriters returns the writers for standard output and standard error. When both are
// one pipe or socket (2>&1), they are one writer: a full pipe takes a long write in
// parts, and a write to the other stream would land in the middle of a line.
func NewWriters(stdout, stderr io.Writer, endNow <-chan struct{}) (out, err *Writer) {
	out = NewWriter(stdout, endNow)
	if os.SameFile(statPipe(stdout), statPipe(stderr)) {
		return out, out
	}
	return out, NewWriter(stderr, endNow)
}

// statPipe returns the pipe or socket that w writes to, and nil for anything else.
func statPipe(w io.Writer) os.FileInfo {
	f, ok := fileOf(w)
	if !ok {
		return nil
	}
	info, err := f.Stat()
	if err != nil || info.Mode()&(os.ModeNamedPipe|os.ModeSocket) == 0 {
		return nil
	}
	return info
}

// Write writes p whole before it takes the next write, from any goroutine.
func (w *Writer) Write(p []byte) (int, error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.stuck {
		return 0, errNotRead
	}
	written := 0
	if f, ok := w.w.(*os.File); ok { // a goroutine for each line costs a twentieth of a short command
		if written = writeNow(f, p); written == len(p) {
			return written, nil
		}
	}
	n, err := w.waitForWrite(p[written:])
	return written + n, err
}

// waitForWrite writes in a goroutine of its own, which it can leave behind.
func (w *Writer) waitForWrite(p []byte) (int, error) {
	w.data = append(w.data[:0], p...)
	var n int
	var err error
	done := make(chan struct{})
	go func() {
		n, err = w.w.Write(w.data)
		close(done)
	}()
	select {
	case <-done:
		return n, err
	case <-w.endNow:
	}
	select {
	case <-done:
		return n, err
	case <-time.After(readTimeout):
		w.stuck = true
		return 0, errNotRead
	}
}

// fileOf returns the file that w writes to, if there is one.
func fileOf(w io.Writer) (*os.File, bool) {
	if own, ok := w.(*Writer); ok {
		w = own.w
	}
	f, ok := w.(*os.File)
	return f, ok
}

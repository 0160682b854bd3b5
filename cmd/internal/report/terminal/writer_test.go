package terminal

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
	"sync"
	"testing"
)

func newPipe(t *testing.T) (r, w *os.File) {
	t.Helper()
	r, w, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _, _ = r.Close(), w.Close() })
	w.Fd() // makes it blocking, as standard output is
	return r, w
}

// A pipe takes the beginning of a long text at once, and the rest as it is read.
func TestTextLongerThanThePipeArrivesWhole(t *testing.T) {
	t.Parallel()
	var text []byte
	for i := range 200_000 {
		text = fmt.Appendln(text, i)
	}
	r, w := newPipe(t)
	go func() {
		if n, err := NewWriter(w, nil).Write(text); n != len(text) || err != nil {
			t.Errorf("wrote %d of %d bytes: %v", n, len(text), err)
		}
		_ = w.Close()
	}()
	if got, err := io.ReadAll(r); err != nil || !bytes.Equal(got, text) {
		t.Errorf("read %d of %d bytes: %v", len(got), len(text), err)
	}
}

func TestFullPipeDoesNotHoldSettleAfterTheSecondSignal(t *testing.T) {
	t.Parallel()
	_, w := newPipe(t)
	endNow := make(chan struct{})
	close(endNow)
	if _, err := NewWriter(w, endNow).Write(make([]byte, 2<<20)); !errors.Is(err, errNotRead) {
		t.Errorf("got %v", err)
	}
}

func TestStreamsThatShareAPipeDoNotTearLines(t *testing.T) {
	t.Parallel()
	const lines, length = 50, 200_000 // each is longer than the pipe
	r, w := newPipe(t)
	stdout, stderr := NewWriters(w, w, nil)
	go func() {
		var writers sync.WaitGroup
		for letter, stream := range map[byte]*Writer{'o': stdout, 'e': stderr} {
			writers.Go(func() {
				for range lines {
					_, _ = stream.Write(append(bytes.Repeat([]byte{letter}, length), '\n')) // the reader counts the bytes
				}
			})
		}
		writers.Wait()
		_ = w.Close()
	}()
	got, err := io.ReadAll(r)
	if err != nil || len(got) != 2*lines*(length+1) {
		t.Fatalf("read %d bytes: %v", len(got), err)
	}
	for line := range bytes.Lines(got) {
		if bytes.Count(line, line[:1]) != length || len(line) != length+1 {
			t.Fatalf("a line of %d bytes is torn", len(line))
		}
	}
}

func TestSeparatePipesKeepTheirWriters(t *testing.T) {
	t.Parallel()
	_, first := newPipe(t)
	_, second := newPipe(t)
	if stdout, stderr := NewWriters(first, second, nil); stdout == stderr {
		t.Error("standard error is written to the pipe of standard output")
	}
}

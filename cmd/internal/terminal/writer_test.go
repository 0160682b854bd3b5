package terminal

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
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

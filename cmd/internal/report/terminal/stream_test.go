package terminal

import (
	"bytes"
	"sync"
	"testing"
	"time"
)

// counting is a writer that several goroutines may use and read.
type counting struct {
	mu     sync.Mutex
	text   bytes.Buffer
	writes int
}

func (c *counting) Write(p []byte) (int, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.writes++
	return c.text.Write(p)
}

func (c *counting) now() (string, int) {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.text.String(), c.writes
}

func TestStreamBuffersLinesForAMoment(t *testing.T) {
	var w counting
	o := NewStream(&w)
	for range 10_000 {
		o.Buffer(func(held []byte) []byte { return append(held, "a line\n"...) })
	}
	_, _ = o.Write([]byte("after them\n"))
	text, writes := w.now()
	if lines := bytes.Count([]byte(text), []byte("a line\n")); lines != 10_000 || text[len(text)-11:] != "after them\n" {
		t.Errorf("%d lines, then %q", lines, text[max(0, len(text)-11):])
	}
	if writes > 1000 {
		t.Errorf("%d writes for 10,000 lines", writes)
	}
	o.Buffer(func(held []byte) []byte { return append(held, "by itself\n"...) })
	for deadline := time.Now().Add(time.Minute); ; time.Sleep(time.Millisecond) {
		if text, _ := w.now(); text[len(text)-10:] == "by itself\n" {
			break
		}
		if time.Now().After(deadline) {
			t.Fatal("a line was never written")
		}
	}
}

// Text from a machine must not turn around what a person reads. A program gets it as it is.
func TestATerminalGetsNoInvisibleCharacters(t *testing.T) {
	const doc = "{\"name\": \"a\u202eb\u009bc\U000e0041d\u2066\x7f é 😀\"}\n"
	for _, tt := range []struct {
		terminal bool
		want     string
	}{
		{false, doc},
		{true, `{"name": "a\u202eb\u009bc\udb40\udc41d\u2066\u007f é 😀"}` + "\n"},
	} {
		var w counting
		o := NewStream(&w)
		o.terminal = tt.terminal
		_, _ = o.Write([]byte(doc))
		if got, _ := w.now(); got != tt.want {
			t.Errorf("on a terminal %v: got %q, want %q", tt.terminal, got, tt.want)
		}
	}
}

package server

import (
	"bufio"
	"context"
	"errors"
	"io"
	"strings"
	"testing"
	"time"

	"github.com/settle-cm/settle/cmd/internal/servers/remote/wire"
)

func TestCallEndsOnASilentConnection(t *testing.T) {
	in, orders := io.Pipe()
	defer orders.Close()
	g := &Guest{Request: &wire.Request{Beat: wire.Beat(time.Millisecond)}, link: Open(in, io.Discard, nil)}
	if _, err := g.AskController(t.Context(), "provision#a", nil); !errors.Is(err, ErrClosed) {
		t.Error(err)
	}
}

func TestLateResponseDoesNotAnswerTheNextCall(t *testing.T) {
	in, orders := io.Pipe()
	messages, out := io.Pipe()
	defer orders.Close()
	defer messages.Close()
	g := &Guest{Request: &wire.Request{Beat: wire.Beat(time.Hour)}, link: Open(in, out, nil)}
	ctx, cancel := context.WithCancel(t.Context())
	go func() {
		for lines := bufio.NewScanner(messages); lines.Scan(); {
			if strings.Contains(lines.Text(), "provision#first") {
				cancel()
			}
		}
	}()
	if _, err := g.AskController(ctx, "provision#first", nil); !errors.Is(err, context.Canceled) {
		t.Fatal(err)
	}
	_, _ = io.WriteString(orders, `{"response":{"error":"first"}}`+"\n"+`{"response":{"error":"second"}}`+"\n")
	if _, err := g.AskController(t.Context(), "provision#second", nil); err == nil || err.Error() != "second" {
		t.Error(err)
	}
}

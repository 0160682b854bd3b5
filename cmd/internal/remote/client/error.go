package client

import (
	"bytes"
	"strings"
	"sync"
)

// Stage says how far a host had come when something went wrong.
type Stage int

// The stages of an Error.
const (
	Unreachable Stage = iota + 1 // ssh has no connection, or lost it before the run began
	Unusable                     // the host answers, and settle cannot work there
	Broken                       // the connection ended while settle ran there
	Stopped                      // the inventory gives no login that settle can use
)

// Error is why a host has no report.
type Error struct {
	Stage   Stage
	Message string // one line
	Said    string // the last words of ssh, the host's shell or sudo; several lines

	isDeniedBySudoers bool // Message says so in place of Said
}

// IsOfSudo reports whether the login has failed at sudo.
func (e *Error) IsOfSudo() bool {
	return e.isDeniedBySudoers || strings.Contains(lastLine(e.Said), "sudo")
}

// Error returns the message. Said may be long, and is left to the caller.
func (e *Error) Error() string { return e.Message }

// tail keeps the last bytes that are written to it.
type tail struct {
	mu   sync.Mutex
	text []byte
}

const tailSize = 4 << 10

func (t *tail) Write(p []byte) (int, error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.text = append(t.text, p[max(0, len(p)-tailSize):]...)
	t.text = t.text[max(0, len(t.text)-tailSize):]
	return len(p), nil
}

// take returns the lines that are not empty, and forgets them.
func (t *tail) take() string {
	t.mu.Lock()
	defer t.mu.Unlock()
	var lines []string
	for line := range bytes.Lines(t.text) {
		if line = bytes.TrimSpace(line); len(line) > 0 {
			lines = append(lines, strings.ToValidUTF8(string(line), "\uFFFD"))
		}
	}
	t.text = nil
	return strings.Join(lines, "\n")
}

func lastLine(text string) string { return text[strings.LastIndex(text, "\n")+1:] }

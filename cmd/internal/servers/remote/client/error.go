package client

import (
	"bytes"
	"strings"
	"sync"

	"github.com/settle-cm/settle/model"
)

// Stage classifies an Error by how far the connection to the host got.
type Stage int

// The stages of an Error.
const (
	Unreachable Stage = iota + 1 // ssh could not connect, or lost the connection before the run
	Unusable                     // the host was reached, but settle cannot run there
	Broken                       // the connection ended during the run
	Stopped                      // the inventory has no usable login for the host
)

// Error describes a failure that prevented a host from returning a report.
type Error struct {
	Stage   Stage
	Message string // one line
	Said    string // last lines of output from ssh, the host's shell or sudo

	isDeniedBySudoers bool // sudoers denied the command; Said is cleared
}

// IsOfSudo reports whether sudo caused the failure.
func (e *Error) IsOfSudo() bool {
	return e.isDeniedBySudoers || strings.Contains(model.LastLine(e.Said), "sudo")
}

// Error returns Message. It omits Said, which may be long.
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

// take returns the non-empty lines, and clears the buffer.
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

package terminal

import (
	"fmt"
	"io"
	"os"
	"strings"
	"sync"

	"golang.org/x/term"
)

// StatusArea is a few lines at the bottom of a terminal that change. Everything
// else is written above them. The cursor rests at the start of the first line:
// then all of them can be erased at once, even when a terminal that became
// narrower has wrapped them. Nothing is asked of the terminal but its size.
type StatusArea struct {
	size func() (columns, rows int)
	w    io.Writer

	mu    sync.Mutex
	lines []string
}

// newStatusArea returns nil when w is not a terminal, or one that cannot do it.
func newStatusArea(w io.Writer) *StatusArea {
	t := os.Getenv("TERM")
	f, ok := fileOf(w)
	if !ok || !IsTerminal(w) || t == "" || t == "dumb" {
		return nil
	}
	return &StatusArea{w: w, size: func() (int, int) { return sizeOf(f) }}
}

// sizeOf returns the size of a terminal, or the usual one if it does not tell it.
func sizeOf(f *os.File) (columns, rows int) {
	columns, rows, err := term.GetSize(int(f.Fd()))
	if err != nil || columns < 1 || rows < 1 {
		return 80, 24
	}
	return columns, rows
}

const (
	// eraseBelow goes to the first column, since an echoed ^C may have moved the
	// cursor, and clears to the end of the screen. It clears the rows below from the
	// second column: tmux keeps a screen in its history that is cleared from the corner.
	eraseBelow = "\r\x1b[K\x1b[C\x1b[J\r"
	// wrapOff and wrapOn keep a line on one row that is wider than the terminal:
	// the terminal may become narrower right before the line is written.
	wrapOff, wrapOn = "\x1b[?7l", "\x1b[?7h\r"
)

// drawn returns the text that writes lines and leaves the cursor at their start.
func drawn(lines []string) string {
	text := wrapOff + strings.Join(lines, "\r\n")
	if up := len(lines) - 1; up > 0 {
		text += fmt.Sprintf("\x1b[%dA", up)
	}
	return text + wrapOn
}

// above returns a writer to w that keeps the area below what it writes.
func (s *StatusArea) above(w io.Writer) io.Writer { return aboveArea{s, w} }

type aboveArea struct {
	*StatusArea
	w io.Writer
}

func (a aboveArea) Write(p []byte) (int, error) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if len(a.lines) == 0 {
		return a.w.Write(p)
	}
	_, _ = io.WriteString(a.StatusArea.w, eraseBelow) // if it fails so does the next write
	n, err := a.w.Write(p)
	_, _ = io.WriteString(a.StatusArea.w, drawn(a.lines))
	return n, err
}

// Show replaces the lines; without lines it removes the area. It does nothing when
// s is nil.
func (s *StatusArea) Show(lines ...string) {
	if s == nil {
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	switch {
	case len(lines) == 0 && len(s.lines) == 0:
	case len(lines) == 0:
		_, _ = io.WriteString(s.w, eraseBelow) // a terminal that is gone needs no area
	default:
		_, _ = io.WriteString(s.w, eraseBelow+drawn(lines))
	}
	s.lines = lines
}

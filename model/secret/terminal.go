package secret

import (
	"bytes"
	"slices"
)

// This file lets the filter find a secret that has terminal escape sequences inside it. For example, grep --color may
// highlight part of a token, and the whole token is still readable.

const esc = 0x1b

// maxEscapes is the maximum number of escape sequence bytes between two bytes of a secret. It bounds how much the filter
// buffers.
const maxEscapes = 256

// measureEscape returns the length of the escape sequence at the start of text, or 0 if there is none. It recognizes
// control sequences such as colours (ESC [ … letter), and the ESC ( B that tput prints on reset. isIncomplete reports
// whether more bytes could complete a sequence.
func measureEscape(text []byte) (length int, isIncomplete bool) {
	if len(text) < 2 {
		return 0, true
	}
	if text[1] != '[' && text[1] != '(' {
		return 0, false
	}
	for i := 2; i < min(len(text), maxEscapes); i++ {
		switch c := text[i]; {
		case c >= '@' && c <= '~': // the final byte
			return i + 1, false
		case c < '0' || c > '?': // not a parameter
			return 0, false
		}
	}
	return 0, len(text) < maxEscapes
}

// measurePadding returns the length of the bytes at the start of text that were added to a value for a terminal, or 0. A
// pseudo-terminal adds a carriage return to a newline, and less prints a space and a backspace where it wraps a line.
func (f *filter) measurePadding(text []byte) int {
	switch {
	case text[0] > ' ':
	case text[0] == '\r' && f.redactor.step(f.at, '\r') == 0 && f.redactor.step(f.at, '\n') != 0:
		return 1
	case bytes.HasPrefix(text, []byte(" \b")):
		return 2
	}
	return 0
}

// skipEscape records an escape sequence inside a possible secret. It returns false if there are too many in a row.
func (f *filter) skipEscape(from, to int) bool {
	if last := len(f.escapes) - 1; last >= 0 && f.escapes[last].to == from {
		if to-f.escapes[last].from > maxEscapes {
			return false
		}
		f.escapes[last].to = to
		return true
	}
	f.escapes = append(f.escapes, span{from: from, to: to})
	return true
}

// findStart returns the offset at which the n bytes before end start, not counting skipped escape sequences.
func (f *filter) findStart(end int, n int32) int {
	start := end - int(n)
	for _, s := range slices.Backward(f.escapes) {
		if s.to <= start {
			break
		}
		start -= s.to - s.from
	}
	return start
}

// shiftEscapes drops the escape sequences before an offset, and makes the others relative to that offset.
func (f *filter) shiftEscapes(offset int) {
	kept := f.escapes[:0]
	for _, s := range f.escapes {
		if s.from >= offset {
			kept = append(kept, span{from: s.from - offset, to: s.to - offset})
		}
	}
	f.escapes = kept
}

// Package columns measures, shortens and wraps texts for a monospaced font.
package columns

import (
	"strings"
	"unicode"

	"github.com/mattn/go-runewidth"
)

// widths does not depend on the locale, so a report looks the same on every machine.
var widths runewidth.Condition

// Cells returns the number of columns that a text takes in a monospaced font.
func Cells(text string) int {
	n := 0
	for _, r := range text {
		if r <= unicode.MaxLatin1 {
			n++ // also a tab, which runewidth does not count
		} else {
			n += widths.RuneWidth(r)
		}
	}
	return n
}

// Shorten returns a text of at most this many cells. A text that was cut ends
// with "…".
func Shorten(text string, most int) string {
	if Cells(text) <= most {
		return text
	}
	var b strings.Builder
	n := 1
	for _, r := range text {
		if n += Cells(string(r)); n > most {
			break
		}
		b.WriteRune(r)
	}
	return b.String() + "…"
}

// ShortenID returns an id of at most this many cells. "…" stands for the middle of
// an id that was cut: long paths begin alike and differ at their end.
func ShortenID(id string, most int) string {
	if Cells(id) <= most {
		return id
	}
	head := Shorten(id, most/2+1)
	n := Cells(head) + Cells(id)
	for i, r := range id {
		if n <= most {
			return head + id[i:]
		}
		n -= Cells(string(r))
	}
	return head
}

// Package escape writes texts so that they cannot control a terminal.
package escape

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"strings"
	"unicode"
	"unicode/utf16"
	"unicode/utf8"

	"github.com/settle-cm/settle/model"
)

// Text returns a text that is safe to show on a terminal, on one line: control
// characters, invisible ones and invalid UTF-8 are spelled out (\x1b, \n,
// \u202e). Backslashes stay as they are, so that escaping twice changes nothing.
func Text(text string) string { return escape(text, "") }

// FirstLine is Text for the first line that is not blank. A list shows only that line of a description.
func FirstLine(text string) string {
	return Text(model.FirstLine(text))
}

// JoinLines is Text for prose, such as a description. It joins the lines with spaces, and leaves out empty lines.
func JoinLines(text string) string {
	return Text(strings.Join(strings.FieldsFunc(text, func(r rune) bool { return r == '\n' }), " "))
}

// Line is Text for a line of output: it keeps tabs.
func Line(text string) string { return escape(text, "\t") }

// AppendLine appends a line of output to a buffer, escaped as by Line.
func AppendLine(to, line []byte) []byte {
	const ones, tops = 0x0101010101010101, 0x8080808080808080
	rest := line
	for ; len(rest) >= 8; rest = rest[8:] { // all output of commands passes here, so eight bytes are checked at once
		if x := binary.LittleEndian.Uint64(rest); (x|(x-' '*ones)|(x+ones))&tops != 0 { // outside ASCII, below space, or DEL
			break
		}
	}
	for _, c := range rest {
		if (c < ' ' || c > '~') && c != '\t' {
			return append(to, Line(string(line))...)
		}
	}
	return append(to, line...)
}

// Invisible returns a document without the characters outside of ASCII that
// change how a terminal shows others, such as U+202E, which turns a line around. They
// are written as in JSON, so a JSON document keeps its meaning.
func Invisible(doc []byte) []byte {
	isInvisible := func(r rune) bool { return r >= 0x7f && (unicode.Is(unicode.Cf, r) || unicode.IsControl(r)) }
	if bytes.IndexFunc(doc, isInvisible) < 0 {
		return doc
	}
	var b bytes.Buffer
	for len(doc) > 0 {
		r, size := utf8.DecodeRune(doc)
		if isInvisible(r) {
			for _, unit := range utf16.Encode([]rune{r}) {
				fmt.Fprintf(&b, `\u%04x`, unit)
			}
		} else {
			b.Write(doc[:size])
		}
		doc = doc[size:]
	}
	return b.Bytes()
}

func escape(text, keep string) string {
	if IsPlain(text) {
		return text
	}
	var b strings.Builder
	for len(text) > 0 {
		r, size := utf8.DecodeRuneInString(text)
		switch {
		case r == utf8.RuneError && size == 1:
			writeByte(&b, text[0])
		case unicode.IsPrint(r) || strings.ContainsRune(keep, r):
			b.WriteString(text[:size])
		case r == '\n':
			b.WriteString(`\n`)
		case r == '\r':
			b.WriteString(`\r`)
		case r == '\t':
			b.WriteString(`\t`)
		case r < utf8.RuneSelf:
			writeByte(&b, byte(r))
		case r <= 0xffff:
			fmt.Fprintf(&b, `\u%04x`, r)
		default:
			fmt.Fprintf(&b, `\U%08x`, r)
		}
		text = text[size:]
	}
	return b.String()
}

// writeByte spells out a byte. Binary output has many such bytes, and fmt would take ten times as long.
func writeByte(b *strings.Builder, c byte) {
	const digits = "0123456789abcdef"
	b.Write([]byte{'\\', 'x', digits[c>>4], digits[c&15]})
}

// IsPlain reports whether a text is printable ASCII, which needs no escaping. It
// is true for nearly every text and costs a tenth of the loop in escape.
func IsPlain(text string) bool {
	for i := range len(text) {
		if text[i] < ' ' || text[i] > '~' {
			return false
		}
	}
	return true
}

package model

import (
	"strings"

	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
)

// DecodeText removes a byte order mark from raw, and converts raw to UTF-8 if the mark says UTF-16. Editors and shells
// of Windows write both. It replaces no invalid byte, and returns damaged UTF-16 unchanged, so that the caller can
// refuse the text. Use it for text that settle parses, and not for content that settle copies, edits or digests.
func DecodeText(raw string) string {
	text, _, err := transform.String(unicode.BOMOverride(transform.Nop), raw)
	isConverted := !strings.HasSuffix(raw, text)
	if err != nil || isConverted && strings.Contains(text, "\uFFFD") { // U+FFFD replaces a damaged character
		return raw
	}
	return text
}

// FirstLine returns the first line of text that is not blank, without the whitespace around it.
func FirstLine(text string) string {
	line, _, _ := strings.Cut(strings.TrimSpace(text), "\n")
	return strings.TrimSpace(line)
}

// LastLine returns the last line of text that is not blank, without the whitespace around it.
func LastLine(text string) string {
	text = strings.TrimSpace(text)
	return strings.TrimSpace(text[strings.LastIndex(text, "\n")+1:])
}

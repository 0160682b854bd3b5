package model

import (
	"strings"
	"testing"
)

func TestDecodeText(t *testing.T) {
	t.Parallel()
	long := strings.Repeat("é\xff", 500)
	for _, tt := range []struct{ name, raw, want string }{
		{"empty", "", ""},
		{"UTF-8", "é\r\n", "é\r\n"},
		{"UTF-8 with a mark", "\uFEFFé", "é"},
		{"only a mark", "\uFEFF", ""},
		{"only the first mark is removed", "\uFEFF\uFEFFa\uFEFF", "\uFEFFa\uFEFF"},
		{"invalid bytes stay", long, long},
		{"invalid bytes stay after a mark", "\uFEFF" + long, long},
		{"a replacement character in UTF-8", "\uFEFF\uFFFD", "\uFFFD"},
		{"UTF-16, little endian", "\xff\xfea\x00\xe9\x00\x3d\xd8\x00\xde", "aé😀"},
		{"UTF-16, big endian", "\xfe\xff\x00a\x00\xe9", "aé"},
		{"long UTF-16", "\xff\xfe" + strings.Repeat("\x3d\xd8\x00\xde", 500), strings.Repeat("😀", 500)},
		{"UTF-16 without a mark", "a\x00b\x00", "a\x00b\x00"},
		{"UTF-16 with an odd length", "\xff\xfea\x00b", "\xff\xfea\x00b"},
		{"UTF-16 with half of a surrogate pair", "\xff\xfe\x3d\xd8a\x00", "\xff\xfe\x3d\xd8a\x00"},
	} {
		if got := DecodeText(tt.raw); got != tt.want {
			t.Errorf("%s: got %q, want %q", tt.name, got, tt.want)
		}
	}
}

func TestFirstAndLastLine(t *testing.T) {
	t.Parallel()
	for _, tt := range []struct{ text, first, last string }{
		{"", "", ""},
		{" \n\t\n", "", ""},
		{"a b", "a b", "a b"},
		{"\n a \r\nb\r\n c \r\n\r\n", "a", "c"},
	} {
		if first, last := FirstLine(tt.text), LastLine(tt.text); first != tt.first || last != tt.last {
			t.Errorf("%q: got %q and %q, want %q and %q", tt.text, first, last, tt.first, tt.last)
		}
	}
}

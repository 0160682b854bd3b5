package secret_test

import (
	"testing"

	"github.com/settle-cm/settle/model/secret"
)

func TestPiecesOfAValueOnAScreen(t *testing.T) {
	const on, off = "\x1b[?1h", "\x1b[?1l"
	redactor, _ := secret.New([]string{"madeup0123456789abcdefghij", "winter2000"})
	for _, c := range []struct{ name, before, text, want string }{
		{"wrapped by less", "", "a madeup01 \b23456789abcdefghij b", "a *** b"},
		{"the start ends a row", on, "a madeup01 \b\r\n:", "a *** \b\r\n:"},
		{"the end starts a row", on, "\r\x1b[Kcdefghij b\r\n", "\r\x1b[K*** b\r\n"},
		{"after scrolling back", on, "\x1bMcdefghij b\r\n", "\x1bM*** b\r\n"},
		{"the middle fills a row", on, "\r  0123456789\r\n", "\r  ***\r\n"},
		{"both edges", on, "cdefghij and winte\r\n", "*** and ***\r\n"},
		{"on the alternate screen", "\x1b[?1049h", "a madeup01\r\n", "a ***\r\n"},
		{"in the chunk that takes and leaves the screen", "", on + "madeup01\r\n" + off, on + "***\r\n" + off},
		{"a short piece", on, "a madeup0\r\n", "a madeup0\r\n"},
		{"inside a row", on, "a madeup01 b\r\n", "a madeup01 b\r\n"},
		{"without a screen", "", "a madeup01\r\n", "a madeup01\r\n"},
		{"a long start without a screen", "a madeup01", "23456\r\nb", "***\r\nb"},
		{"a long start in a file", "", "a madeup0123456\n", "a madeup0123456\n"},
		{"after the screen", on + off, "a madeup01\r\n", "a madeup01\r\n"},
	} {
		filter := redactor.Stream()
		filter([]byte(c.before), false)
		if got := string(filter([]byte(c.text), true)); got != c.want {
			t.Errorf("%s: got %q, want %q", c.name, got, c.want)
		}
	}
}

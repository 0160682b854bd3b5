package proc

import (
	"strings"
	"testing"

	"github.com/settle-cm/settle/model/secret"
)

func TestOutputThatMustAppearAtOnceIsReleased(t *testing.T) {
	redactor, _ := secret.New([]string{"nonsense"})
	for _, c := range []struct {
		name   string
		key    byte
		chunks []string
		want   string
	}{
		{"the echo of a key", 'n', []string{"n"}, "n"},
		{"a coloured echo", 'n', []string{"\x1b[1mn\x1b[m"}, "\x1b[1mn\x1b[m"},
		{"a query for the cursor", 0, []string{"\x1b[6n"}, "\x1b[6n"},
		{"a query in two chunks", 0, []string{"\x1b[6", "n"}, "\x1b[6n"},
		{"a query after a letter", 0, []string{"n\x1b[c\x1b[m"}, "n\x1b[c\x1b[m"},
		{"a query for the background", 0, []string{"\x1b]11;?\x1b\\"}, "\x1b]11;?\x1b\\"},
		{"not half a secret", 0, []string{"non", "sense."}, "***."},
		{"not after another key", 'x', []string{"non", "sense."}, "***."},
		{"not after a colour", 0, []string{"non\x1b[m\x1b[K", "sense."}, "***."},
	} {
		r, filter, got := releaser{lastKey: c.key}, redactor.Stream(), ""
		for _, chunk := range c.chunks {
			got += string(filter(r.amend([]byte(chunk)), false))
		}
		if got = strings.ReplaceAll(got, "\x00", ""); got != c.want {
			t.Errorf("%s: got %q, want %q", c.name, got, c.want)
		}
	}
}

func TestStoredOutputHasPlainLinesAndNoTypedSecret(t *testing.T) {
	redactor, _ := secret.New([]string{"nonsense"})
	if got := cleanOutput("a\r\nn\x00o\x00nsense\r\n", redactor.Stream); got != "a\n***\n" {
		t.Errorf("got %q", got)
	}
}

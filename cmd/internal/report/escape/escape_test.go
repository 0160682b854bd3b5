package escape

import (
	"strings"
	"testing"

	"github.com/settle-cm/settle/model/secret"
)

func TestAppendLineEscapesEveryByteAtEveryPlace(t *testing.T) {
	for c := range 256 {
		for at := range 19 {
			line := []byte(" ~ a plain line ~ ~")
			line[at] = byte(c)
			if got, want := string(AppendLine(nil, line)), Line(string(line)); got != want {
				t.Errorf("%q: got %q, want %q", line, got, want)
			}
		}
	}
}

func TestStrippingColorsJoinsNoSecret(t *testing.T) {
	redactor, _ := secret.New([]string{"topsecret"})
	for n := range 300 {
		for _, codes := range []string{strings.Repeat("\x1b[m", n), "\x1b[" + strings.Repeat("0", n) + "m", "\x1b(B\x1b[" + strings.Repeat("1", n) + "m\x1b[K"} {
			if got := StripColorsOfRedacted(redactor.Redact("top" + codes + "secret")); strings.Contains(got, "topsecret") {
				t.Fatalf("%d bytes of codes: %q", len(codes), got)
			}
		}
	}
}

package secret_test

import (
	"strings"
	"testing"

	"github.com/settle-cm/settle/model/secret"
)

func TestEscapeSequencesInsideAValue(t *testing.T) {
	const red, reset = "\x1b[31m", "\x1b[0m"
	tooMany := "to" + strings.Repeat(red, 100) + "ken"
	for _, c := range []struct{ name, value, text, want string }{
		{"around the value", "token", red + "token" + reset, red + "***" + reset},
		{"inside the value", "token", "a to" + red + "ken" + reset + " b", "a ***" + reset + " b"},
		{"between all bytes", "token", "t" + red + "o" + reset + red + "k" + red + "e" + red + "n!", "***!"},
		{"as grep highlights", "token", "t\x1b[01;31m\x1b[Koke\x1b[m\x1b[Kn", "***"},
		{"as tput resets", "token", "tok\x1b(B\x1b[men", "***"},
		{"after a false start", "token", "t" + red + "to" + reset + "ken", "t" + red + "***"},
		{"twice", "token", "to" + red + "kento" + red + "ken", "******"},
		{"in another word", "token", "to" + red + "kyo", "to" + red + "kyo"},
		{"a value that has a colour code itself", "to" + red + "ken", "to" + red + "ken", "***"},
		{"an incomplete sequence at the end", "token", "tok\x1b[3", "tok\x1b[3"},
		{"lines that a pseudo-terminal has ended", "ab\ncd", "ab\r\ncd\r\n", "***\r\n"},
		{"such lines with their own carriage return", "ab\r\ncd", "ab\r\r\ncd", "***"},
		{"no sequence", "token", "tok\x1b\nen", "tok\x1b\nen"},
		{"more sequences than the filter holds back", "token", tooMany, tooMany},
	} {
		t.Run(c.name, func(t *testing.T) {
			redactor, _ := secret.New([]string{c.value})
			for size := 1; size <= len(c.text); size++ {
				filter, got := redactor.Stream(), ""
				for at := 0; at < len(c.text); at += size {
					got += string(filter([]byte(c.text[at:min(at+size, len(c.text))]), false))
				}
				if got += string(filter(nil, true)); got != c.want {
					t.Fatalf("in chunks of %d: got %q, want %q", size, got, c.want)
				}
			}
			if got := redactor.Redact(c.text); got != c.want {
				t.Errorf("as one text: got %q, want %q", got, c.want)
			}
		})
	}
}

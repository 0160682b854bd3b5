package shelltext_test

import (
	"testing"

	"github.com/settle-cm/settle/model/shelltext"
)

func TestQuote(t *testing.T) {
	for word, want := range map[string]string{
		"exec#build":        "exec#build",
		"file#/etc/a.conf":  "file#/etc/a.conf",
		"exec#touch a":      "'exec#touch a'",
		"exec#$(date)>a":    "'exec#$(date)>a'",
		"exec#echo 'a b' c": `'exec#echo '\''a b'\'' c'`,
		"#a":                "'#a'",
		"~a":                "'~a'",
		"":                  "''",
	} {
		if got := shelltext.Quote(word); got != want {
			t.Errorf("Quote(%q) = %s, want %s", word, got, want)
		}
	}
}

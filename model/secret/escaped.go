package secret

import (
	"fmt"
	"strings"
	"unicode"
	"unicode/utf8"
)

// escapedForms returns the forms in which bash and coreutils write a text with characters that
// they cannot print. The locale decides which these are: with LC_ALL=C, all outside ASCII.
func escapedForms(text string) []string {
	if !strings.ContainsFunc(text, func(r rune) bool { return r < ' ' || r > '~' || r == '\\' || r == '\'' }) {
		return nil // as the lines of a key, of which a manifest may have thousands
	}
	var forms []string
	for _, ascii := range []bool{false, true} {
		for _, style := range escapeStyles {
			forms = append(forms, style.quote(text, ascii))
		}
	}
	return forms
}

// escapeStyle is a way to write unprintable characters with backslashes.
type escapeStyle struct {
	backslash, apostrophe, escape string // how it writes \, ' and ESC
	apart                         bool   // unprintable characters stand in a $'…' of their own
}

var escapeStyles = []escapeStyle{
	{`\\`, `\'`, `\E`, false},   // bash: $'Pa\303\237wort'
	{`\\`, `\'`, `\033`, false}, // mkdir: 'Pa\303\237wort'
	{`\\`, `'`, `\033`, false},  // mkdir with UTF-8: ‘Pa\twort’
	{`\`, `'\''`, `\033`, true}, // cat: 'Pa'$'\303\237''wort'
}

// quote returns a text in this style. It leaves out the quotes before the first character and
// behind the last one, because they depend on the characters beside the text.
func (s escapeStyle) quote(text string, ascii bool) string {
	var b strings.Builder
	wasEscaped := false
	for at := 0; at < len(text); {
		r, size := utf8.DecodeRuneInString(text[at:])
		isInvalid := r == utf8.RuneError && size == 1
		isEscaped := isInvalid || ascii && size > 1 || unicode.In(r, unicode.Cc, unicode.Zl, unicode.Zp)
		switch {
		case !s.apart || at == 0 || isEscaped == wasEscaped:
		case isEscaped:
			b.WriteString(`'$'`)
		case r != '\'': // its own form ends the quotes
			b.WriteString(`''`)
		}
		switch {
		case isEscaped:
			s.writeEscaped(&b, text[at:at+size])
		case r == '\\':
			b.WriteString(s.backslash)
		case r == '\'':
			b.WriteString(s.apostrophe)
		default:
			b.WriteRune(r)
		}
		at, wasEscaped = at+size, isEscaped
	}
	return b.String()
}

// writeEscaped writes the bytes of an unprintable character.
func (s escapeStyle) writeEscaped(b *strings.Builder, character string) {
	for _, c := range []byte(character) {
		switch at := strings.IndexByte("\a\b\f\n\r\t\v", c); {
		case at >= 0:
			b.Write([]byte{'\\', "abfnrtv"[at]})
		case c == '\x1b':
			b.WriteString(s.escape)
		default:
			fmt.Fprintf(b, `\%03o`, c)
		}
	}
}

package secret

import (
	"encoding/json"
	"html"
	"iter"
	"slices"
	"strconv"
	"strings"
	"unicode/utf16"
	"unicode/utf8"
)

// quotedForms returns a text as it is and in every form that quoting gives it: the
// ways in which a shell quotes or prints it, and each of them again as a Go string or as
// JSON. Only the text between the quotes counts. Its forms in a URL and in HTML are among
// them.
func quotedForms(text string) iter.Seq[string] {
	return func(yield func(string) bool) {
		seen := map[string]bool{}
		yieldNew := func(forms ...string) bool {
			for _, form := range forms {
				if !seen[form] && !yield(form) {
					return false
				}
				seen[form] = true
			}
			return true
		}
		for _, quoted := range shellForms(text) {
			for _, f := range jsonForms {
				if !yieldNew(f.quote(quoted)) {
					return
				}
			}
			if !yieldNew(quoted, unquoted(strconv.Quote(quoted)), unquoted(strconv.QuoteToASCII(quoted))) {
				return
			}
		}
		yieldNew(append(urlForms(text), html.EscapeString(text), inHTML.Replace(text))...)
	}
}

// jsonForms are the styles of JSON, the longest first.
var jsonForms = []jsonForm{{all: true}, {all: true, upper: true}, {}, {slash: true}, {html: true}, {ascii: true}, {ascii: true, slash: true}, {ascii: true, html: true}, {ascii: true, upper: true}, {html: true, upper: true}}

// shellForms returns the different ways in which a shell quotes or prints a text.
func shellForms(text string) []string {
	inShell := []string{
		text,
		strings.ReplaceAll(text, "'", `'\''`), // single quotes
		inDouble.Replace(text),                // double quotes
		quoteBytes(text),                      // no quotes, a backslash before each special byte
		echoed.Replace(text),                  // as some shells print it with echo
		jsonForm{}.quote(text),                // JSON, as in a log message that is JSON too
		jsonForm{ascii: true}.quote(text),
		marshal(text),          // as in the inventory, which is a JSON string in the input of a helper
		marshal(marshal(text)), // that input, for a helper whose log is JSON too
	}
	inShell = append(inShell, escapedForms(text)...)
	slices.Sort(inShell)
	return slices.Compact(inShell) // most secrets look the same in all
}

// marshal quotes a text as settle itself writes JSON.
func marshal(text string) string {
	data, _ := json.Marshal(text) // every string has a JSON form
	return unquoted(string(data))
}

// inHTML escapes as most languages but Go do.
var inHTML = strings.NewReplacer("&", "&amp;", "<", "&lt;", ">", "&gt;", `"`, "&quot;", "'", "&#x27;")

const lowerDigits, upperDigits = "0123456789abcdef", "0123456789ABCDEF"

// urlForms returns the forms of a text in the path and in the query of a URL. Programs differ
// in the characters that they keep, and in the case of the digits.
func urlForms(text string) []string {
	var forms []string
	for _, kept := range []string{"", "/", "$&+:=@", "$&+,/:;=@", "!'()*", "!'()*;,/?:@&=+$#"} {
		for _, digits := range []string{upperDigits, lowerDigits} {
			form := quoteURL(text, kept, digits)
			forms = append(forms, form, strings.ReplaceAll(form, "%20", "+"))
		}
	}
	return forms
}

func quoteURL(text, kept, digits string) string {
	var b strings.Builder
	for _, c := range []byte(text) {
		if 'a' <= c|0x20 && c|0x20 <= 'z' || '0' <= c && c <= '9' || strings.IndexByte("-_.~"+kept, c) >= 0 {
			b.WriteByte(c)
		} else {
			b.Write([]byte{'%', digits[c>>4], digits[c&15]})
		}
	}
	return b.String()
}

// decodeURL replaces each %XX by its byte. net/url is not for packages below model.
func decodeURL(text string) string {
	var b strings.Builder
	for i := 0; i < len(text); i++ {
		c := text[i]
		if c == '%' && i+2 < len(text) {
			if n, err := strconv.ParseUint(text[i+1:i+3], 16, 8); err == nil {
				c, i = byte(n), i+2
			}
		}
		b.WriteByte(c)
	}
	return b.String()
}

func unquoted(text string) string { return text[1 : len(text)-1] }

// echoed interprets a text as the echo of dash does.
var echoed = strings.NewReplacer(`\\`, `\`, `\a`, "\a", `\b`, "\b", `\f`, "\f", `\n`, "\n", `\r`, "\r", `\t`, "\t", `\v`, "\v")

var inDouble = strings.NewReplacer(`\`, `\\`, `$`, `\$`, `"`, `\"`, "`", "\\`")

// quoteBytes puts a backslash before every byte that a shell may interpret.
func quoteBytes(text string) string {
	var b strings.Builder
	for i := range len(text) {
		c := text[i]
		word := c >= utf8.RuneSelf || 'a' <= c|0x20 && c|0x20 <= 'z' || '0' <= c && c <= '9'
		if !word && !strings.ContainsRune("_@%+=:,./-\n", rune(c)) {
			b.WriteByte('\\')
		}
		b.WriteByte(c)
	}
	return b.String()
}

// jsonForm is a style in which programs write a JSON string.
type jsonForm struct {
	slash bool // \/
	html  bool // \u003c for <, > and &, and the line ends of JavaScript
	ascii bool // \u for everything outside ASCII
	all   bool // \u for everything
	upper bool // \u00E9
}

func (f jsonForm) quote(text string) string {
	const named = "\"\\\b\f\n\r\t"
	digits := lowerDigits
	if f.upper {
		digits = upperDigits
	}
	var b strings.Builder
	for _, r := range text {
		at := -1
		if r < utf8.RuneSelf {
			at = strings.IndexByte(named, byte(r))
		}
		switch {
		case f.all, f.ascii && r >= 0x7f, f.html && strings.ContainsRune("<>&\u2028\u2029", r), r < ' ' && at < 0:
			for _, unit := range utf16.AppendRune(make([]uint16, 0, 2), r) {
				b.Write([]byte{'\\', 'u', digits[unit>>12], digits[unit>>8&15], digits[unit>>4&15], digits[unit&15]})
			}
		case at >= 0:
			b.WriteByte('\\')
			b.WriteByte(`"\bfnrt`[at])
		case f.slash && r == '/':
			b.WriteString(`\/`)
		default:
			b.WriteRune(r)
		}
	}
	return b.String()
}

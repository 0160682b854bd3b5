package value

import "strings"

// AsPattern returns text with each expression replaced by *.
func AsPattern(text string) string {
	var pattern strings.Builder
	parts, _ := Parse(text)
	for _, p := range parts {
		if p.Expr != nil {
			p.Text = "*"
		}
		pattern.WriteString(p.Text)
	}
	return pattern.String()
}

// MayBecome reports whether written, a string with expressions, could evaluate to text.
func MayBecome(written, text string) bool { return NewMatcher(written)(text) }

// NewMatcher parses written once, and returns a function that is equivalent to MayBecome(written, text).
func NewMatcher(written string) func(text string) bool {
	pieces := strings.Split(AsPattern(written), "*")
	return func(text string) bool {
		if len(pieces) == 1 {
			return written == text
		}
		text, ok := strings.CutPrefix(text, pieces[0])
		for _, piece := range pieces[1 : len(pieces)-1] {
			if ok {
				_, text, ok = strings.Cut(text, piece)
			}
		}
		return ok && strings.HasSuffix(text, pieces[len(pieces)-1])
	}
}

package secret

import "strings"

// RedactPaths is Redact for messages that may name the directory or the temporary name of a
// path, or a URL without its query. It also replaces the beginning of a value where a path or
// a URL ends and the value goes on with /, ? or #. These beginnings are no forms of their own:
// they would multiply the forms of a key, and hide "https:" or "/etc" everywhere.
func (m *Redactor) RedactPaths(text string) string {
	if m == nil {
		return text
	}
	f := filter{redactor: m, replacement: replacement}
	whole := []byte(text)
	inPath := false // a slash came before in this line; paths may have spaces
	dot := -1       // the last one that was passed over
	for i := range len(text) {
		inPath = text[i] == '/' || inPath && text[i] != '\n'
		next := m.next(f.at, text[i])
		if next == 0 && strings.HasSuffix(text[:i+1], "/.") { // DIR/NAME is written as DIR/.NAME.settle-new
			dot = i
			continue
		}
		f.at = next
		length := int(m.nodes[f.at].found)
		if inPath && endsPath(text[i+1:]) {
			length = max(length, m.measureCut(f.at))
		}
		if dot >= 0 && length > i-dot {
			length++
		}
		if length > 0 {
			f.add(narrow(whole, i+1-length, i+1))
		}
	}
	return string(f.release(whole, len(text)))
}

// endsPath reports whether a path in a message may end before the rest of it.
func endsPath(rest string) bool {
	return rest == "" || strings.IndexByte(" \n:;,\"')", rest[0]) >= 0
}

// separators are where paths and URLs are cut, also as they stand in the URL forms of a value.
var separators = []string{"/", "?", "#", "%3F", "%23"}

// measureCut returns the length of the longest beginning of a value that a state ends with and
// that a separator follows in the value, 0 without one.
func (m *Redactor) measureCut(at int32) int {
	for ; m.nodes[at].depth >= MinLength; at = m.nodes[at].fail {
		for _, separator := range separators {
			if m.goesOn(at, separator) {
				return int(m.nodes[at].depth)
			}
		}
	}
	return 0
}

// goesOn reports whether some value goes on with a text after a state.
func (m *Redactor) goesOn(at int32, text string) bool {
	for i := 0; i < len(text) && at != 0; i++ {
		at = m.step(at, text[i])
	}
	return at != 0
}

// Package secret hides secret values in text: every occurrence becomes ***, in
// a whole text or in a stream that comes in pieces. It is pure.
//
// All values are looked for at once (Aho and Corasick, 1975), so the cost is
// linear in the text however many there are. Occurrences that overlap are
// hidden as one, so that the longest always wins and no part of one shows
// beside another.
package secret

import (
	"encoding/json"
	"path"
	"slices"
	"strings"
)

// MinLength is how long a value, or a line of a multi-line value, must be to be
// redacted. Redacting shorter ones would replace ordinary words, and so give the
// value away.
const MinLength = 4

const replacement = "***"

// Redactor replaces a set of values. The nil Redactor changes nothing.
type Redactor struct {
	texts []string // the values and their lines, unquoted
	nodes []node
	// tables has the children of the first states by byte, 0 for none. These are the start and the states of one byte,
	// which most of a text passes through. With many values, their lists of children are too long to search.
	tables [][256]int32
}

// node is a state: the longest beginning of a value that the input ends with.
type node struct {
	char    byte
	depth   int32 // how long that beginning is
	child   int32 // the first of the longer ones, 0 for none
	sibling int32 // the next with the same parent
	fail    int32 // the next shorter beginning that the input ends with as well
	found   int32 // the length of the longest value that the input ends with
}

// New returns the redactor of some values, nil without any, and the values and
// lines of values that are too short to be redacted. Each line of a multi-line
// value is redacted by itself too. Space around a value or a line does not count,
// because a shell may drop it.
func New(values []string) (m *Redactor, short []string) {
	texts, short := listTexts(values)
	if len(texts) == 0 {
		return nil, short
	}
	m = build(listForms(values, texts))
	m.texts = texts
	return m, short
}

// ListForms returns all texts that the redactor of some values replaces.
func ListForms(values []string) []string {
	texts, _ := listTexts(values)
	return listForms(values, texts)
}

func listForms(values, texts []string) (forms []string) {
	for _, text := range texts {
		forms = slices.AppendSeq(forms, quotedForms(text))
	}
	for _, v := range values {
		if whole := strings.TrimSpace(v); len(whole) > maxWhole {
			forms = append(forms, whole)
		}
	}
	return forms
}

// Admit passes to spend how many bytes the redactor of some values looks for, part by part, until
// spend returns false. New takes time and memory in proportion to their sum.
func Admit(values []string, spend func(bytes int) bool) {
	const reading, overhead = 4, 100 // for each byte of a value before it has forms; for each form
	for _, v := range values {
		if !spend(reading * len(v)) {
			return
		}
	}
	texts, _ := listTexts(values)
	for _, text := range texts {
		for form := range quotedForms(text) {
			if !spend(overhead + len(form)) {
				return
			}
		}
	}
}

// maxWhole is the length in bytes above which the quoted forms of a multi-line value are only
// redacted line by line. Line ends multiply the forms, and a manifest may have many keys.
const maxWhole = 1 << 10

// listTexts returns the different texts to redact for some values, and those that are too short.
func listTexts(values []string) (texts, short []string) {
	for _, v := range values {
		whole := strings.TrimSpace(v)
		hasLines := strings.ContainsAny(whole, "\r\n")
		switch {
		case whole == "":
			continue
		case len(whole) < MinLength:
			short = append(short, v)
			continue
		}
		before := len(short)
		for line := range strings.FieldsFuncSeq(whole, func(r rune) bool { return r == '\n' || r == '\r' }) {
			switch line = strings.TrimSpace(line); {
			case len(line) >= MinLength:
				texts = append(texts, line)
			case line != "":
				short = append(short, line)
			}
		}
		hasShortLine := len(short) > before
		if hasShortLine && json.Valid([]byte(whole)) { // lines such as { and }, are only its syntax
			short = short[:before]
		}
		if hasLines && len(whole) > maxWhole && !hasShortLine {
			continue
		}
		texts = append(texts, whole)
		// As part of a path it loses doubled slashes, a last slash and dots.
		if clean := path.Clean("/" + whole)[1:]; len(clean) >= MinLength && clean != strings.TrimPrefix(whole, "/") {
			texts = append(texts, clean)
		}
		// As part of a file URL it becomes a path, without its escapes.
		if decoded := decodeURL(whole); len(decoded) >= MinLength {
			texts = append(texts, decoded)
		}
	}
	slices.Sort(texts)
	return slices.Compact(texts), short
}

// build returns the redactor of some texts. It adds their first bytes, then their second bytes,
// and so on: the fail state of a new state is shorter, and so it is complete already.
func build(texts []string) *Redactor {
	type cursor struct {
		rest string
		at   int32
	}
	cursors, size := make([]cursor, len(texts)), 1
	for i, text := range texts {
		cursors[i].rest, size = text, size+len(text)
	}
	m := &Redactor{nodes: make([]node, 1, size), tables: make([][256]int32, 1)}
	for len(cursors) > 0 {
		longer := cursors[:0]
		for _, c := range cursors {
			if at := m.add(c.at, c.rest[0]); len(c.rest) > 1 {
				longer = append(longer, cursor{c.rest[1:], at})
			} else {
				m.nodes[at].found = m.nodes[at].depth
			}
		}
		cursors = longer
	}
	return m
}

// add returns the state one byte below another one, and makes it if it is new.
func (m *Redactor) add(at int32, c byte) int32 {
	if next := m.step(at, c); next != 0 {
		return next
	}
	next, parent := int32(len(m.nodes)), m.nodes[at]
	n := node{char: c, depth: parent.depth + 1, sibling: parent.child}
	if int(at) < len(m.tables) {
		m.tables[at][c] = next
	}
	if at == 0 {
		m.tables = append(m.tables, [256]int32{}) // build adds these states first, so the index is next
	} else {
		n.fail = m.next(parent.fail, c)
	}
	n.found = m.nodes[n.fail].found
	m.nodes[at].child = next
	m.nodes = append(m.nodes, n)
	return next
}

// step returns the state one byte further down the tree, 0 without one.
func (m *Redactor) step(at int32, c byte) int32 {
	if int(at) < len(m.tables) {
		return m.tables[at][c]
	}
	n := m.nodes[at].child
	for n != 0 && m.nodes[n].char != c {
		n = m.nodes[n].sibling
	}
	return n
}

// next returns the state after one more byte.
func (m *Redactor) next(at int32, c byte) int32 {
	for {
		if n := m.step(at, c); n != 0 || at == 0 {
			return n
		}
		at = m.nodes[at].fail
	}
}

// Redact returns text with *** in place of every value.
func (m *Redactor) Redact(text string) string { return m.Replace(text, replacement) }

// RedactCut returns text with *** in place of the beginning of a value before an ellipsis.
// Messages shorten long texts, and Redact recognises only whole values.
func (m *Redactor) RedactCut(text string) string {
	const ellipsis = "…"
	if m == nil || !strings.Contains(text, ellipsis) {
		return text
	}
	var out []byte
	at, kept := int32(0), 0 // the last kept bytes of out are as the text has them
	for i := range len(text) {
		if depth := int(m.nodes[at].depth); depth >= MinLength && strings.HasPrefix(text[i:], ellipsis) {
			out, kept = append(out[:len(out)-min(depth, kept)], replacement...), 0
		}
		out, kept, at = append(out, text[i]), kept+1, m.next(at, text[i])
	}
	return string(out)
}

// Replace returns text with another text in place of every value.
func (m *Redactor) Replace(text, by string) string {
	if m == nil {
		return text
	}
	f := filter{redactor: m, replacement: by}
	return string(f.write([]byte(text), true))
}

// Stream returns a filter for one stream, as model.Redactor wants it. It holds
// back only bytes that may be the beginning of a value, until a later byte or the
// end of the stream decides.
func (m *Redactor) Stream() func(chunk []byte, end bool) []byte {
	if m == nil {
		return func(chunk []byte, _ bool) []byte { return chunk }
	}
	f := filter{redactor: m, replacement: replacement}
	return f.write
}

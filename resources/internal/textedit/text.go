// Package textedit changes one line or one marked block of a text, and keeps every other
// byte. It does no IO. An edit that is applied to its own result changes nothing.
package textedit

import (
	"errors"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
)

const byteOrderMark = "\ufeff"

// Kind is the kind of change that an edit made.
type Kind int

// The kinds of changes.
const (
	Unchanged Kind = iota
	Added
	Replaced
	Removed
	Skipped // the line is missing, and is not to be added
)

// Result is a text after an edit.
type Result struct {
	Text  string
	Kind  Kind
	Lines []int // numbers of the lines that were replaced or removed, or of the first new line
	// NewSection is set when the header of the section was added too.
	NewSection bool
}

// Changed reports whether the edit changed the text.
func (r Result) Changed() bool { return r.Kind != Unchanged && r.Kind != Skipped }

// Place says where a new line or block goes. The zero value is the end of the text.
type Place struct {
	Section string         // of an INI file; "" is the whole text
	Before  *regexp.Regexp // before the first line that matches
	After   *regexp.Regexp // after the last line that matches
}

// row is one line of a text.
type row struct {
	text    string
	end     string // "\n", "\r\n", or "" in a last line
	section string // set only for an edit that names a section
	header  bool   // it starts its section
	inBlock bool   // it is a marker, or between a pair of them
}

// document is a text as rows.
type document struct {
	mark string // byte order mark
	rows []row

	newSection bool // an edit has added a header
}

// documents keeps rows for the next edit: each line of a manifest parses its whole file.
var documents = sync.Pool{New: func() any { return new(document) }}

// edit applies a change to a text, and refuses one that a second run would repeat.
func edit(text string, place Place, change func(*document) (Kind, []int, error)) (Result, error) {
	d := documents.Get().(*document)
	defer documents.Put(d)
	err := d.parse(text, place)
	if err != nil {
		return Result{}, err
	}
	r := Result{Text: text}
	if r.Kind, r.Lines, err = change(d); err != nil || !r.Changed() {
		return r, err
	}
	r.Text, r.NewSection = d.String(), d.newSection
	if err = d.parse(r.Text, place); err != nil {
		return Result{}, err
	}
	if again, _, err := change(d); err != nil || (Result{Kind: again}).Changed() {
		return Result{}, errors.New("the next run would not find the edit where it belongs: choose another place for it")
	}
	return r, nil
}

// parse replaces the document by a text.
func (d *document) parse(text string, place Place) error {
	switch {
	case strings.HasPrefix(text, "\xff\xfe"), strings.HasPrefix(text, "\xfe\xff"):
		return errors.New("it is encoded as UTF-16: convert it to UTF-8, or declare its whole content with file")
	case strings.Contains(text, "\x00"):
		return errors.New("it is not a text file: it contains a zero byte")
	case strings.Contains(text, "\r") && !strings.Contains(text, "\n"): // a match would replace all of it
		return errors.New("its lines end with a carriage return alone: convert them to LF or CRLF")
	}
	*d = document{rows: slices.Grow(d.rows[:0], strings.Count(text, "\n")+1)}
	if rest, ok := strings.CutPrefix(text, byteOrderMark); ok {
		d.mark, text = byteOrderMark, rest
	}
	for line := range strings.Lines(text) {
		content, ended := strings.CutSuffix(line, "\n")
		if ended {
			content = strings.TrimSuffix(content, "\r")
		}
		d.rows = append(d.rows, row{text: content, end: line[len(content):]})
	}
	if place.Section != "" {
		d.markSections()
	}
	if strings.Contains(text, beginWord) {
		d.markBlocks()
	}
	return nil
}

func (d *document) String() string {
	var b strings.Builder
	b.WriteString(d.mark)
	for _, r := range d.rows {
		b.WriteString(r.text)
		b.WriteString(r.end)
	}
	return b.String()
}

// SectionOf returns the name of the INI section that a line starts.
func SectionOf(line string) (name string, ok bool) {
	line, ok = strings.CutPrefix(strings.TrimSpace(line), "[")
	for i := 0; ok && i < len(line); i++ {
		if line[i] == ']' && isBlankOrComment(line[i+1:]) {
			return strings.TrimSpace(line[:i]), true
		}
	}
	return "", false
}

func isBlankOrComment(line string) bool {
	line = strings.TrimSpace(line)
	return line == "" || line[0] == '#' || line[0] == ';'
}

func (d *document) markSections() {
	section := ""
	for i := range d.rows {
		r := &d.rows[i]
		if name, ok := SectionOf(r.text); ok {
			section, r.header = name, true
		}
		r.section = section
	}
}

// lineEnd returns the ending for new lines at an index: that of the nearest line above.
func (d *document) lineEnd(at int) string {
	for i := min(max(at-1, 0), len(d.rows)-1); i >= 0; i-- {
		if d.rows[i].end != "" {
			return d.rows[i].end
		}
	}
	return "\n"
}

// insert adds lines before the row at an index.
func (d *document) insert(at int, lines []string) {
	end := d.lineEnd(at)
	if at > 0 && d.rows[at-1].end == "" {
		d.rows[at-1].end = end
	}
	rows := make([]row, len(lines))
	for i, line := range lines {
		rows[i] = row{text: line, end: end}
	}
	d.rows = slices.Insert(d.rows, at, rows...)
}

// add puts lines at their place, and returns the number of the first. It adds a missing section.
func (d *document) add(place Place, lines []string) int {
	at, ok := d.findPlace(place)
	if !ok {
		header := []string{"[" + place.Section + "]"}
		if n := len(d.rows); n > 0 && strings.TrimSpace(d.rows[n-1].text) != "" {
			header = []string{"", header[0]}
		}
		d.insert(len(d.rows), header)
		at, d.newSection = len(d.rows), true
	}
	d.insert(at, lines)
	return at + 1
}

// findPlace returns the index for new lines, which is never inside of a block. It returns
// false when the section is missing.
func (d *document) findPlace(place Place) (at int, ok bool) {
	after, last := -1, -1
	for i, r := range d.rows {
		switch {
		case r.section != place.Section:
			continue
		case place.Before != nil && !r.header && place.Before.MatchString(r.text):
			return d.leaveBlock(i, -1), true
		case place.After != nil && place.After.MatchString(r.text):
			after = i
		}
		// Comments at the end of a section usually describe the next one.
		if place.Section == "" || r.inBlock || !isBlankOrComment(r.text) {
			last = i
		}
	}
	if after >= 0 {
		last = after
	}
	return d.leaveBlock(last+1, 1), last >= 0 || place.Section == ""
}

// leaveBlock moves an index up or down until it is not between the markers of a block.
func (d *document) leaveBlock(at, step int) int {
	for at > 0 && at < len(d.rows) && d.rows[at].inBlock {
		if m, ok := markerOf(d.rows[at].text); ok && m.begins {
			break
		}
		at += step
	}
	return at
}

// numbers returns indexes as line numbers.
func numbers(indexes []int) []int {
	list := make([]int, len(indexes))
	for i, index := range indexes {
		list[i] = index + 1
	}
	return list
}

// ListLines returns "line 3" or "lines 3, 7 and 9". It counts the lines after the tenth.
func ListLines(lines []int) string {
	const most = 10
	var words []string
	for _, n := range lines[:min(len(lines), most)] {
		words = append(words, strconv.Itoa(n))
	}
	if len(lines) > most {
		words = append(words, strconv.Itoa(len(lines)-most)+" more")
	}
	last := len(words) - 1
	if last < 1 {
		return "line " + strings.Join(words, "")
	}
	return "lines " + strings.Join(words[:last], ", ") + " and " + words[last]
}

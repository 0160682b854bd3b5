package textedit

import (
	"fmt"
	"slices"
	"strings"
)

// The words between the comment and the name in a marker line.
const (
	beginWord = " BEGIN settle: "
	endWord   = " END settle: "

	markerWord = " settle: " // substring of both
)

// Mark is the placeholder for BEGIN and END in Block.Marker.
const Mark = "{mark}"

// Block declares a group of lines between two marker lines, like Ansible's blockinfile.
type Block struct {
	Place
	Name    string
	Alias   string // a previous name, whose markers also match; may be ""
	Comment string // comment prefix of the marker lines
	Marker  string // custom marker line containing Mark; if set, overrides Name, Alias and Comment
	Content string
	Absent  bool
}

// marker is a line that begins or ends a block.
type marker struct {
	name   string
	begins bool
}

// closerOf returns the terminator for an HTML or C comment opener, and "" for a line comment.
func closerOf(comment string) string {
	switch strings.TrimSpace(comment) {
	case "<!--":
		return " -->"
	case "/*":
		return " */"
	}
	return ""
}

// markerOf parses a marker line. It accepts any comment prefix, so that a block's prefix can change.
func markerOf(line string) (marker, bool) {
	comment, name, begins := strings.Cut(line, beginWord)
	ends := false
	if !begins {
		comment, name, ends = strings.Cut(line, endWord)
	}
	if !begins && !ends {
		return marker{}, false
	}
	name = strings.TrimSuffix(strings.TrimSpace(name), closerOf(comment))
	return marker{name: name, begins: begins}, true
}

// HasMarker reports whether text contains a line that would be parsed as a block marker.
func HasMarker(text string) bool {
	return strings.Contains(text, beginWord) || strings.Contains(text, endWord)
}

// Apply returns the text with the block as declared.
func (b *Block) Apply(text string) (Result, error) { return edit(text, b.Section != "", b.change) }

func (b *Block) change(d *document) (Kind, []int, error) {
	found, err := b.find(d)
	switch {
	case err != nil:
		return Unchanged, nil, err
	case found.from == found.to && b.Absent:
		return Unchanged, nil, nil
	case found.from == found.to:
		return d.add(b.Place, b.lines())
	}
	section, _ := d.sectionAt(found.from)
	number := []int{d.number(found.from)}
	switch {
	case b.Absent:
		d.splice(found, "")
		return Removed, number, nil
	case section != b.Section:
		return Replaced, number, b.move(d, found)
	case slices.Equal(d.linesOf(found), b.lines()):
		return Unchanged, nil, nil
	}
	d.splice(found, strings.Join(b.lines(), d.rowAt(found.from).end)+d.rowAt(found.to-1).end)
	return Replaced, number, nil
}

// move removes the block and adds it to its declared section.
func (b *Block) move(d *document, found span) error {
	d.splice(found, "")
	rest, err := parse(d.mark+d.text, true)
	if err == nil {
		*d = *rest
		_, _, err = d.add(b.Place, b.lines())
	}
	return err
}

// linesOf returns the lines of a span without their endings.
func (d *document) linesOf(in span) (lines []string) {
	for r := range d.rowsWith("", in) {
		lines = append(lines, r.text)
	}
	return lines
}

// find returns the span of the block including its markers, or an empty span if the block is missing.
func (b *Block) find(d *document) (span, error) {
	var begins, ends, all []row
	word := markerWord
	if b.Marker != "" {
		word, _, _ = strings.Cut(b.Marker, Mark)
	}
	for r := range d.rowsWith(word, d.all()) {
		switch isBegin, ok := b.readMarker(r.text); {
		case !ok:
			continue
		case isBegin:
			begins = append(begins, r)
		default:
			ends = append(ends, r)
		}
		all = append(all, r)
	}
	switch {
	case len(all) == 0:
		return span{}, nil
	case len(begins) > 1 || len(ends) > 1:
		return span{}, fmt.Errorf("%s are markers of this block: keep one BEGIN and one END", ListLines(d.numbers(all)))
	case len(ends) == 0:
		return span{}, fmt.Errorf("the BEGIN marker in line %d has no END marker: add it, or remove the block by hand", d.number(begins[0].from))
	case len(begins) == 0 || ends[0].from < begins[0].from:
		return span{}, fmt.Errorf("the END marker in line %d has no BEGIN marker before it: add it, or remove the block by hand", d.number(ends[0].from))
	}
	return span{begins[0].from, ends[0].to}, nil
}

// readMarker reports whether line is this block's BEGIN marker (begins), or either of its markers (ok).
func (b *Block) readMarker(line string) (begins, ok bool) {
	if b.Marker != "" {
		begin, end := b.markers()
		return line == begin, line == begin || line == end
	}
	m, ok := markerOf(line)
	return m.begins, ok && (m.name == b.Name || b.Alias != "" && m.name == b.Alias)
}

func (b *Block) markers() (begin, end string) {
	if b.Marker != "" {
		return strings.ReplaceAll(b.Marker, Mark, "BEGIN"), strings.ReplaceAll(b.Marker, Mark, "END")
	}
	closer := closerOf(b.Comment)
	return b.Comment + beginWord + b.Name + closer, b.Comment + endWord + b.Name + closer
}

// Text returns the block with its markers, as Undo.IsOurs receives it.
func (b *Block) Text() string { return strings.Join(b.lines(), "\n") }

func (b *Block) lines() []string {
	begin, end := b.markers()
	lines := []string{begin}
	for line := range strings.Lines(b.Content) {
		lines = append(lines, strings.TrimRight(line, "\r\n"))
	}
	return append(lines, end)
}

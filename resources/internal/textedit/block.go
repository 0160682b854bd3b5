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

	markerWord = " settle: " // is in both
)

// Mark stands for BEGIN and END in Block.Marker.
const Mark = "{mark}"

// Block is the declaration of lines between two marker lines.
type Block struct {
	Place
	Name    string
	Alias   string // a former name, whose markers are taken over; may be ""
	Comment string // starts the marker lines
	Marker  string // both marker lines, with Mark for BEGIN and END; it replaces Name, Alias and Comment unless it is ""
	Content string
	Absent  bool
}

// marker is a line that begins or ends a block.
type marker struct {
	name   string
	begins bool
}

// closerOf returns what ends a comment that does not end with its line.
func closerOf(comment string) string {
	switch strings.TrimSpace(comment) {
	case "<!--":
		return " -->"
	case "/*":
		return " */"
	}
	return ""
}

// markerOf reads a marker line. Any comment counts, so that the comment of a block can change.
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

// HasMarker reports whether a line of a text would be read as the marker of a block.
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

// move takes the block out of the text, and adds it to its section.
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

// find returns the block with its markers. The span is empty without a block.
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

// readMarker reports whether a line is a marker of this block, and whether it is the first one.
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

// lines returns the markers with the content between them.
func (b *Block) lines() []string {
	begin, end := b.markers()
	lines := []string{begin}
	for line := range strings.Lines(b.Content) {
		lines = append(lines, strings.TrimRight(line, "\r\n"))
	}
	return append(lines, end)
}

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
)

// Block is the declaration of lines between two marker lines.
type Block struct {
	Place
	Name    string
	Alias   string // a former name, whose markers are taken over; may be ""
	Comment string // starts the marker lines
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

func (d *document) markBlocks() {
	open := map[string]int{}
	for i := range d.rows {
		m, ok := markerOf(d.rows[i].text)
		if !ok {
			continue
		}
		if m.begins {
			open[m.name] = i
		} else if from, ok := open[m.name]; ok {
			delete(open, m.name)
			for k := from; k <= i; k++ {
				d.rows[k].inBlock = true
			}
		}
	}
}

// Apply returns the text with the block as declared.
func (b *Block) Apply(text string) (Result, error) { return edit(text, b.Place, b.change) }

func (b *Block) change(d *document) (Kind, []int, error) {
	from, to, err := b.find(d)
	switch {
	case err != nil:
		return Unchanged, nil, err
	case from == to && b.Absent:
		return Unchanged, nil, nil
	case from == to:
		return Added, []int{d.add(b.Place, b.lines())}, nil
	}
	lines, inPlace := b.lines(), d.rows[from].section == b.Section
	if !b.Absent && inPlace && slices.EqualFunc(d.rows[from:to], lines, func(r row, line string) bool { return r.text == line }) {
		return Unchanged, nil, nil
	}
	first, last := d.rows[from], d.rows[to-1]
	d.rows = slices.Delete(d.rows, from, to)
	switch {
	case b.Absent:
		return Removed, []int{from + 1}, nil
	case !inPlace:
		d.add(b.Place, lines)
		return Replaced, []int{from + 1}, nil
	}
	rows := make([]row, len(lines))
	for i, line := range lines {
		rows[i] = row{text: line, end: first.end}
	}
	rows[len(rows)-1].end = last.end
	d.rows = slices.Insert(d.rows, from, rows...)
	return Replaced, []int{from + 1}, nil
}

// find returns the range of the block with its markers. The range is empty without a block.
func (b *Block) find(d *document) (from, to int, err error) {
	var begins, ends []int
	for i, r := range d.rows {
		switch m, ok := markerOf(r.text); {
		case !ok || m.name != b.Name && (b.Alias == "" || m.name != b.Alias):
		case m.begins:
			begins = append(begins, i)
		default:
			ends = append(ends, i)
		}
	}
	switch {
	case len(begins)+len(ends) == 0:
		return 0, 0, nil
	case len(begins) > 1 || len(ends) > 1:
		all := slices.Sorted(slices.Values(append(begins, ends...)))
		return 0, 0, fmt.Errorf("%s are markers of this block: keep one BEGIN and one END", ListLines(numbers(all)))
	case len(ends) == 0:
		return 0, 0, fmt.Errorf("the BEGIN marker in line %d has no END marker: add it, or remove the block by hand", begins[0]+1)
	case len(begins) == 0 || ends[0] < begins[0]:
		return 0, 0, fmt.Errorf("the END marker in line %d has no BEGIN marker before it: add it, or remove the block by hand", ends[0]+1)
	}
	return begins[0], ends[0] + 1, nil
}

// Text returns the block with its markers, as Undo.IsOurs receives it.
func (b *Block) Text() string { return strings.Join(b.lines(), "\n") }

// lines returns the markers with the content between them.
func (b *Block) lines() []string {
	closer := closerOf(b.Comment)
	lines := []string{b.Comment + beginWord + b.Name + closer}
	for line := range strings.Lines(b.Content) {
		lines = append(lines, strings.TrimRight(line, "\r\n"))
	}
	return append(lines, b.Comment+endWord+b.Name+closer)
}

package textedit

import (
	"errors"
	"iter"
	"sort"
	"strings"
)

const byteOrderMark = "\ufeff"

// document is file content being edited. It is searched in place rather than split into lines, for speed: every line or
// block resource scans the whole file.
type document struct {
	mark    string // byte order mark
	text    string // without the byte order mark
	headers []header
	blocks  []span // each from its BEGIN line to its END line

	newSection bool // an edit added a section header
	added      int  // offset of the lines that an edit added
}

// span is a range of whole lines, as offsets into the text.
type span struct{ from, to int }

type row struct {
	span
	text string
	end  string // "\n", "\r\n", or "" in a last line
}

// header is a line that starts a section.
type header struct {
	from int
	name string
}

// parse builds a document. It indexes section headers only if withSections is set.
func parse(text string, withSections bool) (*document, error) {
	switch {
	case strings.HasPrefix(text, "\xff\xfe"), strings.HasPrefix(text, "\xfe\xff"):
		return nil, errors.New("it is encoded as UTF-16: convert it to UTF-8, or declare its whole content with file")
	case strings.Contains(text, "\x00"):
		return nil, errors.New("it is not a text file: it contains a zero byte")
	case !strings.Contains(text, "\n") && strings.Contains(text, "\r"): // the whole file would be matched as one line
		return nil, errors.New("its lines end with a carriage return alone: convert them to LF or CRLF")
	}
	d := &document{text: strings.TrimPrefix(text, byteOrderMark)}
	d.mark = text[:len(text)-len(d.text)]
	if withSections {
		for r := range d.rowsWith("[", d.all()) {
			if name, ok := SectionOf(r.text); ok {
				d.headers = append(d.headers, header{r.from, name})
			}
		}
	}
	d.findBlocks()
	return d, nil
}

func (d *document) all() span { return span{0, len(d.text)} }

// rowAt returns the line that contains the byte offset at.
func (d *document) rowAt(at int) row {
	r := row{span: span{strings.LastIndexByte(d.text[:at], '\n') + 1, len(d.text)}}
	r.text = d.text[r.from:]
	if i := strings.IndexByte(r.text, '\n'); i >= 0 {
		r.to, r.text = r.from+i+1, strings.TrimSuffix(r.text[:i], "\r")
	}
	r.end = d.text[r.from+len(r.text) : r.to]
	return r
}

// rowsWith returns the lines of a span that contain a string. Every line contains "".
func (d *document) rowsWith(literal string, in span) iter.Seq[row] {
	return func(yield func(row) bool) {
		for at := in.from; at < in.to; {
			i := index(d.text[at:in.to], literal)
			if i < 0 {
				return
			}
			r := d.rowAt(at + i)
			if at = r.to; !yield(r) {
				return
			}
		}
	}
}

// index is like strings.Index, but searches from literal's rarest byte, sampled at the end of text. strings.Index is slow
// when many lines begin alike.
func index(text, literal string) int {
	const sampled = 256
	if len(text) < 8*sampled || len(literal) < 2 {
		return strings.Index(text, literal)
	}
	var counts [256]int
	for _, c := range []byte(text[len(text)-sampled:]) {
		counts[c]++
	}
	rare := 0
	for i := range len(literal) - 1 {
		if counts[literal[i]] < counts[literal[rare]] {
			rare = i
		}
	}
	for at := 0; ; at++ {
		i := strings.Index(text[at+rare:], literal[rare:])
		if i < 0 {
			return -1
		}
		if at += i; strings.HasPrefix(text[at:], literal) {
			return at
		}
	}
}

// number returns the 1-based line number of an offset.
func (d *document) number(at int) int { return strings.Count(d.text[:at], "\n") + 1 }

// numbers returns the line numbers of rows, which must be sorted.
func (d *document) numbers(rows []row) []int {
	list, at, n := make([]int, len(rows)), 0, 1
	for i, r := range rows {
		n, at = n+strings.Count(d.text[at:r.from], "\n"), r.from
		list[i] = n
	}
	return list
}

// sectionAt returns the section of the line that starts at an offset, and whether the line is its header.
func (d *document) sectionAt(at int) (name string, isHeader bool) {
	i := sort.Search(len(d.headers), func(i int) bool { return d.headers[i].from > at })
	if i == 0 {
		return "", false
	}
	return d.headers[i-1].name, d.headers[i-1].from == at
}

// spansOf returns the spans that belong to a section, each including its header. Section "" is the whole text.
func (d *document) spansOf(section string) (spans []span) {
	if section == "" {
		return []span{d.all()}
	}
	for i, h := range d.headers {
		switch {
		case h.name != section:
		case i+1 < len(d.headers):
			spans = append(spans, span{h.from, d.headers[i+1].from})
		default:
			spans = append(spans, span{h.from, len(d.text)})
		}
	}
	return spans
}

// findBlocks pairs BEGIN and END markers. Overlapping blocks are merged.
func (d *document) findBlocks() {
	open := map[string]int{}
	for r := range d.rowsWith(markerWord, d.all()) {
		m, isMarker := markerOf(r.text)
		from, isOpen := open[m.name]
		switch {
		case isMarker && m.begins:
			open[m.name] = r.from
		case isMarker && isOpen:
			delete(open, m.name)
			for n := len(d.blocks); n > 0 && d.blocks[n-1].to > from; n-- {
				from, d.blocks = min(from, d.blocks[n-1].from), d.blocks[:n-1]
			}
			d.blocks = append(d.blocks, span{from, r.to})
		}
	}
}

// blockAt returns the block that contains the byte offset at.
func (d *document) blockAt(at int) (span, bool) {
	i := sort.Search(len(d.blocks), func(i int) bool { return d.blocks[i].to > at })
	if i == len(d.blocks) || d.blocks[i].from > at {
		return span{}, false
	}
	return d.blocks[i], true
}

func (d *document) inBlock(at int) bool {
	_, ok := d.blockAt(at)
	return ok
}

// splice replaces a span. The headers and blocks are out of date afterwards.
func (d *document) splice(s span, text string) { d.text = d.text[:s.from] + text + d.text[s.to:] }

// rewrite replaces each row with the result of with, which includes the line ending. rows must be sorted.
func (d *document) rewrite(rows []row, with func(row) string) {
	var b strings.Builder
	b.Grow(len(d.text))
	at := 0
	for _, r := range rows {
		b.WriteString(d.text[at:r.from])
		b.WriteString(with(r))
		at = r.to
	}
	b.WriteString(d.text[at:])
	d.text = b.String()
}

// lineEnd returns the line ending to use for new lines at an offset, copied from the nearest line above.
func (d *document) lineEnd(at int) string {
	i := strings.LastIndexByte(d.text[:at], '\n')
	if i < 0 {
		i = strings.IndexByte(d.text, '\n')
	}
	if i > 0 && d.text[i-1] == '\r' {
		return "\r\n"
	}
	return "\n"
}

// insert adds lines at an offset, and returns the offset of the first.
func (d *document) insert(at int, lines []string) int {
	end, closing := d.lineEnd(at), ""
	if at > 0 && d.text[at-1] != '\n' {
		closing = end
	}
	d.splice(span{at, at}, closing+strings.Join(lines, end)+end)
	d.added = at + len(closing)
	return d.added
}

package textedit

import (
	"errors"
	"strings"
)

// Errors that Undo returns instead of removing text that someone else may have written.
var (
	ErrRepeated = errors.New("the line is there more than once, and settle added only one")
	ErrModified = errors.New("the block was changed since settle wrote it")
)

// Undo removes a line or block that an earlier edit added. Only a digest of the text was stored, so the IsOurs callback
// identifies it.
type Undo struct {
	Block string // the name of the block; "" for a line
	// Marker is the block's custom marker, if any; see Block.Marker.
	Marker string
	// IsOurs reports whether text, a line or a block with its markers, is what the earlier edit added. For a block, section
	// is "".
	IsOurs func(section, text string) bool
	// Line is the line's text, if the caller knows it. IsOurs is then called only for equal lines.
	Line string
	// Section also removes the section header if the section becomes empty.
	Section bool
}

// Apply returns the text without the line or block.
func (u *Undo) Apply(text string) (Result, error) {
	var cut Cut
	r, err := edit(text, true, func(d *document) (Kind, []int, error) { return u.change(d, &cut) })
	r.Cut = cut
	return r, err
}

// Cut is the text that Undo removed. Its strings are copies, so they do not keep the whole file in memory.
type Cut struct {
	At   int // offset in the result
	Text string
	Line string // the first removed line of content, without its ending
}

func (u *Undo) change(d *document, cut *Cut) (Kind, []int, error) {
	find := u.findLine
	if u.Block != "" {
		find = u.findBlock
	}
	found, err := find(d)
	if err != nil || found.from == found.to {
		return Unchanged, nil, err
	}
	number, line := d.number(found.from), d.rowAt(found.from).text
	if u.Section && found.from > 0 {
		found = d.addEmptySection(found)
	}
	*cut = Cut{len(d.mark) + found.from, strings.Clone(d.text[found.from:found.to]), strings.Clone(line)}
	d.splice(found, "")
	return Removed, []int{number}, nil
}

// addEmptySection extends s to include the section header, if the section has no other content.
func (d *document) addEmptySection(s span) span {
	above, next := d.rowAt(s.from-1), len(d.text)
	for r := range d.rowsWith("", span{s.to, next}) {
		if strings.TrimSpace(r.text) != "" {
			next = r.from
			break
		}
	}
	_, startsSection := d.sectionAt(above.from)
	_, endsSection := d.sectionAt(next)
	switch {
	case !startsSection || !endsSection && next < len(d.text):
		return s
	case above.from > 0 && d.rowAt(above.from-1).text == "":
		return span{d.rowAt(above.from - 1).from, s.to} // also the blank line that add inserted before the header
	case above.from == 0 && endsSection:
		return span{0, next} // also the blank line that add inserted before the next header
	}
	return span{above.from, s.to}
}

func (u *Undo) findLine(d *document) (found span, err error) {
	for r := range d.rowsWith(u.Line, d.all()) {
		switch section, _ := d.sectionAt(r.from); {
		case u.Line != "" && r.text != u.Line, d.inBlock(r.from), !u.IsOurs(section, r.text):
		case found.from != found.to:
			return span{}, ErrRepeated
		default:
			found = r.span
		}
	}
	return found, nil
}

func (u *Undo) findBlock(d *document) (span, error) {
	found, err := (&Block{Name: u.Block, Marker: u.Marker}).find(d)
	if err != nil || found.from != found.to && !u.IsOurs("", strings.Join(d.linesOf(found), "\n")) {
		return span{}, ErrModified
	}
	return found, nil
}

// Locate maps each line outside blocks to the sections it appears in. It returns nil if the text cannot be edited.
func Locate(text string) map[string][]string {
	d, err := parse(text, true)
	if err != nil {
		return nil
	}
	sections := map[string][]string{}
	for r := range d.rowsWith("", d.all()) {
		if section, _ := d.sectionAt(r.from); !d.inBlock(r.from) {
			sections[r.text] = append(sections[r.text], section)
		}
	}
	return sections
}

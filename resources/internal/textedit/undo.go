package textedit

import (
	"errors"
	"slices"
	"strings"
)

// Errors of Undo: the text may be someone else's, so it stays.
var (
	ErrRepeated = errors.New("the line is there more than once, and settle added only one")
	ErrModified = errors.New("the block was changed since settle wrote it")
)

// Undo removes a line or a block that an earlier edit added, and that is known by a digest only.
type Undo struct {
	Block string // the name of the block; "" for a line
	// IsOurs reports whether a line in a section, or a block with its markers, is what was
	// added. The section of a block is "".
	IsOurs func(section, text string) bool
	// Section also removes the header of the section, if nothing else is in it.
	Section bool
}

// Apply returns the text without the line or block.
func (u *Undo) Apply(text string) (Result, error) { return edit(text, Place{}, u.change) }

func (u *Undo) change(d *document) (Kind, []int, error) {
	d.markSections()
	find := u.findLine
	if u.Block != "" {
		find = u.findBlock
	}
	from, to, err := find(d)
	if err != nil || from == to {
		return Unchanged, nil, err
	}
	number := from + 1
	rest := slices.IndexFunc(d.rows[to:], func(r row) bool { return strings.TrimSpace(r.text) != "" })
	if u.Section && from > 0 && d.rows[from-1].header && (rest < 0 || d.rows[to+rest].header) {
		if from--; from > 0 && d.rows[from-1].text == "" {
			from-- // add put it before the header
		} else if from == 0 && rest > 0 {
			to += rest // add put it before the next header
		}
	}
	d.rows = slices.Delete(d.rows, from, to)
	return Removed, []int{number}, nil
}

func (u *Undo) findLine(d *document) (from, to int, err error) {
	for i, r := range d.rows {
		switch {
		case r.inBlock || !u.IsOurs(r.section, r.text):
		case from != to:
			return 0, 0, ErrRepeated
		default:
			from, to = i, i+1
		}
	}
	return from, to, nil
}

func (u *Undo) findBlock(d *document) (from, to int, err error) {
	from, to, err = (&Block{Name: u.Block}).find(d)
	var lines []string
	for _, r := range d.rows[from:to] {
		lines = append(lines, r.text)
	}
	if err != nil || from != to && !u.IsOurs("", strings.Join(lines, "\n")) {
		return 0, 0, ErrModified
	}
	return from, to, nil
}

// Locate returns for each line outside of blocks the sections in which it stands. It returns nil
// for a text that cannot be edited.
func Locate(text string) map[string][]string {
	var d document
	if d.parse(text, Place{}) != nil {
		return nil
	}
	d.markSections()
	sections := map[string][]string{}
	for _, r := range d.rows {
		if !r.inBlock {
			sections[r.text] = append(sections[r.text], r.section)
		}
	}
	return sections
}

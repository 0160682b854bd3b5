// Package textedit changes one line or one marked block in a string, and preserves every other byte. Edits are idempotent,
// and do no I/O. Start at Line.Apply and Block.Apply.
//
// Package edit uses it for the `line` and `block` resource types. Package survey uses Derive to turn manual edits into
// `line` resources.
package textedit

import (
	"errors"
	"fmt"
	"iter"
	"regexp"
	"strconv"
	"strings"
)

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

// Result is the outcome of an edit.
type Result struct {
	Text  string
	Kind  Kind
	Lines []int // numbers of the lines that were replaced or removed, or of the first new line
	// NewSection is set when the header of the section was added too.
	NewSection bool
	Cut        Cut // set only by Undo
}

// Changed reports whether the edit changed the text.
func (r Result) Changed() bool { return r.Kind != Unchanged && r.Kind != Skipped }

// Place specifies where a new line or block is inserted. The zero value is the end of the text.
type Place struct {
	Section string         // INI section; "" is the whole text
	Before  *regexp.Regexp // before the first line that matches
	After   *regexp.Regexp // after the last line that matches
}

// errRepeats reports an edit that is not idempotent.
var errRepeats = errors.New("the next run would not find the edit where it belongs: choose another place for it")

// edit applies change to text. It fails with errRepeats if applying change again would alter the result.
func edit(text string, withSections bool, change func(*document) (Kind, []int, error)) (Result, error) {
	d, err := parse(text, withSections)
	if err != nil {
		return Result{}, err
	}
	r := Result{Text: text}
	if r.Kind, r.Lines, err = change(d); err != nil || !r.Changed() {
		return r, err
	}
	r.Text, r.NewSection = d.mark+d.text, d.newSection
	added := d.added
	if d, err = parse(r.Text, withSections); err != nil {
		return Result{}, err
	}
	d.added = added
	if again, _, err := change(d); err != nil || (Result{Kind: again}).Changed() {
		return Result{}, errRepeats
	}
	return r, nil
}

// SectionOf parses an INI section header and returns its name. For TOML's [[a]], the name is "[a]".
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

// add inserts lines at place, creating the section if needed, and returns the first new line's number.
func (d *document) add(place Place, lines []string) (Kind, []int, error) {
	if spans := d.spansOf(place.Section); len(spans) > 0 {
		at := d.insert(d.findPlace(place, spans), lines)
		return Added, []int{d.number(at)}, nil
	}
	for _, h := range d.headers { // TOML does not allow both [a] and [[a]]
		if h.name == "["+place.Section+"]" {
			return Unchanged, nil, fmt.Errorf("it has [%s] and no [%s]: write section: \"[%[1]s]\"", h.name, place.Section)
		}
		if place.Section == "["+h.name+"]" {
			return Unchanged, nil, fmt.Errorf("it has [%s] and no [%s]: write section: %[1]s", h.name, place.Section)
		}
	}
	heading := []string{"[" + place.Section + "]"}
	if d.text != "" && strings.TrimSpace(d.rowAt(len(d.text)-1).text) != "" {
		heading = []string{"", heading[0]}
	}
	at := d.insert(len(d.text), append(heading, lines...))
	d.newSection = true
	return Added, []int{d.number(at) + len(heading)}, nil
}

// findPlace returns the offset at which to insert new lines within a section's spans. It is never inside a block.
func (d *document) findPlace(place Place, spans []span) int {
	for _, in := range spans {
		for r := range d.matches(place.Before, in) {
			if block, ok := d.blockAt(r.from); ok && (block.from > in.from || place.Section == "") {
				return block.from
			}
			if r.from > in.from || place.Section == "" {
				return d.leaveBlock(r.from, in)
			}
		}
	}
	after := -1
	for _, in := range spans {
		for r := range d.matches(place.After, in) {
			after = d.leaveBlock(r.to, in)
		}
	}
	if after >= 0 {
		return after
	}
	return d.findEnd(place.Section, spans[len(spans)-1])
}

// matches returns the lines in the span that match re. A nil re matches nothing.
func (d *document) matches(re *regexp.Regexp, in span) iter.Seq[row] {
	return func(yield func(row) bool) {
		if re == nil {
			return
		}
		for r := range d.rowsWith(findLiteral(re), in) {
			if re.MatchString(r.text) && !yield(r) {
				return
			}
		}
	}
}

// findEnd returns the offset at which to append to a section. That is before any trailing comments, which usually describe
// the next section, and before a block that contains the next header.
func (d *document) findEnd(section string, in span) int {
	at := in.to
	if block, ok := d.blockAt(at); ok && block.from > in.from {
		at = min(at, block.from)
	}
	for section != "" && !d.inBlock(at-1) {
		r := d.rowAt(at - 1)
		if !isBlankOrComment(r.text) {
			break
		}
		at = r.from
	}
	return d.leaveBlock(at, in)
}

// leaveBlock moves an offset inside a block to the block's end, or to its start if the block extends into the next section.
func (d *document) leaveBlock(at int, in span) int {
	block, ok := d.blockAt(at)
	switch {
	case !ok || at == block.from:
		return at
	case block.to > in.to && block.from > in.from:
		return block.from
	}
	return block.to
}

// ListLines formats line numbers as "line 3" or "lines 3, 7 and 9". After ten, it abbreviates to "and N more".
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

package textedit

import (
	"errors"
	"fmt"
	"regexp"
	"regexp/syntax"
	"slices"
	"strings"
	"unicode/utf8"
)

// Multiple selects what happens when several lines match. With the zero value, the edit fails.
type Multiple string

// The values of Multiple that do not fail.
const (
	First Multiple = "first"
	Last  Multiple = "last"
	All   Multiple = "all"
)

// IfMissing selects what happens when no line matches. With the zero value, the line is added.
type IfMissing string

// The values of IfMissing that add nothing.
const (
	Skip IfMissing = "skip"
	Fail IfMissing = "fail"
)

// Line declares one line of a file, like Ansible's lineinfile. Lines inside a Block are ignored.
type Line struct {
	Place
	Text      string         // without line ending; may be "" with Absent, so that only Match applies
	Match     *regexp.Regexp // if nil, only lines equal to Text match
	Absent    bool
	Multiple  Multiple
	IfMissing IfMissing
	// Replace, if set, replaces each match within a line instead of the whole line, and Text must be "". It is a template
	// for regexp.Regexp.Expand.
	Replace *string

	literal *string // a string that every match contains; see Matches
}

// Matches reports whether l.Match matches line. It tries a cheap substring test first, because every declared line is
// compared with the others.
func (l *Line) Matches(line string) bool {
	return l.Match != nil && strings.Contains(line, l.findLiteral()) && l.Match.MatchString(line)
}

func (l *Line) findLiteral() string {
	if l.literal == nil {
		l.literal = new(findLiteral(l.Match))
	}
	return *l.literal
}

// Rewrite returns the new text for a matched line.
func (l *Line) Rewrite(line string) string {
	if l.Replace == nil {
		return l.Text
	}
	return l.Match.ReplaceAllString(line, *l.Replace)
}

// findLiteral returns the longest top-level literal in re, which every match must contain, or "".
func findLiteral(re *regexp.Regexp) (longest string) {
	tree, err := syntax.Parse(re.String(), syntax.Perl)
	if err != nil {
		return ""
	}
	if tree.Op != syntax.OpConcat {
		tree = &syntax.Regexp{Sub: []*syntax.Regexp{tree}}
	}
	for _, part := range tree.Sub {
		if part.Op == syntax.OpCapture {
			part = part.Sub[0]
		}
		isExact := part.Op == syntax.OpLiteral && part.Flags&syntax.FoldCase == 0 && !slices.Contains(part.Rune, utf8.RuneError)
		if text := string(part.Rune); isExact && len(text) > len(longest) {
			longest = text
		}
	}
	return longest
}

// Apply returns the text with the line as declared.
func (l *Line) Apply(text string) (Result, error) {
	r, err := edit(text, l.Section != "", l.change)
	if l.Replace != nil && errors.Is(err, errRepeats) {
		err = errors.New("the next run would replace again: write a match that does not find the new text, or that finds all of it")
		if l.Multiple == First || l.Multiple == Last || l.IfMissing == Fail {
			err = fmt.Errorf("%w; with multiple: first or last, and with if_missing: fail, it has to find the new text", err)
		}
	}
	return r, err
}

func (l *Line) change(d *document) (Kind, []int, error) {
	found, err := l.find(d)
	switch {
	case err != nil:
		return Unchanged, nil, err
	case len(found) > 0 && l.Absent:
		lines := d.numbers(found)
		d.rewrite(found, func(row) string { return "" })
		return Removed, lines, nil
	case len(found) > 0:
		return l.replace(d, found)
	case l.Absent:
		return Unchanged, nil, nil
	case l.IfMissing == Fail:
		return Unchanged, nil, errors.New("no line matches, and if_missing is fail")
	case l.IfMissing == Skip || l.Replace != nil:
		return Skipped, nil, nil
	}
	return d.add(l.Place, []string{l.Text})
}

// needle returns a substring of every line that l could match, for use as a fast filter.
func (l *Line) needle() string {
	switch {
	case l.Match == nil:
		return l.Text
	case l.Text == "" || strings.Contains(l.Text, l.findLiteral()):
		return l.findLiteral()
	}
	return ""
}

// find returns the lines that l applies to. A line equal to Text counts even if Match does not match it, because an earlier
// run may have written it.
func (l *Line) find(d *document) ([]row, error) {
	var found, matches []row
	differs := false
	for _, in := range d.spansOf(l.Section) {
		for r := range d.rowsWith(l.needle(), span{max(in.from, d.added), in.to}) { // when verifying an edit, skip the text above the added lines
			switch {
			case l.Section != "" && r.from == in.from, d.inBlock(r.from):
			case l.Matches(r.text):
				found, matches = append(found, r), append(matches, r)
				differs = differs || r.text != l.Rewrite(r.text) || l.Text == "" && l.Replace == nil
			case l.Text != "" && r.text == l.Text:
				found = append(found, r)
			}
		}
	}
	return l.choose(d, found, matches, differs)
}

// choose selects among the found lines according to Multiple. differs is true if any match needs a change.
func (l *Line) choose(d *document, found, matches []row, differs bool) ([]row, error) {
	switch {
	case len(found) < 2 || l.Multiple == All:
		return found, nil
	case l.Multiple == First:
		return found[:1], nil
	case l.Multiple == Last:
		return found[len(found)-1:], nil
	case len(matches) < 2 || !differs:
		return found, nil
	case l.Absent || l.Replace != nil:
		return nil, fmt.Errorf("%s match: make match more specific, or set multiple: all", ListLines(d.numbers(matches)))
	}
	return nil, fmt.Errorf("%s match: make match more specific, or set multiple to first, last or all", ListLines(d.numbers(matches)))
}

func (l *Line) replace(d *document, found []row) (Kind, []int, error) {
	found = slices.DeleteFunc(found, func(r row) bool { return r.text == l.Rewrite(r.text) })
	if len(found) == 0 {
		return Unchanged, nil, nil
	}
	lines := d.numbers(found)
	d.rewrite(found, func(r row) string { return l.Rewrite(r.text) + r.end })
	return Replaced, lines, nil
}

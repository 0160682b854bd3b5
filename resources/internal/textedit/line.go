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

// Multiple says what happens when several lines match. The zero value fails.
type Multiple string

// The values of Multiple that do not fail.
const (
	First Multiple = "first"
	Last  Multiple = "last"
	All   Multiple = "all"
)

// IfMissing says what happens when no line matches. The zero value adds the line.
type IfMissing string

// The values of IfMissing that add nothing.
const (
	Skip IfMissing = "skip"
	Fail IfMissing = "fail"
)

// Line is the declaration of one line. It does not see the lines of blocks.
type Line struct {
	Place
	Text      string         // without its ending; "" with Absent leaves the choice to Match
	Match     *regexp.Regexp // nil: only Text itself matches
	Absent    bool
	Multiple  Multiple
	IfMissing IfMissing

	literal *string // a string that every match contains; see Matches
}

// Matches reports whether Match finds a line. Every declaration is tried on every line of its
// file, so most lines are ruled out without the regular expression.
func (l *Line) Matches(line string) bool {
	if l.Match == nil {
		return false
	}
	if l.literal == nil {
		l.literal = new(findLiteral(l.Match))
	}
	return strings.Contains(line, *l.literal) && l.Match.MatchString(line)
}

// findLiteral returns the longest string that stands directly in an expression, or "".
func findLiteral(re *regexp.Regexp) (longest string) {
	tree, err := syntax.Parse(re.String(), syntax.Perl)
	if err != nil || tree.Op != syntax.OpConcat {
		return ""
	}
	for _, part := range tree.Sub {
		isExact := part.Op == syntax.OpLiteral && part.Flags&syntax.FoldCase == 0 && !slices.Contains(part.Rune, utf8.RuneError)
		if text := string(part.Rune); isExact && len(text) > len(longest) {
			longest = text
		}
	}
	return longest
}

// Apply returns the text with the line as declared.
func (l *Line) Apply(text string) (Result, error) { return edit(text, l.Place, l.change) }

func (l *Line) change(d *document) (Kind, []int, error) {
	found, err := l.find(d)
	switch {
	case err != nil:
		return Unchanged, nil, err
	case len(found) > 0 && l.Absent:
		for _, i := range slices.Backward(found) {
			d.rows = slices.Delete(d.rows, i, i+1)
		}
		return Removed, numbers(found), nil
	case len(found) > 0:
		return l.replace(d, found)
	case l.Absent:
		return Unchanged, nil, nil
	case l.IfMissing == Skip:
		return Skipped, nil, nil
	case l.IfMissing == Fail:
		return Unchanged, nil, errors.New("no line matches, and if_missing is fail")
	}
	return Added, []int{d.add(l.Place, []string{l.Text})}, nil
}

// find returns the indexes of the lines that the declaration is about. The declared line
// counts also when it does not match: it may be the result of an earlier run.
func (l *Line) find(d *document) ([]int, error) {
	var found, matches []int
	differs := false
	for i := range d.rows {
		r := &d.rows[i]
		if r.section != l.Section || r.header || r.inBlock {
			continue
		}
		same := l.Text != "" && r.text == l.Text
		if l.Matches(r.text) {
			matches, differs = append(matches, i), differs || !same
		} else if !same {
			continue
		}
		found = append(found, i)
	}
	return l.choose(found, matches, differs)
}

// choose applies Multiple. differs says that one of the matches is not the declared line.
func (l *Line) choose(found, matches []int, differs bool) ([]int, error) {
	switch {
	case len(found) < 2 || l.Multiple == All:
		return found, nil
	case l.Multiple == First:
		return found[:1], nil
	case l.Multiple == Last:
		return found[len(found)-1:], nil
	case len(matches) < 2 || !differs:
		return found, nil
	case l.Absent:
		return nil, fmt.Errorf("%s match: make match more specific, or set multiple: all", ListLines(numbers(matches)))
	}
	return nil, fmt.Errorf("%s match: make match more specific, or set multiple to first, last or all", ListLines(numbers(matches)))
}

func (l *Line) replace(d *document, found []int) (Kind, []int, error) {
	found = slices.DeleteFunc(found, func(i int) bool { return d.rows[i].text == l.Text })
	if len(found) == 0 {
		return Unchanged, nil, nil
	}
	for _, i := range found {
		d.rows[i].text = l.Text
	}
	return Replaced, numbers(found), nil
}

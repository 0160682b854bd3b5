package render

import (
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/settle-cm/settle/cmd/internal/mode"
	"github.com/settle-cm/settle/cmd/internal/report/columns"
	"github.com/settle-cm/settle/cmd/internal/report/escape"
	"github.com/settle-cm/settle/model"
)

// ProblemLine returns a problem as one line that is safe on a terminal. The
// further lines of a message (a cycle) follow it, indented.
func ProblemLine(p model.Problem) string {
	lines := strings.Split(p.String(), "\n")
	for i, line := range lines {
		lines[i] = escape.Text(line)
	}
	return strings.Join(lines, "\n  ")
}

// ProblemText returns a problem for a person at a terminal: ProblemLine, and
// below it the line of the manifest with a mark under the place, if the options
// allow it.
func ProblemText(p model.Problem, o Options) string {
	return problemText("", p, o)
}

// problemText is ProblemText with a label before it.
func problemText(label string, p model.Problem, o Options) string {
	lines := strings.Split(ProblemLine(p), "\n")
	for i, line := range lines {
		lines[i] = columns.Wrap(line, columns.Cells(label), 4, o.Columns)
	}
	text := o.paint(yellow, label) + strings.Join(lines, "\n")
	if !o.Excerpts || p.Excerpt == (model.Excerpt{}) {
		return text
	}
	before, after := cutExcerpt(escape.Text(p.Excerpt.Before), escape.Text(strings.TrimRight(p.Excerpt.From, " ")))
	number := strconv.Itoa(p.Line)
	line := strings.TrimRight(o.paint(faint, number+" |")+" "+before+after, " ")
	below := o.paint(faint, strings.Repeat(" ", len(number))+" |") + " " + strings.Repeat(" ", utf8.RuneCountInString(before))
	return text + "\n  " + line + "\n  " + below + o.paint(red, "^")
}

// WarningText is ProblemText for a warning.
func WarningText(p model.Problem, o Options) string {
	if p.Note {
		return problemText("note: ", p, o)
	}
	return problemText("warning: ", p, o)
}

// allWarnings returns the warnings of the manifest, those of its resources, and the notes of
// objects that are left behind. It omits the notes that only --verbose shows.
func allWarnings(r *model.Report) []model.Problem {
	all := slices.DeleteFunc(slices.Clone(r.Warnings), func(w model.Problem) bool { return w.IsDetail })
	for i := range r.Resources {
		all = append(all, r.Resources[i].Warnings...)
	}
	return append(all, leftBehindNotes(r)...)
}

// splitWarnings returns the warnings about the whole run, such as those about its state,
// and all others.
func splitWarnings(r *model.Report) (run, others []model.Problem) {
	for _, w := range allWarnings(r) {
		if w.Line == 0 && w.File != "" && w.ID == "" && mode.Parse(r.Mode) != mode.Validate {
			run = append(run, w)
		} else {
			others = append(others, w)
		}
	}
	return run, others
}

// The number of characters that an excerpt shows on either side of its place, so
// that it fits in 80 columns.
const (
	maxBefore = 40
	maxAfter  = 30
)

// cutExcerpt keeps of two texts the ends where they meet.
func cutExcerpt(before, after string) (string, string) {
	if b := []rune(before); len(b) > maxBefore {
		before = "…" + string(b[len(b)-maxBefore+1:])
	}
	if a := []rune(after); len(a) > maxAfter {
		after = string(a[:maxAfter-1]) + "…"
	}
	return before, after
}

// listDetails returns the notes that only --verbose shows, or nil without that flag.
func listDetails(r *model.Report, o Options) (notes []model.Problem) {
	if !o.Verbose {
		return nil
	}
	for _, w := range r.Warnings {
		if w.IsDetail {
			notes = append(notes, w)
		}
	}
	_, noted := splitLeftBehind(r)
	return append(notes, noteByReason(noted)...)
}

// Package entry holds the small values that the stages of loading a manifest
// share: the sink for problems, the subject of a problem, the limits, and the
// entries that one stage decodes and the next one connects. It knows no YAML.
package entry

import (
	"fmt"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/budget"
)

// Subject says which part of a manifest a problem belongs to.
type Subject struct {
	ID       string // of the resource, type#name; "" for the manifest itself
	Property string // "" when no single property is concerned
}

// Problem returns a problem of the subject at a place.
func (s Subject) Problem(pos model.Pos, message, suggestion string) model.Problem {
	return model.Problem{Pos: pos, ID: s.ID, Property: s.Property, Advice: model.Advice{Message: message, Suggestion: suggestion}}
}

// Sink collects the problems and warnings of a manifest. It keeps at most
// MaxProblems of each and drops repetitions: every resource that uses a default
// or an anchor reads it again and finds the same mistakes.
type Sink struct {
	// Budget bounds the work of all stages. The first problem after it is exhausted says so.
	// Later ones are dropped: they may follow from work that was left undone.
	Budget *budget.Budget

	stopped  bool   // the exhausted budget was reported
	path     string // of the manifest
	problems model.Problems
	warnings model.Problems
	reported map[report]bool
	uses     usesByPlace // of the resource whose problems are recorded
}

// report identifies a message about one place.
type report struct {
	model.Pos
	message string
}

// NewSink returns an empty sink for the manifest at a path.
func NewSink(path string) *Sink {
	return &Sink{Budget: new(budget.Budget), path: path, reported: map[report]bool{}}
}

// Refuse records a problem: the manifest cannot be loaded.
func (s *Sink) Refuse(p model.Problem) {
	if s.admit(p) {
		s.problems = s.add(s.problems, p)
	}
}

// Warn records a warning: the manifest loads, but may not mean what its author intended.
func (s *Sink) Warn(p model.Problem) {
	if s.admit(p) {
		s.warnings = s.add(s.warnings, p)
	}
}

// Note records a warning that --strict lets pass: the manifest may well be right as it is.
func (s *Sink) Note(p model.Problem) {
	p.Note = true
	s.Warn(p)
}

// SkipProblem reports whether the sink keeps no more problems, and then counts one. The
// caller saves the search for a suggestion that would not be shown.
func (s *Sink) SkipProblem(pos model.Pos) bool {
	if !isFull(s.problems) && !s.stopped {
		return false
	}
	s.Spend(pos, budget.Mistakes, 1)
	return true
}

// admit spends the budget for a problem or a warning.
func (s *Sink) admit(p model.Problem) bool {
	const usual = 200 // bytes
	return s.Spend(p.Pos, budget.Mistakes, 1+(len(p.ID)+len(p.Property)+len(p.Message)+len(p.Suggestion)+len(p.Values))/usual)
}

// Spend counts work for a place in the manifest. It returns false when the budget is
// exhausted, and reports that once.
func (s *Sink) Spend(pos model.Pos, w budget.Work, amount int) bool {
	if s.Budget.Spend(w, amount) {
		return true
	}
	if !s.stopped {
		s.stopped = true
		s.problems = append(s.problems, model.Problem{Pos: pos, Advice: model.AdviceOf(s.Budget.Err())})
	}
	return false
}

func (s *Sink) add(list model.Problems, p model.Problem) model.Problems {
	key := report{p.Pos, p.Message}
	if isFull(list) || s.reported[key] {
		return list
	}
	if len(list) == MaxProblems {
		return append(list, model.Problem{Pos: model.Pos{File: s.path}, Advice: model.Advice{Message: fmt.Sprintf("there are more: these are the first %d", MaxProblems)}})
	}
	s.reported[key] = true
	return append(list, p)
}

// isFull reports whether a list has MaxProblems, and the one that says so.
func isFull(list model.Problems) bool { return len(list) > MaxProblems }

// Count returns how many problems have been recorded.
func (s *Sink) Count() int { return len(s.problems) }

// Problems returns the problems so far. The caller may sort and change them.
func (s *Sink) Problems() model.Problems { return s.problems }

// Warnings returns the warnings so far. The caller may sort and change them.
func (s *Sink) Warnings() model.Problems { return s.warnings }

// Mark is a point in the sequence of problems and warnings.
type Mark struct{ problems, warnings int }

// Mark returns the present end of the sequence, for EditSince.
func (s *Sink) Mark() Mark { return Mark{len(s.problems), len(s.warnings)} }

// EditSince changes every problem and warning recorded after a mark. That a
// resource is sensitive may be known only after all its properties are read.
func (s *Sink) EditSince(m Mark, edit func(*model.Problem)) {
	for _, list := range []model.Problems{s.problems[m.problems:], s.warnings[m.warnings:]} {
		for i := range list {
			edit(&list[i])
		}
	}
}

// DropComputedSince takes back the problems after a mark that are about the result of an expression.
func (s *Sink) DropComputedSince(m Mark) {
	kept := s.problems[:m.problems]
	for _, p := range s.problems[m.problems:] {
		if p.Values == "" {
			kept = append(kept, p)
		} else {
			delete(s.reported, report{p.Pos, p.Message})
		}
	}
	s.problems = kept
}

// Line returns the text of a place without its column, for use within a sentence.
func Line(pos model.Pos) string {
	pos.Column = 0
	return pos.String()
}

// DidYouMean returns the suggestion of a word, "" for no word.
func DidYouMean(word string) string {
	if word == "" {
		return ""
	}
	return fmt.Sprintf("did you mean %q?", word)
}

// Put sets a key of a map and returns the map, which it makes when it is nil.
// It suits maps that mostly stay empty.
func Put[K comparable, V any](m map[K]V, key K, v V) map[K]V {
	if m == nil {
		m = map[K]V{}
	}
	m[key] = v
	return m
}

package shell

import (
	"slices"
	"strings"

	"mvdan.cc/sh/v3/syntax"
)

// Options are the shell options that stop a text at its first failure. An option is off if it would have no effect.
type Options struct {
	Errexit  bool // -e
	Pipefail bool // -o pipefail
}

// Cause is a reason to leave an option off, because the option would change a result without an error, or fail a correct text.
type Cause int

// The first three causes turn -e off, and the next five, AcceptsCodes and ReadsStatus turn pipefail off. The last three turn
// nothing off: they are the places where the shell itself ignores -e.
const (
	AcceptsCodes Cause = iota + 1 // an exit code other than 0 is a success, so a text that stopped halfway could succeed
	ReadsStatus                   // a command reads the $? of the previous command
	RunsList                      // a substitution, a background job or the writer of a pipe has a list that has to run to its end
	PipesList                     // a pipe is inside such a list, or has the list as a writer
	TestsPipe                     // a pipe selects a branch, or a default value
	FeedsAnswer                   // a pipe begins with yes or echo, and the reader may ignore its input
	StopsReading                  // a pipe has a reader such as head
	Searches                      // a pipe ends in grep or wc
	PrecedesAnd                   // a failure only skips the rest of an && list, and the text goes on
	InTestedList                  // a cd is in a list or function whose status is tested
	IsNegated                     // the status of a command after ! is lost
)

// Exception is a Cause with its place.
type Exception struct {
	Cause Cause
	Line  int // in the text, from 1; 0 for AcceptsCodes
}

// Conflict is a command or pipe that could fail unnoticed, because of an Exception.
type Conflict struct {
	Exception Exception
	IsPipe    bool   // the option is pipefail, and not -e
	Line      int    // of the command or pipe
	Program   string // its first program; "" if it has none
}

// ChooseOptions returns the options for a text, given the exit codes that mean success. It returns a Conflict if no options are
// right for the whole text, and the text has not set the option in question by then. A text that cannot be parsed gets -e.
func ChooseOptions(text string, returns []int) (Options, *Conflict) {
	acceptsCodes := hasOtherCodes(returns)
	file := parseText(text)
	if file == nil {
		return Options{Errexit: !acceptsCodes}, nil
	}
	f := &failures{returns: returns, functions: map[string]*syntax.Stmt{}, visited: map[functionCall]bool{}}
	if acceptsCodes {
		f.noErrexit.Cause, f.noPipefail.Cause = AcceptsCodes, AcceptsCodes
	}
	f.own = readShebangSettings(text)
	f.visitFile(file)
	beginsWithOwn := f.own.errexit != unset && f.command == nil
	if beginsWithOwn && !f.hasCheckedPipe && !findSettings(text, file).setsErrexit { // set +e allows every failure
		return Options{}, f.ignored
	}
	mayStopHalfway := contains(file, func(node syntax.Node) bool { return isList(node) || calls(node, ".", "source", "eval") })
	options := Options{
		Errexit:  mayStopHalfway && f.noErrexit.Cause == 0 && !beginsWithOwn,
		Pipefail: f.pipe != nil && f.noPipefail.Cause == 0,
	}
	return options, f.findConflict()
}

// findConflict returns the first command or pipe that could fail unnoticed, because an exception rules out its option.
func (f *failures) findConflict() *Conflict {
	switch {
	case f.command != nil && f.noErrexit.Cause != 0:
		return newConflict(f.command, f.noErrexit, false)
	case f.pipe != nil && f.noPipefail.Cause != 0:
		return newConflict(f.pipe, f.noPipefail, true)
	}
	return f.ignored
}

// FindConflict returns the Conflict of ChooseOptions. It does not parse a text that lacks the characters of every exception,
// because the loader calls it for each command.
func FindConflict(text string, returns []int) *Conflict {
	hasOperator := func(operator string) bool {
		return strings.Count(text, operator) > 2*strings.Count(text, operator+operator)
	}
	mayHaveException := hasOperator("|") || hasOperator("&") || strings.ContainsAny(text, "?(`")
	if strings.ContainsAny(strings.TrimSpace(text), ";\n") {
		mayHaveException = mayHaveException || slices.ContainsFunc([]string{"&&", "cd", "!", "PIPESTATUS"}, func(word string) bool {
			return strings.Contains(text, word)
		})
	}
	if !mayHaveException && !hasOtherCodes(returns) {
		return nil
	}
	_, conflict := ChooseOptions(text, returns)
	return conflict
}

// IsPlain reports whether a text runs with /bin/sh -c and nothing else, because neither its first line nor its syntax demands more.
func IsPlain(text string) bool {
	options, conflict := ChooseOptions(text, nil)
	hasOptions := options != Options{} || conflict != nil
	return !hasOptions && FindNeeds(text) == Needs{} && ParseShebang(text) == nil
}

func hasOtherCodes(returns []int) bool {
	return slices.ContainsFunc(returns, func(code int) bool { return code != 0 })
}

func newConflict(s *syntax.Stmt, exception Exception, isPipe bool) *Conflict {
	return &Conflict{Exception: exception, IsPipe: isPipe, Line: int(s.Pos().Line()), Program: findFirstProgram(s)}
}

package shell

import (
	"slices"
	"strings"

	"mvdan.cc/sh/v3/syntax"

	"github.com/settle-cm/settle/model"
)

// Cause says why a statement cannot work as it is written.
type Cause int

// The causes of a Conflict.
const (
	PrecedesAnd     Cause = iota + 1 // a && b before another command: the shell ignores a failure of a
	IsNegated                        // ! a before another command: the shell ignores the result
	AcceptsCodes                     // the statement can fail, and Rule.Returns rules out -e
	IsInsideRead                     // the statement can fail inside a function or subshell whose $? the text reads
	AssignsReserved                  // bash rejects or ignores an assignment to the variable
)

// Conflict is a statement that cannot work as it is written.
type Conflict struct {
	Cause Cause
	Line  int    // in the text, from 1
	Name  string // the variable for AssignsReserved, and otherwise the first program; "" if the statement has none
	// ChangesDirectory is set for PrecedesAnd if the list has a cd, which would also apply to the later lines.
	ChangesDirectory bool
}

// FindConflict returns the first Conflict of a text under a rule, or nil. The text may still have its placeholders.
func FindConflict(text string, rule Rule) *Conflict {
	// The loader calls this function for each command, so most texts are not parsed.
	hasSeveral := rule.Stops && strings.ContainsAny(strings.TrimSpace(text), ";\n")
	mayHideFailure := hasSeveral && (!rule.usesErrexit() || containsAny(text, "&&", "!", "$?", "${?", pipeStatus))
	if !mayHideFailure && !containsAny(text, reserved...) {
		return nil
	}
	text = strings.ReplaceAll(text, model.PlaceholderByte, standIn)
	file := parseText(text)
	found := analyze(text, file, rule)
	_, isBash := System{Bash: "bash"}.chooseShell(ParseShebang(text), found.needsPipefail())
	if conflict := findReserved(text, file); conflict != nil && isBash {
		return conflict
	}
	return found.conflict
}

// checkLost records a Conflict if the shell would go on after a failure of s, whose status nothing reads.
func (a *analysis) checkLost(s *syntax.Stmt, in scope) {
	if a.conflict != nil || in.ignoresErrexit || in.inCrontabPipe {
		return
	}
	if cause := a.judgeLost(s); cause != 0 {
		a.conflict = &Conflict{Cause: cause, Line: int(s.Pos().Line()), Name: findFirstProgram(s)}
		a.conflict.ChangesDirectory = cause == PrecedesAnd && changesDirectory(s)
	}
}

func (a *analysis) judgeLost(s *syntax.Stmt) Cause {
	if s.Negated {
		return IsNegated
	}
	switch cmd := s.Cmd.(type) {
	case *syntax.BinaryCmd:
		if !isPipe(cmd) {
			return a.judgeList(cmd)
		}
	case *syntax.CallExpr, *syntax.Subshell, *syntax.TestClause:
	default: // its parts are judged
		return 0
	}
	switch {
	case !mayFail(s) || a.findFunction(s.Cmd).endsInExit:
		return 0
	case a.isInside && !changesDirectory(s): // correctErrexit stops after a cd
		return IsInsideRead
	case a.rule.usesErrexit() || a.own.errexit == on:
		return 0
	}
	return AcceptsCodes
}

// judgeList accepts an && list that ends in a jump, such as `curl … && break`, because the lines after it handle the failure.
func (a *analysis) judgeList(list *syntax.BinaryCmd) Cause {
	jumps := endsIn(list.Y, "break", "continue", "exit", "return") || a.findFunction(list.Y.Cmd).endsInExit
	if jumps || !hidesFailure(list) || a.own.allowsUncheckedList(list) {
		return 0
	}
	return PrecedesAnd
}

// endsIn reports whether s is one of these builtins, or a group that ends in such a builtin.
func endsIn(s *syntax.Stmt, builtins ...string) bool {
	if block, ok := s.Cmd.(*syntax.Block); ok && len(block.Stmts) > 0 {
		s = block.Stmts[len(block.Stmts)-1]
	}
	return calls(s.Cmd, builtins...)
}

// changesDirectory reports whether s is a cd, or an && or || list with a cd among its commands.
func changesDirectory(s *syntax.Stmt) bool {
	if list, ok := s.Cmd.(*syntax.BinaryCmd); ok && !isPipe(list) {
		return changesDirectory(list.X) || changesDirectory(list.Y)
	}
	return calls(s.Cmd, "cd", "pushd")
}

// reserved are the read-only variables of bash, and GROUPS, whose assignment bash ignores. dash treats them as any other name.
var reserved = []string{"UID", "EUID", "PPID", "GROUPS", "BASHOPTS", "SHELLOPTS", "BASH_VERSINFO"}

// findReserved returns the first assignment to a reserved variable in a text, given its syntax tree or nil.
func findReserved(text string, file *syntax.File) *Conflict {
	if file == nil || !containsAny(text, reserved...) {
		return nil
	}
	isGroupsUnset := false // `unset GROUPS` makes it an ordinary variable
	for node := range syntax.Preorder(file) {
		if program, args := splitCall(node); program == "unset" && slices.Contains(args, "GROUPS") {
			isGroupsUnset = true
		}
		for _, name := range listAssigned(node) {
			if slices.Contains(reserved, name) && (name != "GROUPS" || !isGroupsUnset) {
				return &Conflict{Cause: AssignsReserved, Line: int(node.Pos().Line()), Name: name}
			}
		}
	}
	return nil
}

// listAssigned returns the variables to which node itself assigns a value. For `read`, it returns the arguments.
func listAssigned(node syntax.Node) []string {
	switch node := node.(type) {
	case *syntax.Assign:
		if node.Name != nil && !node.Naked {
			return []string{node.Name.Value}
		}
	case *syntax.WordIter:
		return []string{node.Name.Value}
	case *syntax.CallExpr:
		if program, args := splitCall(node); program == "read" {
			return args
		}
	}
	return nil
}

package shell

import (
	"slices"
	"strconv"
	"strings"

	"mvdan.cc/sh/v3/syntax"

	"github.com/settle-cm/settle/model"
)

// This file finds what a statement does with the status of the statement before it.

const pipeStatus = "PIPESTATUS"

// readsStatus reports whether s begins with a command that uses $?.
func (a *analysis) readsStatus(s *syntax.Stmt) bool {
	return a.namesStatus && a.beginsWithUse(s, "?")
}

// readsPipeStatus reports whether s begins with a command that uses PIPESTATUS.
func (a *analysis) readsPipeStatus(s *syntax.Stmt) bool {
	return a.namesPipeStatus && a.beginsWithUse(s, pipeStatus)
}

// beginsWithUse reports whether the first command of s expands a parameter, or calls a function that begins by reading a status.
func (a *analysis) beginsWithUse(s *syntax.Stmt, parameter string) (isFound bool) {
	syntax.Walk(findFirst(s), func(node syntax.Node) bool {
		switch node := node.(type) {
		case *syntax.CmdSubst: // its later commands read the status of its earlier ones
			isFound = isFound || len(node.Stmts) > 0 && a.beginsWithUse(node.Stmts[0], parameter)
			return false
		case *syntax.ParamExp:
			isFound = isFound || node.Param != nil && node.Param.Value == parameter
		}
		isFound = isFound || a.findFunction(node).readsStatus
		return !isFound
	})
	return isFound
}

// findFirst returns the part of a statement that the shell expands first.
func findFirst(s *syntax.Stmt) syntax.Node {
	var list []*syntax.Stmt
	switch cmd := s.Cmd.(type) {
	case nil, *syntax.FuncDecl, *syntax.ForClause, *syntax.WhileClause:
	case *syntax.Block:
		list = cmd.Stmts
	case *syntax.Subshell:
		list = cmd.Stmts
	case *syntax.IfClause:
		list = cmd.Cond
	case *syntax.BinaryCmd:
		return findFirst(cmd.X)
	case *syntax.CaseClause:
		return cmd.Word
	default:
		return s // with its here-documents
	}
	if len(list) == 0 {
		return &syntax.Lit{}
	}
	return findFirst(list[0])
}

var passesStatus = model.Pattern(`^\w+ +"?\$\?"?$`)

// failsText reports whether s is an `exit` or `return` that passes a failure on, or reports a failure itself.
func (a *analysis) failsText(s *syntax.Stmt) bool {
	program, args := splitCall(s.Cmd)
	if program != "exit" && program != "return" {
		return false
	}
	code, err := strconv.Atoi(strings.Join(args, ""))
	source := a.text[s.Cmd.Pos().Offset():s.Cmd.End().Offset()]
	return len(args) == 0 || passesStatus().MatchString(source) || err == nil && code != 0 && !slices.Contains(a.rule.Returns, code)
}

package shell

import (
	"slices"
	"strings"

	"mvdan.cc/sh/v3/syntax"
)

// analysis has the pipes of a text, the insertions that a Rule needs, and the first conflict with that Rule. A statement is
// judged by its surroundings, the next statement and the text's own `set` before it, so a distant line does not change its meaning.
type analysis struct {
	text      string
	rule      Rule
	functions map[string]*function
	own       settings // at the current statement

	// These say whether the text contains $?, PIPESTATUS, crontab and <<. If not, no statement has to be searched for them.
	namesStatus, namesPipeStatus, namesCrontab, hasHereDocument bool

	trapsErrors bool // a `trap … ERR` precedes the current statement
	isInside    bool // the analysis covers only a statement in which bash ignores -e; see findIgnored

	pipes        []*pipe
	corrections  []insertion // see correctErrexit
	conflict     *Conflict   // the first
	isUnparsed   bool
	setsPipefail bool // the text turns that option on or off, which dash rejects
	awaitsJob    bool // the text calls `wait PID`
}

// fate is what happens to the exit status of a statement. The order matters: before && or ||, asked overrides tested.
type fate int

const (
	passed fate = iota // it becomes the status of the text, a function or a subshell
	lost               // the next command overwrites it, so only -e notices a failure
	read               // the next command reads it from $?
	tested             // it precedes && or ||
	asked              // it is the condition of if, while or until, or follows !
)

// scope describes the surroundings of a statement.
type scope struct {
	ignoresErrexit   bool         // in a tested statement or a substitution, where bash ignores -e
	inFunction       bool         // the caller may test the function
	inSubshell       bool         // since the innermost function began
	inCrontabPipe    bool         // no failure counts
	isPipeStatusRead bool         // the command after a statement with the fate read uses PIPESTATUS
	reprinted        *syntax.Stmt // see findReprinted
}

// analyze returns the analysis of a text, given its syntax tree or nil.
func analyze(text string, file *syntax.File, rule Rule) *analysis {
	a := &analysis{text: text, rule: rule, own: readShebangSettings(text), isUnparsed: file == nil}
	a.setsPipefail = a.own.pipefail != unset
	if file != nil {
		a.namesStatus, a.namesCrontab = containsAny(text, "$?", "${?"), strings.Contains(text, "crontab")
		a.hasHereDocument, a.namesPipeStatus = strings.Contains(text, "<<"), strings.Contains(text, pipeStatus)
		a.noteFunctions(file)
		a.visitList(file.Stmts, passed, scope{})
	}
	return a
}

// visitList visits statements that run one after the other. last is the fate of the whole list.
func (a *analysis) visitList(list []*syntax.Stmt, last fate, in scope) {
	for i, s := range list {
		switch {
		case i == len(list)-1:
			a.visit(s, last, in)
		case a.failsText(list[i+1]):
			a.visit(s, passed, in)
		case a.readsStatus(list[i+1]) || a.readsPipeStatus(list[i+1]):
			inner := in
			inner.isPipeStatusRead = a.readsPipeStatus(list[i+1])
			a.visit(s, read, inner)
		default:
			a.visit(s, lost, in)
		}
	}
}

// visitApart is visitList for statements whose `set` does not count after them: a subshell, a function or a branch.
func (a *analysis) visitApart(list []*syntax.Stmt, last fate, in scope) {
	outer := a.own
	a.visitList(list, last, in)
	a.own = outer
}

func (a *analysis) visit(s *syntax.Stmt, status fate, in scope) {
	if s.Background {
		status, in.inSubshell = passed, true
	}
	if status == lost && a.rule.Stops && a.own.errexit != off {
		a.checkLost(s, in)
	}
	if s.Negated {
		status = asked
	}
	in.ignoresErrexit = in.ignoresErrexit || status == tested || status == asked
	for _, redirect := range s.Redirs {
		a.visitWords(redirect, in)
	}
	if !a.visitCompound(s, status, in) {
		a.visitUnit(s, status, in)
	}
}

// visitCompound visits a statement that has the status of one of its parts. It returns false for any other statement.
func (a *analysis) visitCompound(s *syntax.Stmt, status fate, in scope) bool {
	switch cmd := s.Cmd.(type) {
	case nil, *syntax.CoprocClause:
	case *syntax.Block:
		a.visitList(cmd.Stmts, status, in)
	case *syntax.FuncDecl:
		a.visitApart([]*syntax.Stmt{cmd.Body}, passed, scope{inFunction: true, reprinted: in.reprinted})
	case *syntax.IfClause:
		for branch := cmd; branch != nil; branch = branch.Else {
			a.visitCondition(branch.Cond, in)
			a.visitApart(branch.Then, status, in)
		}
	case *syntax.WhileClause:
		a.visitCondition(cmd.Cond, in)
		a.visitApart(cmd.Do, lost, in)
	case *syntax.ForClause:
		a.visitWords(cmd.Loop, in)
		a.visitApart(cmd.Do, lost, in)
	case *syntax.CaseClause:
		a.visitWords(cmd.Word, in)
		for _, item := range cmd.Items {
			a.visitApart(item.Stmts, status, in)
		}
	case *syntax.TimeClause:
		a.visitTimed(cmd, status, in)
	case *syntax.BinaryCmd:
		if isPipe(cmd) {
			return false
		}
		a.visit(cmd.X, max(status, tested), in)
		a.visitApart([]*syntax.Stmt{cmd.Y}, status, in)
	default:
		return false
	}
	return true
}

func (a *analysis) visitCondition(list []*syntax.Stmt, in scope) {
	in.ignoresErrexit = true
	a.visitApart(list, asked, in)
}

// visitUnit visits a simple command, a pipe or a subshell. A failure of these statements is what triggers -e.
func (a *analysis) visitUnit(s *syntax.Stmt, status fate, in scope) {
	if status == read && a.goesOnForReader() {
		a.checkRead(s, in)
	}
	if a.rule.Stops && a.own.errexit != off {
		a.correctErrexit(s, status, in)
	}
	in.ignoresErrexit = in.ignoresErrexit || status == read && a.own.errexit == unset
	switch cmd := s.Cmd.(type) {
	case *syntax.BinaryCmd:
		a.visitPipe(s, status, in)
	case *syntax.Subshell:
		in.inSubshell = true
		if status != asked {
			status = passed
		}
		a.visitApart(cmd.Stmts, status, in)
	default:
		a.visitWords(cmd, in)
		a.visitCall(cmd, in)
	}
}

// goesOnForReader reports whether settle turns -e off for a statement whose status the next command reads. That would also turn
// off a trap for ERR.
func (a *analysis) goesOnForReader() bool {
	return a.own.errexit == unset && a.rule.usesErrexit() && !a.trapsErrors && !a.isInside
}

// correctErrexit adds an insertion where -e alone would do the wrong thing. The text goes on after a failure that it reads
// from $?. It never goes on after a failed cd, also where bash ignores -e, because the next command would work in the wrong directory.
func (a *analysis) correctErrexit(s *syntax.Stmt, status fate, in scope) {
	var words string
	switch {
	case status == read && a.goesOnForReader():
		words = " && :" // keeps the status
		if in.isPipeStatusRead {
			words += strings.Repeat(" | :", len(listMembers(s))-1) // keeps the length of PIPESTATUS
		}
	case status != lost || in.inCrontabPipe || !calls(s.Cmd, "cd", "pushd"):
		return
	case in.inFunction && !in.inSubshell:
		words = " || return"
	case in.inFunction || in.ignoresErrexit:
		words = " || exit"
	default:
		return
	}
	a.corrections = append(a.corrections, insertion{findEnd(s), words})
}

func (a *analysis) visitCall(cmd syntax.Command, in scope) {
	switch program, args := splitCall(cmd); program {
	case "set":
		a.own.add(args)
		a.setsPipefail = a.setsPipefail || a.own.pipefail != unset
	case "wait":
		a.awaitsJob = a.awaitsJob || len(args) > 0
	case "trap":
		a.trapsErrors = a.trapsErrors || slices.Contains(args, "ERR")
	default:
		a.checkPassedFunctions(cmd, in)
	}
}

// visitWords visits the substitutions in node.
func (a *analysis) visitWords(node syntax.Node, in scope) {
	in.ignoresErrexit, in.inSubshell = true, true
	syntax.Walk(node, func(node syntax.Node) bool {
		var list []*syntax.Stmt
		switch node := node.(type) {
		case *syntax.CmdSubst:
			list = node.Stmts
		case *syntax.ProcSubst:
			list = node.Stmts
		default:
			return true
		}
		inner := in
		if inner.reprinted == nil {
			inner.reprinted = a.findReprinted(list)
		}
		a.visitApart(list, passed, inner)
		return false
	})
}

package shell

import (
	"slices"
	"strconv"
	"strings"

	"mvdan.cc/sh/v3/syntax"

	"github.com/settle-cm/settle/model"
)

// analysis has the pipes of a text, the insertions that a Rule needs, and the first conflict with that Rule. A statement is
// judged by its surroundings, the next statement and the text's own `set` before it, so a distant line does not change its meaning.
type analysis struct {
	text      string
	rule      Rule
	functions map[string]function
	own       settings // at the current statement

	// These say whether the text contains $?, crontab and <<. If not, no statement has to be searched for them.
	namesStatus, namesCrontab, hasHereDocument bool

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
	ignoresErrexit bool         // in a tested statement or a substitution, where bash ignores -e
	inFunction     bool         // the caller may test the function
	inSubshell     bool         // since the innermost function began
	inCrontabPipe  bool         // no failure counts
	reprinted      *syntax.Stmt // see findReprinted
}

// analyze returns the analysis of a text, given its syntax tree or nil.
func analyze(text string, file *syntax.File, rule Rule) *analysis {
	a := &analysis{text: text, rule: rule, own: readShebangSettings(text), isUnparsed: file == nil}
	a.setsPipefail = a.own.pipefail != unset
	if file != nil {
		a.namesStatus, a.namesCrontab = containsAny(text, "$?", "${?"), strings.Contains(text, "crontab")
		a.hasHereDocument = strings.Contains(text, "<<")
		a.noteFunctions(file)
		a.visitList(file.Stmts, passed, scope{})
	}
	return a
}

// function describes a function that the text declares.
type function struct {
	readsStatus  bool // its first command reads $?
	callsCrontab bool
	endsInExit   bool
	hasLines     bool // see analysis.hasLines
}

func (a *analysis) noteFunctions(file *syntax.File) {
	a.functions = map[string]function{}
	for node := range syntax.Preorder(file) {
		if f, ok := node.(*syntax.FuncDecl); ok && f.Name != nil {
			a.functions[f.Name.Value] = function{a.readsStatus(f.Body), a.callsCrontab(f.Body), endsIn(f.Body, "exit"), a.hasLines(f.Body)}
		}
	}
}

// hasLines reports whether node runs several commands that -e stops between, itself or in a function of the text.
func (a *analysis) hasLines(node syntax.Node) (isFound bool) {
	syntax.Walk(node, func(node syntax.Node) bool {
		if _, isSubstitution := node.(*syntax.CmdSubst); isSubstitution {
			return false
		}
		isFound = isFound || isList(node) || a.findFunction(node).hasLines
		return !isFound
	})
	return isFound
}

// findFunction returns the function that node calls, or the zero value.
func (a *analysis) findFunction(node syntax.Node) function {
	program, _ := splitCall(node)
	return a.functions[program]
}

// visitList visits statements that run one after the other. last is the fate of the whole list.
func (a *analysis) visitList(list []*syntax.Stmt, last fate, in scope) {
	for i, s := range list {
		switch {
		case i == len(list)-1:
			a.visit(s, last, in)
		case a.failsText(list[i+1]):
			a.visit(s, passed, in)
		case a.readsStatus(list[i+1]):
			a.visit(s, read, in)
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
		a.visitWords(redirect, s, in)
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
		a.visitWords(cmd.Loop, s, in)
		a.visitApart(cmd.Do, lost, in)
	case *syntax.CaseClause:
		a.visitWords(cmd.Word, s, in)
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
	if status == read && a.rule.usesErrexit() && a.hasLines(s) {
		status = passed // to let the text go on, bash would have to ignore -e in all of these lines
	}
	if a.rule.Stops && a.own.errexit != off {
		a.correctErrexit(s, status, in)
	}
	in.ignoresErrexit = in.ignoresErrexit || status == read && a.own.errexit == unset
	switch cmd := s.Cmd.(type) {
	case *syntax.BinaryCmd:
		a.visitPipe(s, status == asked, in)
	case *syntax.Subshell:
		in.inSubshell = true
		if status != asked {
			status = passed
		}
		a.visitApart(cmd.Stmts, status, in)
	default:
		a.visitWords(cmd, s, in)
		a.visitCall(cmd)
	}
}

// correctErrexit adds an insertion where -e alone would do the wrong thing. The text goes on after a failure that it reads
// from $?. It never goes on after a failed cd, also where bash ignores -e, because the next command would work in the wrong directory.
func (a *analysis) correctErrexit(s *syntax.Stmt, status fate, in scope) {
	var words string
	switch {
	case status == read && a.own.errexit == unset && a.rule.usesErrexit():
		words = " && :" // keeps the status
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

func (a *analysis) visitCall(cmd syntax.Command) {
	switch program, args := splitCall(cmd); program {
	case "set":
		a.own.add(args)
		a.setsPipefail = a.setsPipefail || a.own.pipefail != unset
	case "wait":
		a.awaitsJob = a.awaitsJob || len(args) > 0
	}
}

// visitWords visits the substitutions and the uses of PIPESTATUS in node, which is a part of statement s.
func (a *analysis) visitWords(node syntax.Node, s *syntax.Stmt, in scope) {
	in.ignoresErrexit, in.inSubshell = true, true
	syntax.Walk(node, func(node syntax.Node) bool {
		var list []*syntax.Stmt
		switch node := node.(type) {
		case *syntax.CmdSubst:
			list = node.Stmts
		case *syntax.ProcSubst:
			list = node.Stmts
		case *syntax.ParamExp:
			if node.Param != nil && node.Param.Value == "PIPESTATUS" {
				a.leavePipeBefore(s)
			}
			return true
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

// readsStatus reports whether s begins with a command that uses the status of the statement before s.
func (a *analysis) readsStatus(s *syntax.Stmt) bool {
	if !a.namesStatus {
		return false
	}
	first := findFirst(s)
	isFound := false
	syntax.Walk(first, func(node syntax.Node) bool {
		switch node := node.(type) {
		case *syntax.CmdSubst: // its later commands read the status of its earlier ones
			isFound = isFound || len(node.Stmts) > 0 && a.readsStatus(node.Stmts[0])
			return false
		case *syntax.ParamExp:
			isFound = isFound || node.Param != nil && node.Param.Value == "?"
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

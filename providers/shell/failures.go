package shell

import (
	"cmp"
	"slices"
	"strconv"

	"mvdan.cc/sh/v3/syntax"
)

// fate is what happens to the exit status of a command in a shell without options.
type fate int

const (
	reported  fate = iota // it becomes the status of the text, or the text fails anyway
	lost                  // the next command overwrites it; only -e would notice a failure
	handled               // a failure skips the rest of an && chain, or ends the text through ||
	read                  // the next command reads it from $?
	tested                // it selects a branch
	discarded             // nothing can read it, as in an argument or before `|| true`
	inList                // the command is in a list that has to run to its end; see RunsList
)

// inner returns the fate of a command that is not the last of its list, given the fate of the list.
func (f fate) inner() fate {
	switch f {
	case reported, read:
		return lost
	case handled, tested: // the shell ignores -e here
		return discarded
	}
	return f
}

// failures walks a syntax tree, and finds the first command and the first pipe that need an option, and the first exception
// to each option.
type failures struct {
	returns   []int
	functions map[string]*syntax.Stmt // the bodies, by name
	visited   map[functionCall]bool
	depth     int // the number of substitutions around the current node

	command, pipe         *syntax.Stmt
	noErrexit, noPipefail Exception
}

// functionCall identifies a visit of a function's body. Each is made once, which bounds the work and ends a recursion.
type functionCall struct {
	name string
	fate fate
}

func (f *failures) visitFile(file *syntax.File) {
	var names []string
	for node := range syntax.Preorder(file) {
		if function, ok := node.(*syntax.FuncDecl); ok && function.Name != nil {
			f.functions[function.Name.Value], names = function.Body, append(names, function.Name.Value)
		}
	}
	f.visitList(file.Stmts, reported)
	isCalled := map[string]bool{}
	for call := range f.visited {
		isCalled[call.name] = true
	}
	for _, name := range names {
		if !isCalled[name] { // a trap may call it
			f.visitFunction(name, reported)
		}
	}
}

func (f *failures) visitFunction(name string, status fate) {
	if call := (functionCall{name, status}); !f.visited[call] {
		f.visited[call] = true
		f.visit(f.functions[name], status)
	}
}

// visitList visits commands that run one after the other. last is the fate of the whole list.
func (f *failures) visitList(list []*syntax.Stmt, last fate) {
	for i, s := range list {
		if i == len(list)-1 {
			f.visit(s, last)
			return
		}
		switch next := list[i+1]; {
		case last == inList:
			f.visit(s, inList)
		case passesStatusOn(next):
			f.visit(s, last)
		case expands(f.findFirst(next), "PIPESTATUS"):
			f.noErrexit = cmp.Or(f.noErrexit, newException(ReadsStatus, next))
			f.visit(s, tested)
		case expands(f.findFirst(next), "?"):
			f.noErrexit = cmp.Or(f.noErrexit, newException(ReadsStatus, next))
			f.visit(s, read)
		case f.failsText(next) && last.inner() == lost:
			f.visit(s, reported)
		default:
			f.visit(s, last.inner())
		}
	}
}

func newException(cause Cause, node syntax.Node) Exception {
	return Exception{cause, int(node.Pos().Line())}
}

func (f *failures) visit(s *syntax.Stmt, status fate) {
	switch {
	case status == inList:
	case s.Background:
		status = f.enterSubshell(s, discarded)
	case s.Negated:
		status = tested
	}
	for _, redirect := range s.Redirs {
		f.visitWords(redirect, discarded)
	}
	f.visitCommand(s, status)
}

func (f *failures) visitCommand(s *syntax.Stmt, status fate) {
	switch cmd := s.Cmd.(type) {
	case nil, *syntax.FuncDecl:
	case *syntax.Block:
		f.visitList(cmd.Stmts, status)
	case *syntax.Subshell:
		f.visitList(cmd.Stmts, status)
	case *syntax.BinaryCmd:
		f.visitBinary(s, cmd, status)
	case *syntax.IfClause:
		for branch := cmd; branch != nil; branch = branch.Else {
			f.visitList(branch.Cond, tested)
			f.visitList(branch.Then, status)
		}
	case *syntax.WhileClause:
		f.visitList(cmd.Cond, tested)
		f.visitList(cmd.Do, status.inner())
	case *syntax.ForClause:
		f.visitWords(cmd.Loop, discarded)
		f.visitList(cmd.Do, status.inner())
	case *syntax.CaseClause:
		f.visitWords(cmd.Word, discarded)
		for _, item := range cmd.Items {
			f.visitList(item.Stmts, status)
		}
	case *syntax.TimeClause:
		if cmd.Stmt != nil {
			f.visit(cmd.Stmt, status)
		}
	default:
		f.visitSimple(s, status)
	}
}

func (f *failures) visitSimple(s *syntax.Stmt, status fate) {
	if call, ok := s.Cmd.(*syntax.CallExpr); ok && len(call.Args) == 0 { // NAME=$(…) has the status of the substitution
		f.visitWords(call, status)
		return
	}
	f.visitWords(s.Cmd, discarded)
	if program, _ := splitCall(s.Cmd); f.functions[program] != nil {
		f.visitFunction(program, status)
	} else if status == lost && mayFail(s) {
		f.command = cmp.Or(f.command, s)
	}
}

// visitWords visits the substitutions in node.
func (f *failures) visitWords(node syntax.Node, status fate) {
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
		f.depth++
		f.visitList(list, f.enterSubshell(node, status))
		f.depth--
		return false
	})
}

// enterSubshell returns the fate of the commands in a subshell whose failure may go unnoticed. If -e could end the subshell
// halfway, as in (crontab -l; echo job) | crontab -, it records the exception.
func (f *failures) enterSubshell(node syntax.Node, status fate) fate {
	runsSeveral := false
	syntax.Walk(node, func(inner syntax.Node) bool {
		program, _ := splitCall(inner)
		runsSeveral = runsSeveral || isList(inner) || f.functions[program] != nil
		_, isWord := inner.(*syntax.Word) // a substitution in a word is a subshell of its own
		return !runsSeveral && !isWord
	})
	if !runsSeveral {
		return status
	}
	f.noErrexit = cmp.Or(f.noErrexit, newException(RunsList, node))
	return inList
}

func (f *failures) visitBinary(s *syntax.Stmt, cmd *syntax.BinaryCmd, status fate) {
	if members := listMembers(cmd); members != nil {
		f.visitPipe(s, members, status)
		return
	}
	left := tested
	switch {
	case status == inList:
		left = inList
	case cmd.Op == syntax.OrStmt && calls(cmd.Y.Cmd, "true", ":"):
		left = discarded
	case status == tested, status == discarded:
	case cmd.Op == syntax.AndStmt, f.failsText(cmd.Y):
		left = handled
	}
	f.visit(cmd.X, left)
	f.visit(cmd.Y, status)
}

func (f *failures) visitPipe(s *syntax.Stmt, members []*syntax.Stmt, status fate) {
	cause := findPipeException(members)
	last := len(members) - 1
	for _, writer := range members[:last] {
		inner := f.enterSubshell(writer, discarded)
		if inner == inList {
			cause = cmp.Or(cause, PipesList)
		}
		f.visit(writer, inner)
	}
	f.visit(members[last], status)
	isPrinted := last == 1 && onlyPrints(members[0])
	switch {
	case status == discarded, isPrinted && f.depth > 0: // the reader in $(echo "$x" | cut -f 1) always reads
		return
	case status == inList:
		cause = cmp.Or(cause, PipesList)
	case status == tested:
		cause = TestsPipe
	case isPrinted:
		cause = FeedsAnswer
	case cause == 0:
		f.pipe = cmp.Or(f.pipe, s)
		if status == read { // $? misses the failure of a writer, but pipefail would silently select another branch
			cause = ReadsStatus
		}
	}
	if cause != 0 {
		f.noPipefail = cmp.Or(f.noPipefail, newException(cause, s))
	}
}

// findFirst returns the part of a statement that the shell expands first, when $? is still the status of the previous statement.
func (f *failures) findFirst(s *syntax.Stmt) syntax.Node {
	const maxSteps = 32 // a function may call itself
	for range maxSteps {
		var list []*syntax.Stmt
		switch cmd := s.Cmd.(type) {
		case *syntax.Block:
			list = cmd.Stmts
		case *syntax.Subshell:
			list = cmd.Stmts
		case *syntax.IfClause:
			list = cmd.Cond
		case *syntax.WhileClause:
			list = cmd.Cond
		case *syntax.BinaryCmd:
			list = []*syntax.Stmt{cmd.X}
		case *syntax.CaseClause:
			return cmd.Word
		case *syntax.ForClause:
			return cmd.Loop
		case *syntax.FuncDecl:
			return &syntax.Lit{}
		case *syntax.CallExpr:
			if program, _ := splitCall(cmd); f.functions[program] != nil && !expands(cmd, "?", "PIPESTATUS") {
				list = []*syntax.Stmt{f.functions[program]}
			}
		}
		if len(list) == 0 {
			break
		}
		s = list[0]
	}
	return s
}

// passesStatusOn reports whether s is `exit $?`, `return $?`, or one of them without an argument.
func passesStatusOn(s *syntax.Stmt) bool {
	program, args := splitCall(s.Cmd)
	return (program == "exit" || program == "return") && (len(args) == 0 || expands(s, "?"))
}

// failsText reports whether s ends with an `exit` or `return` that reports a failure.
func (f *failures) failsText(s *syntax.Stmt) bool {
	if block, ok := s.Cmd.(*syntax.Block); ok && len(block.Stmts) > 0 {
		return f.failsText(block.Stmts[len(block.Stmts)-1])
	}
	program, args := splitCall(s.Cmd)
	if program != "exit" && program != "return" {
		return false
	}
	if passesStatusOn(s) {
		return true
	}
	code, err := strconv.Atoi(args[0])
	return err == nil && code != 0 && !slices.Contains(f.returns, code)
}

// harmless are the commands whose failure no text has to test.
var harmless = []string{
	":", "break", "continue", "echo", "exit", "export", "local", "printf", "readonly", "return", "set", "shift", "sleep", "trap",
	"true", "umask", "unset",
}

// mayFail reports whether a simple command can fail in a way that matters. Any command that opens a file can.
func mayFail(s *syntax.Stmt) bool {
	opensFile := func(r *syntax.Redirect) bool {
		isDescriptor := r.Op == syntax.DplOut || r.Op == syntax.DplIn
		return !isDescriptor && r.Hdoc == nil && r.Word.Lit() != "/dev/null"
	}
	if slices.ContainsFunc(s.Redirs, opensFile) {
		return true
	}
	_, isDeclaration := s.Cmd.(*syntax.DeclClause)
	program, args := splitCall(s.Cmd)
	isBareWait := program == "wait" && len(args) == 0
	return !isDeclaration && !isBareWait && !slices.Contains(harmless, program)
}

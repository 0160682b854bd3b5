package shell

import (
	"cmp"

	"mvdan.cc/sh/v3/syntax"
)

// fate is what happens to the exit status of a command in a shell without options.
type fate int

const (
	reported  fate = iota // it becomes the status of the text, or the text fails anyway
	lost                  // the next command overwrites it; only -e would notice a failure
	returned              // it becomes the status of a subshell or a function call, and that status is lost
	handled               // the text reacts to a failure, as after && or ||
	read                  // the next command reads it from $?
	tested                // it selects a branch
	ignored               // nothing reads it, and the shell ignores -e, as before `|| true`
	discarded             // nothing can read it, as in an argument
	inList                // the command is in a list that has to run to its end; see RunsList
)

// inner returns the fate of a command that is not the last of its list, given the fate of the list.
func (f fate) inner() fate {
	switch f {
	case reported, returned, read:
		return lost
	case handled, tested:
		return ignored
	}
	return f
}

// enclosed returns the fate of the last command of a subshell or function, given the fate of the subshell or the call.
func (f fate) enclosed() fate {
	if f == lost {
		return returned
	}
	return f
}

// counts reports whether a failure with this fate is meant to be treated as a failure.
func (f fate) counts() bool { return f <= handled }

// failures walks a syntax tree, and finds the first command and the first pipe that need an option, and the first exception
// to each option. Once the text has set an option itself, later commands neither need that option nor are an exception to it.
type failures struct {
	returns   []int
	functions map[string]*syntax.Stmt // the bodies, by name
	visited   map[functionCall]bool
	depth     int      // the number of substitutions around the current node
	own       settings // at the current node

	command, pipe         *syntax.Stmt
	noErrexit, noPipefail Exception
	ignored               *Conflict // the first command whose failure -e would miss
	hasCheckedPipe        bool      // a pipe that needs pipefail runs while `set +e` is not in effect
}

// functionCall identifies a visit of a function's body. Each is made once, which bounds the work and ends a recursion.
type functionCall struct {
	name string
	fate fate
	own  settings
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
	if call := (functionCall{name, status, f.own}); !f.visited[call] {
		f.visited[call] = true
		f.visit(f.functions[name], status.enclosed())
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
			f.excludeErrexit(ReadsStatus, next)
			f.visit(s, tested)
		case expands(f.findFirst(next), "?"):
			f.excludeErrexit(ReadsStatus, next)
			f.visit(s, read)
		case f.failsText(next) && last.inner() == lost:
			f.visit(s, reported)
		default:
			if last.inner() == ignored && calls(s.Cmd, "cd") && f.own.errexit != off {
				f.addIgnored(InTestedList, s)
			}
			f.visit(s, last.inner())
		}
	}
}

// visitSubshell is visitList for commands whose `set` has no effect after them.
func (f *failures) visitSubshell(list []*syntax.Stmt, last fate) {
	outer := f.own
	f.visitList(list, last.enclosed())
	f.own = outer
}

func (f *failures) excludeErrexit(cause Cause, node syntax.Node) {
	if f.own.errexit == unset {
		f.noErrexit = cmp.Or(f.noErrexit, newException(cause, node))
	}
}

func (f *failures) addIgnored(cause Cause, s *syntax.Stmt) {
	if f.ignored == nil {
		f.ignored = newConflict(s, newException(cause, s), false)
	}
}

func newException(cause Cause, node syntax.Node) Exception {
	return Exception{cause, int(node.Pos().Line())}
}

func (f *failures) visit(s *syntax.Stmt, status fate) {
	if s.Negated && !s.Background && status == lost && f.own.errexit != off {
		f.addIgnored(IsNegated, s)
	}
	switch {
	case status == inList:
	case s.Background:
		status = f.enterSubshell(s, discarded)
	case s.Negated && endsInComparison(listMembers(f.findLast(s).Cmd)):
		status = tested
	case s.Negated: // the branch reacts to a failure, as in: if ! dump | gzip; then ok=0; fi
		status = handled
	}
	for _, redirect := range s.Redirs {
		f.visitWords(redirect, discarded)
	}
	outer := f.own
	f.visitCommand(s, status)
	switch s.Cmd.(type) {
	case *syntax.Block, *syntax.CallExpr:
	default: // a `set` in a branch or a loop may not have run
		f.own = outer
	}
}

func (f *failures) visitCommand(s *syntax.Stmt, status fate) {
	switch cmd := s.Cmd.(type) {
	case nil, *syntax.FuncDecl:
	case *syntax.Block:
		f.visitList(cmd.Stmts, status)
	case *syntax.Subshell:
		f.visitSubshell(cmd.Stmts, status)
	case *syntax.BinaryCmd:
		f.visitBinary(s, cmd, status)
	case *syntax.IfClause:
		for branch := cmd; branch != nil; branch = branch.Else {
			f.visitList(branch.Cond, f.judgeCondition(branch))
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
	switch program, args := splitCall(s.Cmd); {
	case f.functions[program] != nil:
		f.visitFunction(program, status)
	case program == "set":
		f.own.add(args)
	case status.enclosed() == returned && f.own.errexit == unset && mayFail(s):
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
		f.visitSubshell(list, f.enterSubshell(node, status))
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
	f.excludeErrexit(RunsList, node)
	return inList
}

func (f *failures) visitBinary(s *syntax.Stmt, cmd *syntax.BinaryCmd, status fate) {
	if members := listMembers(cmd); members != nil {
		f.visitPipe(s, members, status)
		return
	}
	if status == lost && !f.own.allowsUncheckedList(cmd) && hidesFailure(cmd) {
		f.addIgnored(PrecedesAnd, s)
	}
	f.visit(cmd.X, judgeLeft(cmd, status))
	f.visit(cmd.Y, status)
}

// judgeLeft returns the fate of the command before && or ||, given the fate of the list.
func judgeLeft(cmd *syntax.BinaryCmd, status fate) fate {
	left := handled
	switch isOr := cmd.Op == syntax.OrStmt; {
	case status == inList:
		left = inList
	case isOr && calls(cmd.Y.Cmd, "true", ":"):
		left = ignored
	case status == tested, status == ignored, status == discarded:
		left = tested
	case isOr && onlyPrints(cmd.Y): // a default value
		left = tested
	}
	return left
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

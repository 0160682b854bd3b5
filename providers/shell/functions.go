package shell

import (
	"strings"

	"mvdan.cc/sh/v3/syntax"

	"github.com/settle-cm/settle/model"
)

// function describes a function that a text declares.
type function struct {
	body         *syntax.Stmt
	readsStatus  bool // its first command reads $? or PIPESTATUS
	namesStatus  bool // any of its commands may read $?
	runsVariable bool // it may run an argument as a command, as "$@" does
	callsCrontab bool
	endsInExit   bool

	isSearched bool      // findIgnoredIn has set ignored, or is about to
	ignored    *Conflict // see findIgnored
}

func (a *analysis) noteFunctions(file *syntax.File) {
	a.functions = map[string]*function{}
	for node := range syntax.Preorder(file) {
		if f, ok := node.(*syntax.FuncDecl); ok && f.Name != nil {
			a.functions[f.Name.Value] = &function{
				body: f.Body, readsStatus: a.readsStatus(f.Body) || a.readsPipeStatus(f.Body),
				namesStatus:  strings.Contains(a.text[f.Pos().Offset():f.End().Offset()], "$?"),
				runsVariable: contains(f.Body, a.runsVariable),
				callsCrontab: a.callsCrontab(f.Body), endsInExit: endsIn(f.Body, "exit"),
			}
		}
	}
}

// runsVariable reports whether node is a command whose program comes from an expansion, or calls a function with such a command.
func (a *analysis) runsVariable(node syntax.Node) bool {
	program, _ := splitCall(node)
	return program == model.PlaceholderByte || program == "eval" || a.findFunction(node).runsVariable
}

// findFunction returns the function that node calls, or the zero value.
func (a *analysis) findFunction(node syntax.Node) function {
	program, _ := splitCall(node)
	if f := a.functions[program]; f != nil {
		return *f
	}
	return function{}
}

// checkRead records a Conflict if s, whose status the next command reads, would go on after a failure of one of its own commands.
// To let the text read that status, bash has to ignore -e in all of s.
func (a *analysis) checkRead(s *syntax.Stmt, in scope) {
	if a.conflict == nil && !in.ignoresErrexit && !in.inCrontabPipe {
		a.conflict = a.findIgnored(s)
	}
}

// checkPassedFunctions is checkRead for the functions among the arguments of a function that runs its arguments and reads $?,
// as in `retry deploy`.
func (a *analysis) checkPassedFunctions(cmd syntax.Command, in scope) {
	if f := a.findFunction(cmd); !f.runsVariable || !f.namesStatus || !a.goesOnForReader() || in.ignoresErrexit {
		return
	}
	_, args := splitCall(cmd)
	for _, arg := range args {
		if a.conflict == nil {
			a.conflict = a.findIgnoredIn(a.functions[arg])
		}
	}
}

// findIgnored returns a Conflict for the first command whose failure only -e would notice, in s or in a function that s calls.
func (a *analysis) findIgnored(s *syntax.Stmt) *Conflict {
	inside := &analysis{
		text: a.text, rule: Rule{ChecksPipes: true, Stops: true}, functions: a.functions, isInside: true,
		namesStatus: a.namesStatus, namesPipeStatus: a.namesPipeStatus, namesCrontab: a.namesCrontab,
	}
	inside.visit(s, passed, scope{})
	found := inside.conflict
	syntax.Walk(s, func(node syntax.Node) bool {
		if program, _ := splitCall(node); found == nil {
			found = a.findIgnoredIn(a.functions[program])
		}
		_, isSubstitution := node.(*syntax.CmdSubst) // bash ignores -e there in any case
		return found == nil && !isSubstitution
	})
	return found
}

// findIgnoredIn is findIgnored for the body of f, which may be nil.
func (a *analysis) findIgnoredIn(f *function) *Conflict {
	if f == nil {
		return nil
	}
	if !f.isSearched {
		f.isSearched = true // first, because f may call itself
		f.ignored = a.findIgnored(f.body)
	}
	return f.ignored
}

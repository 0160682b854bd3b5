package eval

import (
	"fmt"
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/budget"
)

// startsShell matches a command line that passes a script to a shell, such as sh -ec '…'.
var startsShell = model.Pattern(`sh\s+(-\w+\s+(\w+\s+)?)*-\w*c\s`)

// NoteShellVariables adds a note for ${NAME} in a shell command of body, if the manifest declares NAME and neither the
// script nor its environment sets it. The shell expands it to nothing, so rm -rf releases/${old} deletes every release.
func (e *Env) NoteShellVariables(f Frame, body *model.Body, script model.Value) {
	if e.ccm || f.File.IsJinja {
		return
	}
	if !strings.Contains(script.Text, "${") || !e.sink.Spend(script.Pos, budget.TextBytes, regexpCost*len(script.Text)) {
		return
	}
	usesShell := body.Text("provider") == "shell" || body.Has("shell")
	isQuoted := startsShell().MatchString(script.Text)
	if !usesShell && !isQuoted {
		return
	}
	for _, name := range e.names(f).FindUnsetInScript(script.Text, isQuoted) {
		if !e.isInEnvironment(body, name) {
			e.sink.Note(f.Problem(script.Pos, "the shell expands ${"+name+"} to nothing, unless something sets it",
				fmt.Sprintf("write ${var.%s} for the manifest's variable, or ${%[1]s:?} for the shell's", name)))
		}
	}
}

// isInEnvironment reports whether the commands of body declare or inherit an environment variable.
func (e *Env) isInEnvironment(body *model.Body, name string) bool {
	if slices.ContainsFunc(body.Values["environment"].Pairs, func(p model.Pair) bool { return p.Key == name }) {
		return true
	}
	inherits := !body.CleanEnv && !body.Has("user")
	return inherits && slices.ContainsFunc(e.environ.List, func(pair string) bool { return strings.HasPrefix(pair, name+"=") })
}

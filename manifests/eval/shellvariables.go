package eval

import (
	"fmt"
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/budget"
)

// RefuseShellVariables refuses ${NAME} in a shell command of body, if the manifest declares NAME and neither the script nor
// its environment sets it. The shell would expand it to nothing, so rm -rf releases/${old} would delete every release.
func (e *Env) RefuseShellVariables(f Frame, body *model.Body, script model.Value) {
	if e.ccm || f.File.IsJinja {
		return
	}
	if !strings.Contains(script.Text, "${") || !e.sink.Spend(script.Pos, budget.TextBytes, regexpCost*len(script.Text)) {
		return
	}
	isShell := func(word model.Value) bool { return strings.HasSuffix(word.Text, "sh") }
	if body.Has("shell") && !slices.ContainsFunc(body.Each("shell"), isShell) { // another language, such as JavaScript
		return
	}
	usesShell := body.Text("provider") == "shell" || body.Has("shell")
	for _, name := range e.names(f).FindUnsetInScript(maskValues(script), usesShell) {
		if !e.isInEnvironment(body, name) {
			e.sink.Refuse(f.Problem(script.Pos, "nothing sets the shell variable in ${"+name+"}",
				fmt.Sprintf("write ${var.%s} for the manifest's variable, or ${%[1]s:?} for the shell's", name)))
		}
	}
}

// maskValues returns the code of a script, with a plain word in place of each value that settle quotes.
func maskValues(script model.Value) string {
	var code strings.Builder
	values := script.Placeholders.Each()
	for i, piece := range strings.Split(script.Template(), model.PlaceholderByte) {
		switch {
		case i == 0:
		case i <= len(values) && values[i-1].Raw:
			code.WriteString(values[i-1].Text)
		default:
			code.WriteString("value")
		}
		code.WriteString(piece)
	}
	return code.String()
}

// isInEnvironment reports whether the commands of body declare or inherit an environment variable.
func (e *Env) isInEnvironment(body *model.Body, name string) bool {
	if slices.ContainsFunc(body.Values["environment"].Pairs, func(p model.Pair) bool { return p.Key == name }) {
		return true
	}
	inherits := !body.CleanEnv && !body.Has("user")
	hasName := func(pair string) bool { return strings.HasPrefix(pair, name+"=") }
	return inherits && (slices.ContainsFunc(e.environ.List, hasName) || slices.ContainsFunc(body.Dotenv.ListEnviron(), hasName))
}

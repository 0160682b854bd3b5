package expressions

import (
	"slices"
	"strings"

	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/manifests/parse"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/value"
)

var (
	lookupCall    = model.Pattern(`\bjinja\.(lookup|query|q)\(`)
	escapedOrPath = model.Pattern(`^\$(\$|\{[A-Za-z_]\w*\.)`)
	bareLookup    = model.Pattern(`\$?\$\{\s*(lookup|query|q)\(\s*["'](ansible\.builtin\.)?(file|template|fileglob|vars)["']\s*,`)
	innerCall     = model.Pattern(`\$?\$\{[^${}\n]*\bjinja\.\w+\(`)
)

// HasLookup reports whether text may call a Jinja lookup, which can read variables that the expression does not mention.
func HasLookup(text string) bool {
	return strings.Contains(text, value.JinjaPrefix) && lookupCall().MatchString(text)
}

// HasLookupIn reports whether HasLookup is true for n or any node below it.
func HasLookupIn(n *yaml.Node) bool {
	n = parse.Target(n)
	return HasLookup(n.Value) || slices.ContainsFunc(n.Content, HasLookupIn)
}

// FindIdleCall returns the offset of the first ${…} that calls jinja.NAME or a lookup but is left unevaluated, or -1.
func FindIdleCall(text string) (int, model.Advice) {
	if !strings.Contains(text, value.JinjaPrefix) {
		return findBareLookup(text)
	}
	for _, m := range innerCall().FindAllStringIndex(text, -1) {
		if !escapedOrPath().MatchString(text[m[0]:m[1]]) && value.ScanOperands(text[m[0]:]) == nil {
			return m[0], model.Advice{
				Message:    value.Short(text[m[0]:m[1]]) + "…} stays as it is, because it names no value and does not begin with its call of jinja",
				Suggestion: `begin with that call, as in ${jinja.lookup("file", "motd") | upper()}`,
			}
		}
	}
	return findBareLookup(text)
}

// findBareLookup finds a ${lookup(…)} that lacks the "jinja." prefix.
func findBareLookup(text string) (int, model.Advice) {
	if !strings.Contains(text, "(") {
		return -1, model.Advice{}
	}
	for _, m := range bareLookup().FindAllStringSubmatchIndex(text, -1) {
		if function := text[m[2]:m[3]]; text[m[0]+1] != '$' && value.ScanOperands(text[m[0]:]) == nil {
			return m[0], model.Advice{Message: "${" + function + "(…)} is not an expression and stays as it is", Suggestion: "write ${jinja." + function + "(…)}"}
		}
	}
	return -1, model.Advice{}
}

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

// HasLookup reports whether a text may call a lookup of Jinja, which can read values that the code does not name.
func HasLookup(text string) bool {
	return strings.Contains(text, value.JinjaPrefix) && lookupCall().MatchString(text)
}

// HasLookupIn is HasLookup for a node and its children.
func HasLookupIn(n *yaml.Node) bool {
	n = parse.Target(n)
	return HasLookup(n.Value) || slices.ContainsFunc(n.Content, HasLookupIn)
}

// FindIdleCall returns the offset of the first ${…} that stays text although it calls jinja.NAME or a lookup, and -1 without one.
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

// findBareLookup is FindIdleCall for a lookup without its prefix.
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

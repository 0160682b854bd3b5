package value

import "strings"

// JinjaPrefix precedes the name of a Jinja filter or lookup that an expression calls.
const JinjaPrefix = "jinja."

// callsJinja reports whether text begins with a jinja.NAME call.
func callsJinja(text string) bool {
	call, ok := strings.CutPrefix(text, JinjaPrefix)
	return ok && functionAt(call) != ""
}

// wrapsLookup reports whether code is a call of a settle function that contains a Jinja lookup.
func wrapsLookup(code string) bool {
	hasCall := func(name string) bool { return strings.Contains(code, JinjaPrefix+name+"(") }
	return IsFunction(functionAt(code)) && (hasCall("lookup") || hasCall("query") || hasCall("q"))
}

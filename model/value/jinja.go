package value

import "strings"

// JinjaPrefix stands before the name of a filter or a lookup of Jinja that code calls.
const JinjaPrefix = "jinja."

// callsJinja reports whether a text begins with such a call.
func callsJinja(text string) bool {
	call, ok := strings.CutPrefix(text, JinjaPrefix)
	return ok && functionAt(call) != ""
}

// wrapsLookup reports whether code is the call of one of our functions with a lookup inside.
func wrapsLookup(code string) bool {
	hasCall := func(name string) bool { return strings.Contains(code, JinjaPrefix+name+"(") }
	return IsFunction(functionAt(code)) && (hasCall("lookup") || hasCall("query") || hasCall("q"))
}

package value

import "strings"

// JinjaPrefix stands before the name of a filter or a lookup of Jinja that code calls.
const JinjaPrefix = "jinja."

// callsJinja reports whether a text begins with such a call.
func callsJinja(text string) bool {
	call, ok := strings.CutPrefix(text, JinjaPrefix)
	return ok && functionAt(call) != ""
}

package levels

import (
	"regexp"
	"slices"
	"strings"

	"github.com/settle-cm/settle/model/value"
)

// LimitToEnums records which levels the hierarchy can select if its variables keep to their `enum`. listEnum returns the
// values that a variable allows, or nil if it allows any value.
func (h *Hierarchy) LimitToEnums(listEnum func(variable string) []string) {
	matchEnum := func(x *value.Expr) string {
		if x.Root != "var" || x.Code != "" || len(x.Path) != 1 {
			return anyText
		}
		values := listEnum(x.Path[0])
		if values == nil {
			return anyText
		}
		var choices []string
		for _, text := range values {
			choices = append(choices, regexp.QuoteMeta(text))
		}
		if x.HasDefault {
			choices = append(choices, regexp.QuoteMeta(x.Default))
		}
		return "(?:" + strings.Join(choices, "|") + ")"
	}
	for _, n := range h.Order {
		if p, err := regexp.Compile(levelPattern(n.Value, matchEnum)); err == nil { // compiling fails for invalid UTF-8 or a huge enum
			h.selectable = append(h.selectable, p)
		}
	}
}

// isOutsideEnums reports whether level has the form of a hierarchy entry, but no value of an `enum` selects it.
func (h *Hierarchy) isOutsideEnums(level string) bool {
	if len(h.selectable) < len(h.Order) { // some entry has no pattern, so it may select any level
		return false
	}
	return h.mayHold(level) && !slices.ContainsFunc(h.selectable, func(p *regexp.Regexp) bool { return p.MatchString(level) })
}

package entry

import (
	"slices"
	"strconv"
	"strings"

	"github.com/settle-cm/settle/model"
)

// RefuseValue is Refuse for a problem of a value. uses are the expressions of its resource:
// the message names those that the value came from.
func (s *Sink) RefuseValue(p model.Problem, uses []model.ValueUse) {
	if !isFull(s.problems) && !s.stopped {
		s.Refuse(attribute(p, s.uses.find(uses, p.Pos)))
	}
}

// WarnValue is Warn for a value, as RefuseValue is Refuse.
func (s *Sink) WarnValue(p model.Problem, uses []model.ValueUse) {
	if !isFull(s.warnings) && !s.stopped {
		s.Warn(attribute(p, s.uses.find(uses, p.Pos)))
	}
}

// attribute returns a problem whose message names the expressions that the value
// at its place came from: without them a reader looks for the wrong text in vain.
func attribute(p model.Problem, uses []model.ValueUse) model.Problem {
	p.Values = JoinValues(uses, p.Pos)
	if len(uses) == 0 || strings.HasPrefix(p.Message, "$") || strings.HasPrefix(p.Message, "{{") {
		return p // the message is about one expression alone
	}
	prefix, _ := strconv.QuotedPrefix(p.Message)
	quoted, _ := strconv.Unquote(prefix) // "" when the message does not begin with a part of the value
	if strings.HasSuffix(p.Message, "got several") {
		quoted = "\n" // several lines
	}
	isWhole := slices.ContainsFunc(uses, func(u model.ValueUse) bool { return u.Pos == p.Pos && u.Value == quoted })
	var from []string
	for _, u := range uses {
		if u.Pos != p.Pos || slices.Contains(from, u.Expression) || !concerns(quoted, u.Value) || isWhole && u.Value != quoted {
			continue
		}
		if strings.Contains(p.Message, u.Expression) {
			return p // it names its expression already, and the others may have no part in it
		}
		from = append(from, u.Expression)
	}
	switch all := strings.Join(from, ", "); {
	case len(from) == 0:
	case strings.HasSuffix(p.Message, `"`) || strings.Contains(p.Message, ", got "):
		p.Message += " from " + all
	default:
		p.Message += " (from " + all + ")"
	}
	return p
}

// JoinValues returns the values of the expressions at a place, for model.Problem.Values.
func JoinValues(uses []model.ValueUse, pos model.Pos) string {
	var b strings.Builder
	for _, u := range uses {
		if u.Pos == pos {
			b.WriteString(u.Value + "\n")
		}
	}
	return b.String()
}

// concerns reports whether a quoted part of a text may come from a value. The value of a
// secret is not known.
func concerns(quoted, value string) bool {
	return strings.Contains(quoted, value) || strings.Contains(value, quoted) || value == "***"
}

// usesByPlace finds the expressions at a place. One resource may have hundreds of thousands
// of expressions and as many problems: comparing each with each would take minutes.
type usesByPlace struct {
	of []model.ValueUse
	at map[model.Pos][2]int // the first expression of a place in of, and the one behind its last
}

// find returns a part of uses with all expressions at a place, and perhaps others.
func (u *usesByPlace) find(uses []model.ValueUse, pos model.Pos) []model.ValueUse {
	if len(uses) < 50 { // an index would take longer
		return uses
	}
	if len(u.of) == 0 || len(u.of) > len(uses) || &u.of[0] != &uses[0] {
		u.at, u.of = map[model.Pos][2]int{}, nil
	}
	for n := len(u.of); n < len(uses); n++ {
		part, known := u.at[uses[n].Pos]
		if !known {
			part[0] = n
		}
		u.at[uses[n].Pos] = [2]int{part[0], n + 1}
	}
	u.of = uses
	part := u.at[pos]
	return uses[part[0]:part[1]]
}

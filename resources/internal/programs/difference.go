package programs

import (
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/program"
	"github.com/settle-cm/settle/model/value"
)

// This file shows how a property differs.

// shortValue is the length up to which a value stands in the reason. A longer one goes to the diff.
const shortValue = 64

// isShown reports whether the plan of a new object names a property. The id has the name already.
func (r *resource) isShown(p program.Property, declared any) bool {
	if r.Keys != "" && p.Name == propertyKey { // the diff has the fingerprints
		return false
	}
	if p.Name == propertyName || slices.Contains(r.Identity, p.Name) {
		return toText(declared) != r.Name
	}
	return r.isCompared(p)
}

// showDifference adds the cause for a property, and lines of the diff where its values are long.
func (r *resource) showDifference(c *change, p program.Property, current, want []string) {
	declared, _ := r.valueOf(p.Name)
	current, want = hideCredentials(current), hideCredentials(want)
	from, to := strings.Join(current, ", "), strings.Join(want, ", ")
	isShort := func(text string) bool { return len(text) <= shortValue && !strings.Contains(text, "\n") }
	switch {
	case c.Action == model.ActionCreate && (to == "" || to == "{}"):
	case p.Secret, r.hasOtherSecret(declared), slices.Contains(r.onceSecret, p.Name): // the former value may hold a former secret
		c.Differs(p.Name, "", "")
	case current == nil && c.Action != model.ActionCreate && p.Type != value.List: // the program has judged it
		c.Differs(p.Name, "", "")
	case from == to && strings.Contains(to, "://"): // only the credentials differ
		c.Differs(p.Name, "", "")
	case isShort(from) && isShort(to):
		c.Differs(p.Name, from, to)
	default:
		c.Differs(p.Name, "", "")
		showItems(c, "-", p.Name, current, want)
		showItems(c, "+", p.Name, want, current)
	}
}

// showItems adds a line to the diff for each of the items that the other side lacks.
func showItems(c *change, sign, property string, items, other []string) {
	for _, item := range items {
		if item == "" || slices.Contains(other, item) {
			continue
		}
		for line := range strings.Lines(item) {
			c.Show(sign, property+": "+strings.TrimSuffix(line, "\n"))
		}
	}
}

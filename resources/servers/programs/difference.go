package programs

import (
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/program"
	"github.com/settle-cm/settle/model/value"
)

// This file formats the difference between a property's current and declared values.

// shortValue is the maximum length of a value shown in a change's reason. Longer values go in the diff.
const shortValue = 64

// isShown reports whether the plan for a new object lists property p. A value that repeats the resource's name is omitted.
func (r *resource) isShown(p program.Property, declared any) bool {
	if r.Keys != "" && p.Name == propertyKey { // the diff has the fingerprints
		return false
	}
	if p.Name == propertyName || slices.Contains(r.Identity, p.Name) {
		return toText(declared) != r.Name
	}
	return r.isCompared(p)
}

// showDifference records that property p differs, and adds diff lines if its values are long.
func (r *resource) showDifference(c *change, p program.Property, current, want []string) {
	declared, _ := r.valueOf(p.Name)
	current, want = hideCredentials(current), hideCredentials(want)
	from, to := strings.Join(current, ", "), strings.Join(want, ", ")
	isShort := func(text string) bool { return len(text) <= shortValue && !strings.Contains(text, "\n") }
	switch {
	case c.Action == model.ActionCreate && (to == "" || to == "{}"):
	case p.Secret, r.hasOtherSecret(declared), slices.Contains(r.onceSecret, p.Name): // the old value may contain an old secret
		c.Differs(p.Name, "", "")
	case current == nil && c.Action != model.ActionCreate && p.Type != value.List: // `get` printed `@differs`, but no value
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

// showItems adds a diff line for each item that is not in other.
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

package mapuse

import "github.com/settle-cm/settle/manifests/outside"

// rateIndirect changes Looped to Computed in each use that other code may skip. A loop counts only if it is in a resource's
// own property or template, and not in a variable or an included template.
func (s search) rateIndirect(uses []Use) []Use {
	for _, u := range uses {
		for n, by := range u.selectors {
			if by.reach == Looped && u.passage != nil && s.mayBeSkipped(u.passage, by.loop != "") {
				u.selectors[n].reach = Computed
			}
		}
	}
	return uses
}

// mayBeSkipped implements rateIndirect for the passage of a use. isJinjaLoop is false for a `for_each`.
func (s search) mayBeSkipped(p *outside.Passage, isJinjaLoop bool) bool {
	if p.Line != 0 { // a template has no line
		name, _ := findName(p)
		return name != "" && isJinjaLoop
	}
	for n := range s.passages {
		user := &s.passages[n]
		if user != p && mayRender(user.Text, p.File) && includeTag().MatchString(user.Text) {
			return true
		}
	}
	return false
}

package model

import "cmp"

var plainVerbs = Verbs{
	ActionCreate: {"create", "created"}, ActionChange: {"change", "changed"}, ActionRemove: {"remove", "removed"}, ActionCheck: {"check", "changed"},
}

// oldVerbs are those of reports that were stored before results had a verb, by type.
var oldVerbs = map[string]Verbs{
	"package": {ActionCreate: {"install", "installed"}},
	"service": {ActionCreate: {"start", "started"}, ActionRemove: {"stop", "stopped"}},
}

// choose returns the verb for an action. It is empty for a type without verbs of its own.
func (v Verbs) choose(a Action) Verb {
	if v == nil {
		return Verb{}
	}
	return cmp.Or(v[a], plainVerbs[a])
}

// ShownVerb returns the verb that people read for the action of a resource. It is empty for a
// command, which is run, whatever it creates.
func (r *ResourceReport) ShownVerb() Verb {
	own := cmp.Or(r.Verb, oldVerbs[r.Type].choose(r.Action))
	if own.Past != "" || r.Command != "" && r.Action != ActionCheck {
		return own
	}
	return plainVerbs[r.Action]
}

package model

import "cmp"

var plainVerbs = Verbs{
	ActionCreate: {"create", "created"}, ActionChange: {"change", "changed"}, ActionRemove: {"remove", "removed"}, ActionCheck: {"check", "changed"},
}

// typeVerbs supplies the verbs, by resource type, for a result without a Verb, such as a removal or a step of a rollback.
var typeVerbs = map[string]Verbs{
	"package": {ActionCreate: {"install", "installed"}},
	"service": {ActionCreate: {"start", "started"}, ActionRemove: {"stop", "stopped"}},
}

// choose returns the verb for an action, falling back to the default verb. It returns the zero Verb if v is nil.
func (v Verbs) choose(a Action) Verb {
	if v == nil {
		return Verb{}
	}
	return cmp.Or(v[a], plainVerbs[a])
}

// ShownVerb returns the verb to display for the resource's action. It is empty for a command, which is always shown as run,
// whatever it creates.
func (r *ResourceReport) ShownVerb() Verb {
	own := cmp.Or(r.Verb, typeVerbs[r.Type].choose(r.Action))
	if own.Past != "" || r.Command != "" && r.Action != ActionCheck {
		return own
	}
	return plainVerbs[r.Action]
}

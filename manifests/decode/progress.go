package decode

import (
	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/manifests/eval"
	"github.com/settle-cm/settle/manifests/outside"
	"github.com/settle-cm/settle/manifests/parse"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/value"
)

// noteProgress records for outside.Progress which properties of a resource are evaluated completely. properties may be nil.
func (d *decoder) noteProgress(frame eval.Frame, properties *yaml.Node, body *model.Body, r *resource) {
	if !d.env.TracksProgress() || properties == nil {
		return
	}
	isUndecided := d.env.OffCause(r.off).IsUndecided
	lacksValue := d.lacksValue(r, isUndecided)
	for key, under := range parse.Pairs(properties) {
		name := key.Value
		isKnown := !isUndecided && !frame.File.IsJinja && body.Has(name) && !r.wrong[name] && name != "with" && name != "for_each"
		if state := r.chooseState(name, lacksValue && !isKnown); state == outside.Finished {
			d.env.NoteProperty(frame.File, under, state)
		} else {
			d.notePending(frame, name, under, state)
		}
	}
}

// chooseState returns the state of a property of r. isUnknown means that the property lacks a value.
func (r *resource) chooseState(name string, isUnknown bool) outside.PassageState {
	switch isConditional := len(r.deciding) > 0; {
	case isConditional && (name == "when" || isUnknown):
		return outside.Undecided
	case isConditional && r.off == "":
		return outside.Conditional
	case isUnknown:
		return outside.Pending
	}
	return outside.Finished
}

// lacksValue reports whether a resource is incomplete. If a foreign load lacks only built-in facts, a later load with those
// facts evaluates the rest.
func (d *decoder) lacksValue(r *resource, isUndecided bool) bool {
	waits := len(r.deciding) > 0 || r.found.ListUnreadFacts() != nil
	return (waits || !d.env.IsForeign()) && (isUndecided || r.off == "" && len(r.wrong) > 0)
}

// notePending records a property that is not Finished, and the template that it names.
func (d *decoder) notePending(frame eval.Frame, name string, under *yaml.Node, state outside.PassageState) {
	d.env.NoteProperty(frame.File, under, state)
	if under = parse.Target(under); (name == "jinja" || name == "template") && under.Kind == yaml.ScalarNode {
		if path := d.nameAsFarAsKnown(frame.In(name), under).Text; !value.HasExpression(path) {
			d.env.NotePendingTemplate(frame.In(name), path, state)
		}
	}
}

// noteResult adds a resource or a check to outside.Progress.Digest.
func (d *decoder) noteResult(frame eval.Frame, r *resource) {
	if d.env.TracksProgress() {
		d.env.NoteResult(frame.ID, r.off != "", d.body.Values)
	}
}

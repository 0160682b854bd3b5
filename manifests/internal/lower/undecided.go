package lower

import (
	"slices"

	"github.com/settle-cm/settle/manifests/eval"
	"github.com/settle-cm/settle/manifests/internal/ownfacts"
	"github.com/settle-cm/settle/model"
)

// awaitCondition makes a shared resource wait for the facts that decide one of two declarations, if that one would
// change it. Before edition 3 it waits only to join a list: a fact may require the resource.
func (l *lowering) awaitCondition(first, r *resource) {
	undecided, certain := first, r
	if r.IsUndecided() {
		undecided, certain = r, first
	}
	if !undecided.IsUndecided() || certain.IsUndecided() {
		return
	}
	for i := range undecided.Values {
		p, v := r.Vocabulary.ByName[undecided.Values[i].Name], &undecided.Values[i].Value
		switch {
		case !certain.isChangedBy(undecided, p, v):
		case r.Base.Edition >= 3 || p.Adds && certain.Get(p.Name) != nil:
			first.Found.Add(eval.Found{Missing: ownfacts.Unread(undecided.ListWaits()...)})
			return
		default:
			l.sink.Note(undecided.Frame.In(p.Name).Problem(v.Pos, "the shared resource may get this value even where a fact turns this declaration off",
				"with edition: 3, it waits for the fact"))
		}
	}
}

// isChangedBy reports whether a property of another declaration makes the resource do something else.
func (r *resource) isChangedBy(other *resource, p *model.Property, v *model.Value) bool {
	isAside := p.Kind == model.Refs || p.Purpose == model.ForValues || slices.Contains(r.Vocabulary.Identity, p.Name)
	if isAside || slices.Contains([]string{"when", "control", "tags", "description", "alias"}, p.Name) {
		return false
	}
	ours, rival := r.findRival(p)
	if ours == nil {
		return v.Text != p.Neutral && v.Text != p.Default || v.Shape != model.Scalar || isContent(p)
	}
	return spell(r.Declaration, rival, ours) != spell(other.Declaration, p, v)
}

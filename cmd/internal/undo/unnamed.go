package undo

import (
	"slices"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/value"
)

// MayHaveUnnamed reports whether a held resource may be missing from whole only because a value in its name is
// unknown. That happens to a command with `on_request` in a run that does not request it, and to a call with values.
func (h *Hold) MayHaveUnnamed(whole *model.Manifest) bool {
	ids := h.ListChanged()
	return h.HasAbsentCall(whole) || slices.ContainsFunc(whole.Resources, func(r model.Resource) bool {
		if _, waits := r.Spec.(*model.Waiting); !waits {
			return false
		}
		matches := value.NewMatcher(r.ID())
		return slices.ContainsFunc(ids, func(id string) bool { return id != r.ID() && matches(id) })
	})
}

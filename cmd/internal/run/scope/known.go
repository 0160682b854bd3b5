package scope

import (
	"github.com/settle-cm/settle/cmd/internal/health"
	"github.com/settle-cm/settle/model"
)

// IsKnown reports whether an earlier apply, which was not undone, has created a resource, has seen to a service,
// or has asked a check. Only one goroutine may call it.
func (r *Run) IsKnown(id string) bool {
	if r.known == nil {
		r.known = r.listKnown()
	}
	return r.known[id]
}

func (r *Run) listKnown() map[string]bool {
	known := map[string]bool{}
	if r.State().Dir == "" {
		return known
	}
	for _, c := range r.Memory.Creations {
		known[c.ID] = true
	}
	if stored := health.DecodeQuestions(r.State().ReadQuestions()); stored != nil {
		for _, q := range stored.Questions {
			known[q.ID] = true
		}
	}
	return known
}

// MarkKnown tells the resources of roles whether they are known, so that a report does not call a repair an addition.
func (r *Run) MarkKnown(resources []model.Resource) {
	for i := range resources {
		resources[i].IsKnown = resources[i].Role != nil && r.IsKnown(resources[i].ID())
	}
}

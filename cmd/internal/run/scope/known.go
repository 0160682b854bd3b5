package scope

import (
	"github.com/settle-cm/settle/cmd/internal/health"
	"github.com/settle-cm/settle/model"
)

// IsKnown reports whether an earlier apply that was not rolled back created the resource, managed the service or ran the
// health check with this id. It is not safe for concurrent use.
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

// MarkKnown sets IsKnown on the resources that belong to a role, so that the report does not show a drift correction as an
// addition.
func (r *Run) MarkKnown(resources []model.Resource) {
	for i := range resources {
		resources[i].IsKnown = resources[i].Role != nil && r.IsKnown(resources[i].ID())
	}
}

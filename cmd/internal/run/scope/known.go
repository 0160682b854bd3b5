package scope

import "github.com/settle-cm/settle/cmd/internal/health"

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

package scope

import (
	"slices"
	"sync"

	"github.com/settle-cm/settle/model"
)

// unmetList collects the unmet differences that belong to no result of a resource.
type unmetList struct {
	mu    sync.Mutex
	items []model.Problem
}

// AddUnmet records a difference that the run cannot repair. id need not name a declared resource. After the health
// checks, the run reports it as the failed check model.CheckUnmet + id. AddUnmet is safe for concurrent use.
func (r *Run) AddUnmet(id string, pos model.Pos, text string) {
	r.unmet.mu.Lock()
	defer r.unmet.mu.Unlock()
	r.unmet.items = append(r.unmet.items, model.Problem{Pos: pos, ID: id, Message: text})
}

// ListUnmet returns the differences that AddUnmet has recorded. They are not redacted.
func (r *Run) ListUnmet() []model.Problem {
	r.unmet.mu.Lock()
	defer r.unmet.mu.Unlock()
	return slices.Clone(r.unmet.items)
}

package engine

import "github.com/settle-cm/settle/model"

// ListOrder returns the indexes of the plan's resources in the order in which Run starts them with one job. It differs from
// Manifest.Order if a selection has dropped a resource that delayed another resource.
func ListOrder(plan *model.Plan) []int {
	w := newWalk(plan, Options{})
	order := make([]int, 0, len(w.nodes))
	for !w.ready.isEmpty() {
		n := w.ready.take()
		order = append(order, n)
		w.release(n)
	}
	return order
}

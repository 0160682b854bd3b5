package render

import (
	"cmp"
	"slices"

	"github.com/settle-cm/settle/model"
)

// listInOrder returns the indexes of r.Resources. The resources of a plan are sorted into the order of the apply,
// so that a reviewer can check that order. A resource without a position, such as a hook of a rollout, keeps its place.
func listInOrder(r *model.Report) []int {
	order, numbered := make([]int, len(r.Resources)), []int(nil)
	for i := range order {
		order[i] = i
		if r.Resources[i].Brief.Position > 0 {
			numbered = append(numbered, i)
		}
	}
	byPosition := func(a, b int) int { return cmp.Compare(r.Resources[a].Brief.Position, r.Resources[b].Brief.Position) }
	for k, i := range slices.SortedFunc(slices.Values(numbered), byPosition) {
		order[numbered[k]] = i
	}
	return order
}

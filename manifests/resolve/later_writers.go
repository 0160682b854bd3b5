package resolve

import (
	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/model"
)

// markLaterWriters sets fileset.Input.LaterWriters from the dependencies that join has dropped. If two commands matched each
// other's stamp file, each would otherwise make the other run again in every apply.
func (e *outputEdges) markLaterWriters(in entry.Entries, readers []entry.ReadPath) {
	dropped := map[int][]string{}
	waiter := make([]int, len(in.Resources)) // 1 + the index of the latest reader that waits for each resource
	current := -1
	for _, rank := range []int{rankEarlier, rankLater} {
		for _, edge := range e[rank][model.ByInputs] { // the edges of a reader are adjacent
			reader, writer := edge[0], edge[1]
			if reader != current {
				current = reader
				for _, up := range in.Resources[reader].Upstream {
					waiter[up.On] = reader + 1
				}
			}
			if waiter[writer] != reader+1 {
				dropped[reader] = append(dropped[reader], in.IDs[writer])
			}
		}
	}
	for _, r := range readers {
		r.Input.LaterWriters = dropped[r.Resource]
	}
}

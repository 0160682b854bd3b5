package resolve

import (
	"path/filepath"
	"slices"
	"strings"

	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/graph"
)

// listUpstream returns the graph of the resources, with room for more edges.
func listUpstream(resources []model.Resource) [][]int {
	upstream := make([][]int, len(resources))
	for n := range upstream {
		edges := resources[n].Upstream
		if len(edges) == 0 {
			continue
		}
		upstream[n] = make([]int, len(edges))
		for i := range edges {
			upstream[n][i] = edges[i].On
		}
	}
	return upstream
}

// findNearest returns the index of the innermost occupied path at a clean directory or
// above it, -1 for none. It keeps the answer in found, for the next path.
func findNearest(dir string, occupied, found map[string]int) int {
	at, known := found[dir]
	for up := dir; !known; {
		if at, known = occupied[up]; known {
			break
		}
		end := strings.LastIndexByte(up, filepath.Separator) // filepath.Dir would clean it again for each level
		if end < 0 || len(up) == 1 {
			at = -1
			break
		}
		up = up[:max(1, end)]
	}
	found[dir] = at
	return at
}

// joinImplied adds those of the edges that close no cycle: an order that is
// written down holds, also over several resources. by is the By of the edges.
func joinImplied(resources []model.Resource, edges [][2]int, by model.EdgeKind) {
	edges = slices.DeleteFunc(edges, func(e [2]int) bool { return resources[e[0]].KeepsPlace && e[1] > e[0] })
	if len(edges) == 0 {
		return
	}
	upstream := listUpstream(resources)
	for _, e := range edges {
		upstream[e[0]] = append(upstream[e[0]], e[1])
	}
	component, _ := graph.Components(upstream)
	joined := make([]int, len(resources)) // for each resource, 1 + the last one that waits for it
	for n := range resources {
		r := &resources[n]
		written := len(r.Upstream)
		for i, on := range upstream[n] {
			if i >= written && joined[on] != n+1 && component[n] != component[on] {
				r.Upstream = append(r.Upstream, model.Edge{On: on, By: by})
			}
			joined[on] = n + 1
		}
	}
}

// refuseReads refuses a manifest whose implied edges exceed the limits at resource n. Their
// number is the product of readers and writers.
func refuseReads(in entry.Entries, n int, sink *entry.Sink) {
	sink.Refuse(entry.Subject{ID: in.IDs[n]}.Problem(in.Resources[n].Pos,
		"too many resources read a directory in which many others write", "name smaller directories, or split it into several manifests"))
}

package resolve

import (
	"path/filepath"
	"slices"
	"strings"

	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/graph"
)

// listUpstream returns the dependency graph as new adjacency lists, which the caller may extend.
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

// findNearest returns the value in occupied for dir or its nearest ancestor, or -1 if there is none. dir must be clean.
// Results are cached in found.
func findNearest(dir string, occupied, found map[string]int) int {
	at, known := found[dir]
	for up := dir; !known; {
		if at, known = occupied[up]; known {
			break
		}
		end := strings.LastIndexByte(up, filepath.Separator) // faster than filepath.Dir, which cleans the path each time
		if end < 0 || len(up) == 1 {
			at = -1
			break
		}
		up = up[:max(1, end)]
	}
	found[dir] = at
	return at
}

// joinImplied adds implicit dependencies of kind by; each edge is {dependent, dependency}. It skips edges that would be
// part of a cycle, so that an explicit order always wins.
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
	joined := make([]int, len(resources)) // for deduplication: 1 + index of each resource's latest dependent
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

// refuseReads reports that the implicit dependencies exceeded the limit at resource n. Their number grows as the readers
// times the writers of a directory.
func refuseReads(in entry.Entries, n int, sink *entry.Sink) {
	sink.Refuse(entry.Subject{ID: in.IDs[n]}.Problem(in.Resources[n].Pos,
		"too many resources read a directory in which many others write", "name smaller directories, or split it into several manifests"))
}

package resolve

import (
	"fmt"
	"path/filepath"
	"slices"

	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/model"
)

// made is a path at which a resource makes something.
type made struct {
	resource int
	path     string
	fills    bool // it also makes what the manifest does not name, in the directory at path
	tree     bool // it may make more below the path
}

// listMade returns the paths at which resources make something. Paths that no
// system accepts are left out: to search above them would only take time.
func listMade(in entry.Entries) []made {
	var list []made
	for _, p := range in.Occupied {
		if !p.Absent && len(p.Path) <= entry.MaxPath {
			list = append(list, made{p.Resource, p.Path, p.Fills && !p.Whole, !p.Leaf})
		}
	}
	for _, c := range in.Claims {
		if len(c.Path) <= entry.MaxPath {
			list = append(list, made{resource: c.Resource, path: c.Path})
		}
	}
	return list
}

// listAllMade also returns the paths that commands make, such as those of creates. No
// directory above them has to be declared.
func listAllMade(in entry.Entries) []made {
	list := listMade(in)
	for _, m := range slices.Concat(in.Makes, listEdited(in)) {
		if len(m.Path) <= entry.MaxPath {
			list = append(list, made{resource: m.Resource, path: m.Path})
		}
	}
	return list
}

// addParents makes a resource that makes something below a directory wait for the
// resource that makes the directory. It refuses what would be below a resource
// that makes no directory.
func addParents(in entry.Entries, sink *entry.Sink) {
	if len(in.Occupied)+len(in.Reads) == 0 {
		return // nothing can be above or below anything, and no file is declared
	}
	links := newDeclaredLinks(in)
	occupied, found := indexOccupied(in, links), map[string]int{}
	var edges [][2]int // the resource that waits, and the one that goes first
	for _, w := range listMade(in) {
		at := findNearest(filepath.Dir(w.path), occupied, found)
		real := links.follow(w.path)
		if real != w.path { // it also waits for the directory behind the link
			behind := findNearest(filepath.Dir(real), occupied, found)
			switch {
			case behind < 0 || in.Occupied[behind].Resource == w.resource:
			case in.Occupied[behind].Whole:
				at = behind
			case !in.Occupied[behind].Leaf:
				edges = append(edges, [2]int{w.resource, in.Occupied[behind].Resource})
			}
		}
		if same, ok := occupied[real]; ok && w.fills && in.Occupied[same].Whole {
			at = same
		}
		if at < 0 || in.Occupied[at].Resource == w.resource {
			continue
		}
		above := in.Occupied[at]
		if !above.Leaf && !above.Whole || areTasks(in, w.resource, above.Resource) {
			edges = append(edges, [2]int{w.resource, above.Resource})
			continue
		}
		refuseBelow(in, w, above, sink)
	}
	joinImplied(in.Resources, edges, model.ByParent)
	addReads(in, links, occupied, sink)
	joinImplied(in.Resources, listTreeReads(in, links, sink), model.BySource)
	addOutputs(in, links, sink)
}

// indexOccupied returns the index in in.Occupied of each occupied path.
func indexOccupied(in entry.Entries, links *declaredLinks) map[string]int {
	occupied := make(map[string]int, len(in.Occupied))
	for i, p := range in.Occupied {
		if len(p.Path) <= entry.MaxPath {
			occupied[p.Path] = i
		}
	}
	// A directory that is exchanged whole also counts where declared links lead to it.
	for i, p := range in.Occupied { // last, because another resource may declare the directory itself
		if p.Whole && len(p.Path) <= entry.MaxPath {
			occupied[p.Path], occupied[links.follow(p.Path)] = i, i
		}
	}
	return occupied
}

// refuseBelow refuses something that is made below a path where another resource makes no
// directory, or removes from its directory what it does not know.
func refuseBelow(in entry.Entries, m made, above entry.OccupiedPath, sink *entry.Sink) {
	does, suggestion := "makes no directory", "declare the directory, or take one of them out"
	if above.Whole {
		does, suggestion = "removes everything else (purge)", "drop purge, or put it elsewhere"
	}
	where := "below " + above.Path + ","
	if m.fills && m.path == above.Path {
		where = "the directory"
	}
	message := fmt.Sprintf("%s is %s where %s at %s %s", m.path, where, in.IDs[above.Resource], entry.Line(in.Resources[above.Resource].Pos), does)
	sink.Refuse(entry.Subject{ID: in.IDs[m.resource]}.Problem(in.Resources[m.resource].Pos, message, suggestion))
}

// listTreeReads returns an edge for each resource that reads a whole directory, to each
// resource that makes something in it.
func listTreeReads(in entry.Entries, links *declaredLinks, sink *entry.Sink) (edges [][2]int) {
	if len(in.Trees) == 0 {
		return nil
	}
	roots := make(map[string]int, len(in.Trees)) // indexes of readers
	var readers [][]int
	for _, r := range in.Trees {
		for _, path := range links.trace(r.Path) {
			at, known := roots[path]
			if !known {
				at = len(readers)
				roots[path], readers = at, append(readers, nil)
			}
			readers[at] = append(readers[at], r.Resource)
		}
	}
	found := map[string]int{}
	for _, m := range listAllMade(in) {
		at := findNearest(filepath.Dir(m.path), roots, found)
		if at < 0 {
			continue
		}
		for _, reader := range readers[at] {
			if reader != m.resource {
				edges = append(edges, [2]int{reader, m.resource})
			}
		}
		if len(edges) > entry.MaxLinks {
			refuseReads(in, readers[at][0], sink)
			return nil
		}
	}
	return edges
}

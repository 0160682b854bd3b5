package resolve

import (
	"fmt"
	"slices"
	"sort"
	"strings"

	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/fileset"
)

// addReads makes a resource that reads a path wait for the resource that makes the path,
// or a directory above it. The same holds for the paths behind declared links.
func addReads(in entry.Entries, links *declaredLinks, occupied map[string]int, sink *entry.Sink) {
	if len(in.Reads) == 0 {
		return
	}
	markManagedFiles(in)
	makers := newMakers(in, links, occupied)
	edges := map[model.EdgeKind][][2]int{} // by the By of the edges
	for _, r := range in.Reads {
		if len(r.Path) > entry.MaxPath {
			continue
		}
		for _, maker := range slices.Concat(makers.listAt(r.Path), makers.listMatching(r.ReadPath), makers.listBelow(r.ReadPath), makers.listEditors(r)) {
			if maker != r.Resource {
				edges[r.By] = append(edges[r.By], [2]int{r.Resource, maker})
			}
		}
		if len(edges[r.By]) > entry.MaxLinks || makers.compared > entry.MaxMatches {
			refuseReads(in, r.Resource, sink)
			return
		}
	}
	for _, by := range []model.EdgeKind{model.ByObject, model.BySource, model.ByInputs} {
		joinImplied(in.Resources, edges[by], by)
	}
}

// markManagedFiles sets fileset.Input.ManagedFiles for each item of `inputs`.
func markManagedFiles(in entry.Entries) {
	declared, isUsed := &fileset.Set{}, false
	for _, r := range in.Reads {
		if r.Input != nil {
			r.Input.ManagedFiles, isUsed = declared, true
		}
	}
	for i := 0; isUsed && i < len(in.Occupied); i++ {
		p := &in.Occupied[i]
		r := &in.Resources[p.Resource]
		isWritten := !p.Absent && (r.IsLeaf() || p.Fills)
		if isWritten && r.Type == "file" && r.Off == nil {
			declared.Include = append(declared.Include, fileset.Pattern{Base: p.Path})
		}
	}
}

// makers finds the resources that make a path, or something that a pattern matches.
type makers struct {
	in    entry.Entries
	links *declaredLinks

	occupied, created         map[string]int // by path: the index in in.Occupied, and the first resource in in.Makes
	nearOccupied, nearCreated map[string]int // the answers of findNearest for each

	editors map[string][]int // by path: the resources that own a piece of the file

	made     []made           // sorted by path
	matching map[string][]int // resources by pattern: many commands may share one
	compared int              // how often a path was compared with a pattern
}

func newMakers(in entry.Entries, links *declaredLinks, occupied map[string]int) *makers {
	m := &makers{
		in: in, links: links, occupied: occupied, created: make(map[string]int, len(in.Makes)),
		nearOccupied: map[string]int{}, nearCreated: map[string]int{}, matching: map[string][]int{}, editors: indexEditors(in),
	}
	for _, p := range in.Makes {
		if _, ok := m.created[p.Path]; !ok && len(p.Path) <= entry.MaxPath {
			m.created[p.Path] = p.Resource
		}
	}
	if slices.ContainsFunc(in.Reads, func(r entry.ReadPath) bool { return r.Pattern != "" || r.By == model.ByInputs }) {
		m.made = listAllMade(in)
		slices.SortStableFunc(m.made, func(a, b made) int { return strings.Compare(a.path, b.path) })
	}
	return m
}

// listAt returns the resources that make a path or a directory above it.
func (m *makers) listAt(path string) (resources []int) {
	for _, path := range m.links.trace(path) {
		if at := findNearest(path, m.occupied, m.nearOccupied); at >= 0 && !m.in.Occupied[at].Absent {
			resources = append(resources, m.in.Occupied[at].Resource)
		}
		if n := findNearest(path, m.created, m.nearCreated); n >= 0 {
			resources = append(resources, n)
		}
	}
	return resources
}

// listEditors returns the resources that edit a file which is copied, or is an input.
func (m *makers) listEditors(r entry.ReadPath) []int {
	if r.By == model.ByObject { // the reader is one of them, and they take turns
		return nil
	}
	return m.editors[r.Path]
}

// listBelow returns the resources that make something below a plain path under `inputs`, which is then a directory.
func (m *makers) listBelow(r model.ReadPath) []int {
	if r.Pattern != "" || r.Input == nil {
		return nil
	}
	excluded := r.Input.ExcludeInDir
	return m.listMatching(model.ReadPath{
		Path: r.Path, Pattern: r.Path + "/", Input: &fileset.Input{Exclude: excluded},
		Match: func(name string, below bool) bool { return !excluded.Cover(name, below) },
	})
}

// listMatching returns the resources that make something which a pattern matches. Only
// paths below the pattern's directory are compared: the list may have 100,000 paths.
func (m *makers) listMatching(r model.ReadPath) []int {
	key, exclusions := r.Pattern, 0
	if r.Input != nil && len(r.Input.Exclude) > 0 {
		key, exclusions = fmt.Sprintf("%q %q", r.Pattern, r.Input.Exclude), len(r.Input.Exclude)
		m.compared += exclusions
	}
	resources, known := m.matching[key]
	if known || r.Pattern == "" {
		return resources
	}
	written := strings.TrimSuffix(r.Path, "/") + "/"
	for _, dir := range m.links.trace(r.Path) {
		dir = strings.TrimSuffix(dir, "/") + "/"
		from := sort.Search(len(m.made), func(i int) bool { return m.made[i].path >= dir })
		for _, o := range m.made[from:] {
			name, below := strings.CutPrefix(o.path, dir)
			if !below {
				break
			}
			const usual = 64 // bytes of a pattern; the time for a longer one grows with the length of the name
			m.compared += 1 + exclusions + max(0, len(r.Pattern)-len(r.Path)-usual)*len(name)/usual
			if m.compared > entry.MaxMatches || !r.Match(written+name, o.tree) {
				continue
			}
			resources = append(resources, o.resource)
			if target, isLink := m.links.targets[o.path]; isLink {
				resources = append(resources, m.listAt(target)...)
			}
		}
	}
	slices.Sort(resources)
	m.matching[key] = slices.Compact(resources)
	return m.matching[key]
}

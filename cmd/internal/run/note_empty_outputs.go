package run

import (
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/fileset"
)

// noteEmptyOutputs returns a note for each command that has run and left only empty outputs, if a subscriber or a reader of
// these outputs therefore did not run. Makefiles use such stamp files, but settle compares contents.
func noteEmptyOutputs(m *model.Manifest, results []model.Result) (notes []model.Problem) {
	if !slices.ContainsFunc(results, func(o model.Result) bool { return o.HasEmptyOutputs }) {
		return nil
	}
	byID := make(map[string]model.Result, len(results))
	for _, o := range results {
		byID[o.ID] = o
	}
	idle := map[int][]string{} // by the index of the command
	for n := range m.Resources {
		r := &m.Resources[n]
		own, isSelected := byID[r.ID()]
		if r.Off != "" || isSelected && (own.Acted || own.Status != model.Stable) {
			continue
		}
		for _, e := range r.Upstream {
			o := byID[m.Resources[e.On].ID()]
			if o.HasEmptyOutputs && (isSelected || e.Refresh) && missesRun(r, e, &m.Resources[e.On], o.Status) {
				idle[e.On] = append(idle[e.On], r.ID())
			}
		}
	}
	for _, n := range m.Order {
		if ids := slices.Compact(idle[n]); ids != nil {
			r := &m.Resources[n]
			advice := model.Advice{
				Message:    "it ran, but left only empty outputs (" + nameOutputs(m, r) + "), so " + model.ListPaths(ids) + " did not run",
				Suggestion: "put a stamp file under creates instead of generates, and let the later steps subscribe to " + r.ID(),
			}
			notes = append(notes, model.Problem{Pos: r.Pos, ID: r.ID(), Advice: advice, Note: true, OnceKey: "empty outputs"})
		}
	}
	return notes
}

// nameOutputs returns the items under `generates` of r, relative to the manifest.
func nameOutputs(m *model.Manifest, r *model.Resource) string {
	var names []string
	for _, p := range r.Footprint.Generates.Include {
		names = append(names, strings.TrimPrefix(p.String(), m.Dir+"/"))
	}
	return model.ListPaths(names)
}

// missesRun reports whether r would have run if the outputs of its dependency had other content. status is the result of
// the dependency, and e leads to it.
func missesRun(r *model.Resource, e model.Edge, dependency *model.Resource, status model.Status) bool {
	if e.Refresh {
		return status == model.Stable
	}
	return slices.ContainsFunc(r.Footprint.Reads, func(read model.ReadPath) bool {
		// Unlike Set.MayOverlap, this does not take a generated file for a possible directory.
		matches := func(p fileset.Pattern) bool {
			return p.MayOverlap(read.Input.Pattern) && (&fileset.Set{Include: []fileset.Pattern{p}}).MayOverlap(read.Input)
		}
		return read.Input != nil && slices.ContainsFunc(dependency.Footprint.Generates.Include, matches)
	})
}

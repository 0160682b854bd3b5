package task

import (
	"slices"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/fileset"
)

// A task runs the task that generates its `inputs`, with the defaults of its parameters. If the call runs that generator with
// other values, as in `build mode=prod pack`, the defaults would overwrite the outputs that the user has asked for.

// listOverridden returns the generators in m that would run only with their defaults and only for readers of their outputs,
// although another call of the same task writes these outputs. hasRun reports whether an earlier selection has had a call.
func listOverridden(whole *index, m *model.Manifest, hasRun func(id string) bool) (ids []string) {
	isOverridden := map[int]bool{}
	var selected map[string]bool
	for n := range m.Resources {
		reader := &m.Resources[n]
		for _, e := range reader.Upstream {
			if !e.IsForDefaults {
				continue
			}
			if selected == nil {
				selected = m.ListIDs()
			}
			isCalled := func(id string) bool { return selected[id] || hasRun(id) }
			previous, isKnown := isOverridden[e.On]
			isOverridden[e.On] = (previous || !isKnown) && whole.readsOtherCall(reader, &m.Resources[e.On], isCalled)
		}
	}
	for n := 0; len(isOverridden) > 0 && n < len(m.Resources); n++ {
		for _, e := range m.Resources[n].Upstream {
			if !e.IsForDefaults && e.By <= model.ByNotify {
				delete(isOverridden, e.On)
			}
		}
	}
	for n, is := range isOverridden {
		if is {
			ids = append(ids, m.Resources[n].ID())
		}
	}
	slices.Sort(ids)
	return ids
}

// readsOtherCall reports whether reader reads the outputs of a call with values of generator's task for which isCalled holds,
// and which writes the same files as generator.
func (x *index) readsOtherCall(reader, generator *model.Resource, isCalled func(id string) bool) bool {
	declared := x.find(reader.ID())
	return declared != nil && slices.ContainsFunc(declared.Upstream, func(e model.Edge) bool {
		other := &x.whole.Resources[e.On]
		return other.IsDerivedTask() && other.IsCallOfSameTask(generator) && isCalled(other.ID()) && sharesOutputs(other, generator)
	})
}

// sharesOutputs reports whether a file can be under the `generates` of both a and b.
func sharesOutputs(a, b *model.Resource) bool {
	overlaps := func(p fileset.Pattern) bool { return b.Generates().MayOverlap(&fileset.Input{Pattern: p}) }
	return a.Generates() != nil && slices.ContainsFunc(a.Generates().Include, overlaps)
}

// skipOverridden adds a result to done for each result of listOverridden that the current selection does not name.
func (s *Selections) skipOverridden(done map[string]model.Result) {
	hasRun := func(id string) bool {
		_, hasResult := s.results[id]
		return hasResult
	}
	for _, id := range listOverridden(s.call.indexOf(s.run.Project.Whole), s.manifest, hasRun) {
		if !slices.Contains(s.names, id) {
			done[id] = model.Result{ID: id, Status: model.Stable, Reason: "the call runs it with other values"}
		}
	}
}

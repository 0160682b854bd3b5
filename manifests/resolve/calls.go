package resolve

import (
	"slices"

	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/model"
)

// This file has the rules for tasks with `vars`, and for lists that a task requires.

// refuseMatchesWithoutValue refuses a pattern that would run a task with a required parameter. Skipping the task would hide that
// it did not run. Call it after patterns are expanded. Package decode has refused the references by name.
func refuseMatchesWithoutValue(in entry.Entries, names *names, sink *entry.Sink) {
	if !slices.ContainsFunc(in.Resources, func(r model.Resource) bool { return r.LacksValue() }) {
		return
	}
	for _, links := range in.Links[model.ByRequire] {
		from := &in.Resources[links.From]
		if runsMatches := from.IsTask() || links.IsStep; !runsMatches || from.IsDisabled() {
			continue
		}
		for i, item := range links.Items {
			ref, _ := model.ParseRef(item.Text)
			if n, exists := names.indexes[ref]; exists && in.Resources[n].LacksValue() {
				advice := in.Resources[n].Signature().AdviseOnMatch()
				sink.Refuse(entry.Subject{ID: in.IDs[links.From]}.Problem(links.Link(i).Pos, advice.Message, advice.Suggestion))
			}
		}
	}
}

// refuseListsInPairs refuses a task that requires an opener and then a list that does not require the opener. Each item of a list
// runs like a name on the command line, so it would run while the pair is closed. Call it after addPairs.
func refuseListsInPairs(in entry.Entries, sink *entry.Sink) {
	for n := 0; len(in.Closers) > 0 && n < len(in.Resources); n++ {
		r := &in.Resources[n]
		if !r.IsTask() || r.IsCloser() || hasSteps(*r) {
			continue
		}
		if opener, list := findListOutsidePair(in.Resources, r); list != nil {
			message := "the items of the list " + list.Name + " run one by one, so " + opener.Name + " would not be open for them"
			suggestion := "add require: " + opener.Name + " to the items that need it, or list " + opener.Name + " after " + list.Name
			sink.Refuse(entry.Subject{ID: in.IDs[n], Property: "require"}.Problem(r.Pos, message, suggestion))
		}
	}
}

func findListOutsidePair(resources []model.Resource, task *model.Resource) (opener, list *model.Resource) {
	for _, e := range task.Upstream {
		switch item := &resources[e.On]; {
		case e.By != model.ByRequire:
		case item.IsOpener():
			opener = item
		case opener != nil && hasSteps(*item) && !slices.Contains(opener.Pair.Inside, item.ID()):
			return opener, item
		}
	}
	return nil, nil
}

// dropOwnCalls removes the outputs of the other calls of the reader's task from matches. Builds for two systems do not read
// each other's outputs, although a pattern such as **/*.go may overlap with them.
func dropOwnCalls(in entry.Entries, reader int, matches []outputMatch) []outputMatch {
	r := &in.Resources[reader]
	if r.Signature() == nil {
		return matches
	}
	return slices.DeleteFunc(slices.Clone(matches), func(m outputMatch) bool { return r.IsCallOfSameTask(&in.Resources[m.resource]) })
}

// isOtherCall reports whether the reader must not run the generator of its `inputs` unasked. A call with values exists only while
// something names it, and the call without values would overwrite the outputs of a call that the reader requires.
func isOtherCall(resources []model.Resource, reader, generator *model.Resource) bool {
	return generator.IsDerivedTask() || slices.ContainsFunc(reader.Upstream, func(e model.Edge) bool {
		return e.By == model.ByRequire && generator.IsCallOfSameTask(&resources[e.On])
	})
}

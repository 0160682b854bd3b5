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
			suggestion := "add require: " + opener.Name + " to the items that need it, or move " + opener.Name + " to the end of require"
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
		case opener != nil:
			if list = findListOutside(resources, item, opener.Pair, map[*model.Resource]bool{}); list != nil {
				return opener, list
			}
		}
	}
	return nil, nil
}

// findListOutside returns r or a dependency of r that is a list and is not inside the pair, or nil.
func findListOutside(resources []model.Resource, r *model.Resource, pair *model.CommandPair, isSeen map[*model.Resource]bool) *model.Resource {
	if isSeen[r] || !r.IsTask() && !hasSteps(*r) {
		return nil
	}
	if isSeen[r] = true; hasSteps(*r) {
		if slices.Contains(pair.Inside, r.ID()) {
			return nil
		}
		return r
	}
	for _, e := range r.Upstream {
		if list := findListOutside(resources, &resources[e.On], pair, isSeen); list != nil && e.By == model.ByRequire {
			return list
		}
	}
	return nil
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

// mayRunUnasked reports whether a reader runs the generator of its `inputs` without `require`. It runs no call with values, which
// exists only while something names it. If it requires such a call, it does not run the call without values either.
func mayRunUnasked(resources []model.Resource, reader, generator *model.Resource) bool {
	return !generator.IsDerivedTask() && !slices.ContainsFunc(reader.Upstream, func(e model.Edge) bool {
		return e.By == model.ByRequire && generator.IsCallOfSameTask(&resources[e.On])
	})
}

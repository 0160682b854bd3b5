package manifests

import (
	"errors"
	"slices"

	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/manifests/excerpt"
	"github.com/settle-cm/settle/manifests/parse"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/value"
)

// MissingVariable is a required variable without a value, or a use of an unset environment variable, in a load with
// Source.DefersRequired or DefersUnrequested.
type MissingVariable struct {
	Problem model.Problem // the error that the load has deferred

	ids            []string // of the variable as an unread fact, and of the declared facts that use it
	isAlwaysNeeded bool
	checks         []string // the ids of the health checks that use it
	references     []string // see missingvars.Set
}

// IsNeeded reports whether a run of the selected resources and of these health checks needs the variable.
func (v MissingVariable) IsNeeded(selected *model.Manifest, checks []model.Check) bool {
	if v.isAlwaysNeeded || slices.ContainsFunc(checks, func(c model.Check) bool { return slices.Contains(v.checks, c.ID) }) {
		return true
	}
	return slices.ContainsFunc(selected.Resources, func(r model.Resource) bool {
		isUnrequested := r.Off != nil && !r.IsDisabled() // a run lists such a command, and skips it
		if v.isUsedBy(&r) && !isUnrequested {
			return true
		}
		return slices.ContainsFunc(v.references, func(written string) bool { return mayName(written, &r) })
	})
}

func (v MissingVariable) isUsedBy(r *model.Resource) bool {
	w, waits := r.Spec.(*model.Waiting)
	return waits && slices.Contains(w.Facts, v.ids[0])
}

// loadWithoutValues loads a manifest, and implements Source.DefersUnrequested. It defers the errors only in a second load,
// because deferring makes the loader treat every manifest like a manifest with declared facts.
func loadWithoutValues(src Source, types []model.Type) loaded {
	first := loadWithAssumptions(src, types)
	lacksValues := first.env != nil && first.env.MissingVariables().HasRefused
	if !src.DefersUnrequested || !lacksValues || first.sink.Count() == 0 {
		return first
	}
	src.defersAll = true
	clear(src.AssumedFacts)
	second := loadWithAssumptions(src, types)
	if second.sink.Count() > 0 || !src.DefersRequired && !second.keepOnlyUnrequested() {
		return first
	}
	return second
}

// keepOnlyUnrequested refuses the missing variables that a whole apply needs, and moves the others to
// Result.RequestedFacts, so that the apply is complete for pruning and holds. It reports whether it has moved any.
func (l *loaded) keepOnlyUnrequested() (hasMoved bool) {
	variables := l.env.MissingVariables().Variables
	for i, v := range l.listMissingVariables() {
		isUsed := slices.ContainsFunc(l.manifest.Resources, func(r model.Resource) bool { return v.isUsedBy(&r) })
		mayBeConfirmation := !isUsed && !variables[i].IsEnviron // a required variable that nothing uses
		if mayBeConfirmation || l.isNeededByApply(v) {
			l.sink.Refuse(v.Problem)
			continue
		}
		for _, id := range v.ids {
			l.isOnRequest, hasMoved = entry.Put(l.isOnRequest, id, true), true
		}
	}
	return hasMoved
}

// isNeededByApply reports whether a run without a selection needs v. An undecided include may declare any resource.
func (l *loaded) isNeededByApply(v MissingVariable) bool {
	decidesInclude := slices.ContainsFunc(l.sources.all, func(f *file) bool {
		return slices.ContainsFunc(f.waits, func(id string) bool { return slices.Contains(v.ids, id) })
	})
	return decidesInclude || len(v.checks) > 0 || v.IsNeeded(l.manifest, nil)
}

// mayName reports whether a reference with an expression may turn out to name r.
func mayName(written string, r *model.Resource) bool {
	matches := value.NewMatcher(written)
	return matches(r.ID()) || r.Alias != "" && matches(r.AliasID()) || slices.ContainsFunc(r.Origin.Instances, matches)
}

// listMissingVariables returns Result.MissingVariables, without the excerpts of their problems.
func (l *loaded) listMissingVariables() (list []MissingVariable) {
	set := l.env.MissingVariables()
	for _, variable := range set.Variables {
		v := MissingVariable{Problem: variable.Problem, ids: l.listFactsUsing(variable.ID)}
		for _, id := range v.ids {
			v.isAlwaysNeeded = v.isAlwaysNeeded || set.AlwaysNeeded[id] || l.decidesValues(id)
			v.checks = append(v.checks, set.Checks[id]...)
			v.references = append(v.references, set.References[id]...)
		}
		isOrdinaryUser := func(r model.Resource) bool { return !r.OnRequest && v.isUsedBy(&r) }
		if v.references != nil && !slices.ContainsFunc(l.entries.Resources, isOrdinaryUser) {
			v.references = nil // a command with `on_request` affects other resources only if it is selected itself
		}
		list = append(list, v)
	}
	return list
}

// listFactsUsing returns id, followed by the ids of the declared facts that wait for it.
func (l *loaded) listFactsUsing(id string) []string {
	ids := []string{id}
	for n := range l.entries.Resources {
		r := &l.entries.Resources[n]
		if w, waits := r.Spec.(*model.Waiting); waits && r.Type == model.FactType && slices.Contains(w.Facts, id) {
			ids = append(ids, r.ID())
		}
	}
	return ids
}

// decidesValues reports whether an unread fact decides the inclusion of a file that affects the resources of other files.
func (l *loaded) decidesValues(id string) bool {
	return slices.ContainsFunc(l.sources.all, func(f *file) bool {
		hasKey := func(key string) bool { return parse.Lookup(f.Root, key) != nil }
		return slices.Contains(f.waits, id) && slices.ContainsFunc([]string{"vars_from", "overrides", "overrides_from", "secrets"}, hasKey)
	})
}

// takeMissingVariables returns Result.MissingVariables, and adds a failed fact for each to l.facts. If the manifest is invalid,
// it reports the variables that every run needs instead, because they may be the cause.
func (l *loaded) takeMissingVariables() []MissingVariable {
	list := l.listMissingVariables()
	if len(list) == 0 {
		return nil
	}
	if l.sink.Count() > 0 {
		for _, v := range list {
			if v.isAlwaysNeeded {
				l.sink.Refuse(v.Problem)
			}
		}
		return nil
	}
	excerpts := excerpt.New(l.sources.parsed(), l.secretValues())
	for i, variable := range l.env.MissingVariables().Variables {
		v := &list[i]
		v.Problem = excerpts.Finish(model.Problems{v.Problem})[0]
		l.facts = append(l.facts, model.Fact{
			ID: v.ids[0], Name: variable.Name, Err: errors.New(v.Problem.Advice.String()), IsVariable: true,
		})
	}
	return list
}

package manifests

import (
	"slices"
	"strings"

	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/manifests/render"
	"github.com/settle-cm/settle/model"
)

// takeOutFacts removes the declared facts from the resource list, and stores the needed but unread ones in l.facts. A
// resource that depended on a fact inherits the fact's dependencies. A fact with `generate` remains a resource while it is
// used.
func (l *loaded) takeOutFacts() {
	if l.env.RefuseUnknownGiven(l.entries.IDs); !l.env.HasOwnFacts() || l.sink.Count() > 0 {
		return
	}
	m := l.manifest
	all, needed, requests := m.Resources, l.markNeeded(nil), mapRequests(m)
	l.refuseOrdinaryUsers(requests)
	l.noteRequestedFacts(needed, requests)
	l.markSecretMakers()
	index := make([]int, len(all)) // new index by old index; -1 if removed
	m.Resources = make([]model.Resource, 0, len(all))
	for n := range all {
		_, isRead := l.src.Readings[all[n].ID()]
		if index[n] = len(m.Resources); all[n].Type != model.FactType || all[n].Prune.Keep && (needed[n] || isRead) {
			m.Resources = append(m.Resources, all[n])
		} else {
			index[n] = -1
		}
	}
	order := m.Order
	m.Order = nil
	followsOpener := make([]bool, len(all))
	for _, n := range order {
		r := &all[n]
		followsOpener[n] = slices.ContainsFunc(r.Upstream, func(e model.Edge) bool { return followsOpener[e.On] || all[e.On].IsOpener() })
		isLate := isLateFact(all, r)
		inheritFromFacts(all, index, r)
		if needed[n] {
			l.facts = append(l.facts, l.describeFact(all, r))
			l.facts[len(l.facts)-1].FollowsOpener, l.facts[len(l.facts)-1].IsLate = followsOpener[n], isLate
		}
		if _, isAssumed := l.src.AssumedFacts[r.ID()]; isAssumed {
			l.assumed = append(l.assumed, l.describeFact(all, r))
			l.assumed[len(l.assumed)-1].IsLate = isLate
		}
		if at := index[n]; at >= 0 {
			m.Order, m.Resources[at].Upstream = append(m.Order, at), slices.Clone(r.Upstream)
			for i, e := range r.Upstream {
				m.Resources[at].Upstream[i].On = index[e.On]
			}
		}
	}
	l.refuseWantedInside(all)
}

// markSecretMakers sets MayPrintSecret on the direct dependencies of each secret fact. It skips a fact with `generate`,
// whose value no command creates.
func (l *loaded) markSecretMakers() {
	all := l.manifest.Resources
	for n := range all {
		if fact := &all[n]; fact.Type == model.FactType && !fact.Prune.Keep && l.env.IsSecretFact(fact.ID()) {
			for _, e := range fact.Upstream {
				all[e.On].MayPrintSecret = true
			}
		}
	}
}

// refuseWantedInside refuses a fact inside a pair if only a top-level key, such as `checks`, uses it. It would be read after
// the closer. all includes the facts.
func (l *loaded) refuseWantedInside(all []model.Resource) {
	for n := range all {
		closer := &all[n]
		if !closer.IsCloser() {
			continue
		}
		for _, id := range closer.Pair.Facts {
			if slices.Contains(l.env.WantedFacts(), id) && l.env.FactFailure(id) == nil && l.manifest.MapFactUsers()[id] == nil {
				message := "it depends on " + closer.Pair.Opener + ", but no enabled resource uses it, so it would be read after " + closer.ID()
				l.sink.Refuse(entry.Subject{ID: id}.Problem(all[slices.Index(l.entries.IDs, id)].Pos, message,
					"save the value to a file before that; then let the fact read that file, and give the fact require: "+closer.ID()))
			}
		}
	}
}

// markNeeded reports, by resource index, which facts must still be read for a resource or a top-level key. It ignores
// the users of the facts in requests, which may be nil.
func (l *loaded) markNeeded(requests map[int]string) []bool {
	all := l.manifest.Resources
	needed := make([]bool, len(all))
	for _, n := range slices.Backward(l.manifest.Order) {
		r := &all[n]
		needed[n] = r.Type == model.FactType && (needed[n] || slices.Contains(l.env.WantedFacts(), r.ID()))
		if r.Type == model.FactType && !needed[n] || r.Off != nil || findRequestedFact(r, requests) >= 0 {
			continue
		}
		for _, e := range r.Upstream {
			on := &all[e.On]
			if on.Type != model.FactType {
				continue
			}
			needed[e.On] = needed[e.On] || l.needsFact(r, e, on)
		}
	}
	return needed
}

// needsFact reports whether r needs the unread fact that its dependency e leads to.
func (l *loaded) needsFact(r *model.Resource, e model.Edge, fact *model.Resource) bool {
	_, isRead := l.src.Readings[fact.ID()]
	// Such a resource needs the generated file, not the value.
	isRequired := fact.Prune.Keep && e.By <= model.BySubscribe && fact.Origin.Instances == nil
	return waitsFor(r, fact) || (isRequired || declaresFileOf(r, fact)) && !isRead
}

// declaresFileOf reports whether a resource declares the file that a fact generates.
func declaresFileOf(r, fact *model.Resource) bool {
	return slices.ContainsFunc(r.Objects.Claims, func(c model.Claim) bool {
		return c.Kind == model.ObjectPath && c.Part == model.PartAttributes &&
			slices.ContainsFunc(fact.Objects.Claims, func(own model.Claim) bool { return own.Object == c.Object })
	})
}

func waitsFor(r, fact *model.Resource) bool {
	w, ok := r.Spec.(*model.Waiting)
	return ok && slices.Contains(w.Facts, fact.ID())
}

// inheritFromFacts replaces r's dependencies on removed facts with the dependencies of those facts. The facts come earlier
// in topological order, so their own dependencies are already replaced.
func inheritFromFacts(all []model.Resource, index []int, r *model.Resource) {
	var edges []model.Edge
	for _, e := range r.Upstream {
		on := &all[e.On]
		inner, innerWaits := on.Spec.(*model.Waiting)
		if w, ok := r.Spec.(*model.Waiting); ok && innerWaits && waitsFor(r, on) {
			w.Facts = append(w.Facts, inner.Facts...)
		}
		if index[e.On] >= 0 {
			edges = append(edges, e)
			continue
		}
		for _, further := range on.Upstream {
			isSame := func(e model.Edge) bool { return e.On == further.On && (isRequest(all, e) || !isRequest(all, further)) }
			if !slices.ContainsFunc(slices.Concat(r.Upstream, edges), isSame) {
				edges = append(edges, further)
			}
		}
	}
	r.Upstream = edges
}

func (l *loaded) describeFact(all []model.Resource, r *model.Resource) model.Fact {
	fact := model.Fact{ID: r.ID(), Name: "host." + r.Name, Err: l.env.FactFailure(r.ID())}
	fact.Spec, _ = r.Spec.(model.FactReader)
	if r.Prune.Keep {
		fact.After = []string{fact.ID}
		return fact
	}
	for _, e := range r.Upstream {
		fact.After = append(fact.After, all[e.On].ID())
	}
	return fact
}

// noteUnrendered adds a note for each resource or health check that the rendered manifest omits because it depends on an
// unread fact.
func (l *loaded) noteUnrendered() {
	for _, c := range l.manifest.ListChecksAndAlerts() {
		if c.Spec == nil && len(l.facts) > 0 {
			l.sink.Note(entry.Subject{ID: c.ID}.Problem(c.Pos, "it is left out, because only plan and apply read its facts", "give their values with --fact"))
		}
	}
	for i := range l.manifest.Resources {
		r := &l.manifest.Resources[i]
		w, waits := r.Spec.(*model.Waiting)
		if !waits {
			continue
		}
		if at := slices.IndexFunc(l.facts, func(fact model.Fact) bool { return slices.Contains(w.Facts, fact.ID) }); at >= 0 {
			name := l.facts[at].Name
			l.sink.Note(entry.Subject{ID: r.ID()}.Problem(r.Pos, "it is left out, because only plan and apply read "+name,
				"give the value with --fact "+strings.TrimPrefix(name, model.FactSetting)+"=…"))
		}
	}
}

// listWaiting returns the managed paths of the resources that cannot be rendered because they depend on an unread fact.
func (l *loaded) listWaiting() (list []render.Waiting) {
	for _, p := range l.entries.Unrendered {
		list = append(list, render.Waiting{Ref: l.entries.Resources[p.Resource].Ref, Path: p.Path})
	}
	return list
}

// isLateFact returns model.Fact.IsLate, or false if r is no fact.
func isLateFact(all []model.Resource, r *model.Resource) bool {
	reader, isFact := r.Spec.(interface {
		IsLate(requiresUnchanged bool) bool
	})
	return isFact && reader.IsLate(slices.ContainsFunc(r.Upstream, func(e model.Edge) bool {
		on := &all[e.On]
		return on.Off == nil && on.Spec.About().Check && !on.IsOpener()
	}))
}

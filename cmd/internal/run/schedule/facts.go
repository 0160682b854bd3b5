package schedule

import (
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/disk"
)

// listAwaited returns the ids of the unread facts that r depends on, or nil if one of them failed.
func listAwaited(r *model.Resource) []string {
	if w, ok := r.Spec.(*model.Waiting); ok && w.Err == nil {
		return w.Facts
	}
	return nil
}

// awaitsOnlyUnrequested reports whether r is a command that is not requested, and this run reads none of its facts.
func (s *Schedule) awaitsOnlyUnrequested(r *model.Resource) bool {
	isAwaited := func(fact model.Fact) bool { return slices.Contains(listAwaited(r), fact.ID) }
	return r.OnRequest && r.Off != nil && !slices.ContainsFunc(s.Input.Unread, isAwaited)
}

// findFirstWaiting returns the position in the run order of the first resource that depends on an unread fact. It returns
// -1 if there is none, and for a plan.
func (s *Schedule) findFirstWaiting() int {
	if s.Input.IsPlan || len(s.Input.Unread) == 0 {
		return -1
	}
	m := s.Input.Selected
	return slices.IndexFunc(m.Order, func(n int) bool { return len(s.listBlockingFacts(n)) > 0 })
}

// postpone ends the pass before the resource at position first in the run order, which depends on an unread fact. That
// resource's dependencies are never postponed.
func (s *Schedule) postpone(first int) {
	m := s.Input.Selected
	fact := s.listBlockingFacts(m.Order[first])[0]
	subscribed := s.postponeRemovals(Reason{NeedsAllPaths, fact})
	var inOrder Reason
	for _, n := range m.Order {
		r, later := &m.Resources[n], &s.Nodes[n].Later
		awaited := s.listBlockingFacts(n)
		upstream := slices.IndexFunc(r.Upstream, func(e model.Edge) bool { return s.Nodes[e.On].Later.Why != "" })
		switch {
		case len(awaited) > 0:
			*later = Reason{UsesFact, awaited[0]}
		case Purges(r):
			*later = Reason{NeedsAllPaths, fact}
		case subscribed[r.ID()] != "":
			*later = Reason{SubscribedTo, subscribed[r.ID()]}
		case upstream >= 0:
			*later = Reason{DependsOn, s.Nodes[r.Upstream[upstream].On].String()}
		default:
			*later = inOrder
		}
		if inOrder.Why == "" && (later.Why == UsesFact || later.Why == NeedsAllPaths) {
			inOrder = Reason{Follows, r.ID()}
		}
	}
	s.keepFactDependencies(m.Order[first])
	s.keepInPass(first)
	s.addFacts()
}

// keepInPass cancels the postponement of resources that have already finished, and of the dependencies of this pass's
// resources up to position first.
func (s *Schedule) keepInPass(first int) {
	m := s.Input.Selected
	for at, n := range slices.Backward(m.Order[:first+1]) {
		if at == first || s.Nodes[n].Later.Why == "" {
			for _, e := range m.Resources[n].Upstream {
				s.Nodes[e.On].Later = Reason{}
			}
		}
	}
	for n := range m.Resources {
		if _, isDone := s.Input.Done[m.Resources[n].ID()]; isDone {
			s.Nodes[n].Later = Reason{}
		}
	}
}

// postponeRemovals adds the removals and purges as nodes for a later pass. It returns a map from each previous subscriber
// to the id of the removed resource that it subscribed to.
func (s *Schedule) postponeRemovals(why Reason) map[string]string {
	subscribed := map[string]string{}
	for _, l := range s.Records.Leftovers {
		if !s.Input.Review.Prune && !s.Records.Prunes(l) || l.IsInDoubt {
			continue
		}
		for _, id := range l.Subscribers {
			subscribed[id] = l.ID
		}
		if !l.Stay.IsSet() {
			ref, _ := model.ParseRef(l.ID)
			s.Nodes = append(s.Nodes, Node{KindRemoval, ref, why})
		}
	}
	for _, n := range s.listPurged() {
		s.Nodes = append(s.Nodes, Node{KindPurge, s.Nodes[n].Ref, why})
	}
	return subscribed
}

// addFacts adds a node for each unread fact that a resource depends on. A required resource that is not selected counts as
// finished.
func (s *Schedule) addFacts() {
	used := map[string]bool{}
	for n := range s.Input.Selected.Resources {
		for _, id := range listAwaited(&s.Input.Selected.Resources[n]) {
			used[id] = true
		}
	}
	later := s.ListLater()
	for _, fact := range s.Input.Unread {
		if !used[fact.ID] {
			continue
		}
		node := Node{Kind: KindFact}
		node.Ref, _ = model.ParseRef(fact.ID)
		if at := slices.IndexFunc(fact.After, func(id string) bool { return later[id] }); at >= 0 {
			node.Later = Reason{DependsOn, fact.After[at]}
		}
		s.Nodes = append(s.Nodes, node)
	}
}

func findFailedFact(unread []model.Fact) *model.Fact {
	if at := slices.IndexFunc(unread, func(fact model.Fact) bool { return fact.Err != nil }); at >= 0 {
		return &unread[at]
	}
	return nil
}

// areFactsOnlyBlocked reports whether every failed fact failed only because a resource that it requires failed.
func (s *Schedule) areFactsOnlyBlocked() bool {
	for _, fact := range s.Input.Unread {
		if fact.Err != nil && !s.Input.Blocked[fact.ID] {
			return false
		}
	}
	return true
}

// MayDeclareMore reports whether reading the remaining facts may declare more objects, such as a file that a purge would
// delete.
func (s *Schedule) MayDeclareMore() bool { return len(s.Input.Unread) > 0 && s.failedFact == nil }

// MayDeclareAgain reports whether a resource that depends on an unread fact may turn out to declare the object that r
// removes.
func (s *Schedule) MayDeclareAgain(r *Removal) bool {
	if !s.MayDeclareMore() {
		return false
	}
	return slices.ContainsFunc(s.Input.Selected.Resources, func(declared model.Resource) bool {
		return declared.Type == s.Nodes[r.Index].Type && awaitsObject(&declared)
	})
}

// awaitsObject reports whether the object that r owns depends on an unread fact.
func awaitsObject(r *model.Resource) bool {
	isExclusive := func(c model.Claim) bool { return c.IsExclusive() }
	return len(listAwaited(r)) > 0 && !slices.ContainsFunc(r.Objects.Claims, isExclusive)
}

// splitCreations splits the ownership records into those that can be considered for pruning and those whose resource
// depends on an unread fact.
func (s *Schedule) splitCreations() (judged, waiting []*model.Creation) {
	if len(s.Input.Unread)+len(s.Input.Waited) == 0 {
		return s.Input.Review.Creations, nil
	}
	m := s.Input.Review.Whole
	waits := make(map[string]bool, len(m.Resources)) // has a key for every declared id
	for i := range m.Resources {
		_, waits[m.Resources[i].ID()] = m.Resources[i].Spec.(*model.Waiting)
	}
	isFact := func(setting string) bool { return strings.HasPrefix(setting, model.FactSetting) }
	for _, c := range s.Input.Review.Creations {
		isWaiting, isDeclared := waits[c.ID]
		hasFact := slices.ContainsFunc(c.Settings, isFact)
		mayReturn := !isDeclared && hasFact && len(s.Input.Unread) > 0 // may be declared again once the facts are read
		switch {
		case isWaiting, mayReturn:
			waiting = append(waiting, c)
		case s.Input.Waited[c.ID] && !hasFact: // a plan could not have shown this removal
			marked := *c
			marked.Settings = append(slices.Clip(c.Settings), model.FactSetting)
			judged = append(judged, &marked)
		default:
			judged = append(judged, c)
		}
	}
	return judged, waiting
}

// listWaitingPaths returns paths that a purge must keep, with their owners' ids: files generated by facts, and paths of
// resources that depend on an unread fact.
func (s *Schedule) listWaitingPaths(waiting []*model.Creation) map[string]string {
	spared := map[string]string{}
	for id, paths := range s.Input.LastStates {
		if strings.HasPrefix(id, model.FactType+"#") {
			for name := range strings.SplitSeq(paths, "\n") {
				spared[s.Records.Options.EvalSymlinks(name)] = id
			}
		}
	}
	for _, c := range waiting {
		if c.Kind == model.ObjectPath {
			spared[s.Records.Options.EvalSymlinks(c.Name)] = c.ID
		}
	}
	return spared
}

// FindOwner implements model.Ask.Owner for a resource of type typ. If a fact has failed, it returns an owner for every
// entry of a purge, so that nothing is deleted.
func (s *Schedule) FindOwner(o model.Object, typ string, isPurge bool) string {
	if id := s.findWaitingOwner(o); id != "" {
		return id
	}
	if isPurge && s.failedFact != nil {
		return s.failedFact.ID
	}
	return s.Records.NameOwner(o, typ)
}

// findWaitingOwner returns the owner of a path in s.protectedPaths at or below o, or "". If there are several, it returns the
// smallest id.
func (s *Schedule) findWaitingOwner(o model.Object) (id string) {
	if o.Kind != model.ObjectPath || len(s.protectedPaths()) == 0 {
		return ""
	}
	dir := s.Records.Options.EvalSymlinks(o.Name)
	for name, owner := range s.protectedPaths() {
		if disk.IsWithin(name, dir) && (id == "" || owner < id) {
			id = owner
		}
	}
	return id
}

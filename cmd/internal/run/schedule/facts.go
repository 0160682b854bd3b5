package schedule

import (
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/disk"
)

// listAwaited returns the ids of the facts that a resource waits for, unless one of them has failed.
func listAwaited(r *model.Resource) []string {
	if w, ok := r.Spec.(*model.Waiting); ok && w.Err == nil {
		return w.Facts
	}
	return nil
}

// findFirstWaiting returns the place in the order at which an apply has to read a fact, or -1.
func (s *Schedule) findFirstWaiting() int {
	if s.Input.IsPlan || len(s.Input.Unread) == 0 {
		return -1
	}
	m := s.Input.Selected
	return slices.IndexFunc(m.Order, func(n int) bool { return len(listAwaited(&m.Resources[n])) > 0 })
}

// postpone ends the pass before the resource at a place in the order, which waits for a fact. The
// resources that this one depends on are never left to a later pass.
func (s *Schedule) postpone(first int) {
	m := s.Input.Selected
	fact := listAwaited(&m.Resources[m.Order[first]])[0]
	subscribed := s.postponeRemovals(Reason{NeedsAllPaths, fact})
	var inOrder Reason
	for _, n := range m.Order {
		r, later := &m.Resources[n], &s.Nodes[n].Later
		awaited := listAwaited(r)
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
	s.keepInPass(first)
	s.addFacts()
}

// keepInPass takes back the postponement of the resources that have ended, and of those that this pass
// depends on up to a place in the order.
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

// postponeRemovals adds the removals and purges as nodes of a later pass. It returns the former subscribers,
// each with the resource that has left.
func (s *Schedule) postponeRemovals(why Reason) map[string]string {
	subscribed := map[string]string{}
	for _, l := range s.Records.Leftovers {
		if !s.Input.Review.Prune || l.IsInDoubt {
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

// addFacts adds the facts that resources wait for. A required resource that is not selected counts as done.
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

// areFactsOnlyBlocked reports whether each failed fact has failed only because of a resource that it requires.
func (s *Schedule) areFactsOnlyBlocked() bool {
	for _, fact := range s.Input.Unread {
		if fact.Err != nil && !s.Input.Blocked[fact.ID] {
			return false
		}
	}
	return true
}

// MayDeclareMore reports whether a resource that waits for a fact may turn out to declare an entry of a purge.
func (s *Schedule) MayDeclareMore() bool { return len(s.Input.Unread) > 0 && s.failedFact == nil }

// MayDeclareAgain reports whether a resource that waits for a fact may turn out to have the object of a removal.
func (s *Schedule) MayDeclareAgain(r *Removal) bool {
	if !s.MayDeclareMore() {
		return false
	}
	return slices.ContainsFunc(s.Input.Selected.Resources, func(declared model.Resource) bool {
		return declared.Type == s.Nodes[r.Index].Type && awaitsObject(&declared)
	})
}

// awaitsObject reports whether a fact has yet to decide which object a resource owns.
func awaitsObject(r *model.Resource) bool {
	isExclusive := func(c model.Claim) bool { return c.IsExclusive() }
	return len(listAwaited(r)) > 0 && !slices.ContainsFunc(r.Objects, isExclusive)
}

// splitCreations returns the records that pruning may judge, and those of resources that still wait for a fact.
func (s *Schedule) splitCreations() (judged, waiting []*model.Creation) {
	if len(s.Input.Unread)+len(s.Input.Waited) == 0 {
		return s.Input.Review.Creations, nil
	}
	m := s.Input.Review.Whole
	waits := make(map[string]bool, len(m.Resources)) // has every declared id
	for i := range m.Resources {
		_, waits[m.Resources[i].ID()] = m.Resources[i].Spec.(*model.Waiting)
	}
	isFact := func(setting string) bool { return strings.HasPrefix(setting, model.FactSetting) }
	for _, c := range s.Input.Review.Creations {
		isWaiting, isDeclared := waits[c.ID]
		hasFact := slices.ContainsFunc(c.Settings, isFact)
		mayReturn := !isDeclared && hasFact && len(s.Input.Unread) > 0 // when the facts are read
		switch {
		case isWaiting, mayReturn:
			waiting = append(waiting, c)
		case s.Input.Waited[c.ID] && !hasFact: // the plan of this run could not show its removal
			marked := *c
			marked.Settings = append(slices.Clip(c.Settings), model.FactSetting)
			judged = append(judged, &marked)
		default:
			judged = append(judged, c)
		}
	}
	return judged, waiting
}

// listWaitingPaths returns the generated files and the paths of waiting records, each with the id of its owner.
func (s *Schedule) listWaitingPaths(waiting []*model.Creation) map[string]string {
	spared := map[string]string{}
	for id, paths := range s.Input.LastStates {
		if strings.HasPrefix(id, model.FactType+"#") {
			for name := range strings.SplitSeq(paths, "\n") {
				spared[s.Records.Options.Real(name)] = id
			}
		}
	}
	for _, c := range waiting {
		if c.Kind == model.ObjectPath {
			spared[s.Records.Options.Real(c.Name)] = c.ID
		}
	}
	return spared
}

// FindOwner answers model.Ask.Owner for a resource of a type. After a fact has failed, a purge finds an
// owner for every entry.
func (s *Schedule) FindOwner(o model.Object, typ string, isPurge bool) string {
	if id := s.findWaitingOwner(o); id != "" {
		return id
	}
	if isPurge && s.failedFact != nil {
		return s.failedFact.ID
	}
	return s.Records.NameOwner(o, typ)
}

// findWaitingOwner returns the owner of a path of listWaitingPaths that is an object or lies below it, or "".
// Of several owners it returns the first by id.
func (s *Schedule) findWaitingOwner(o model.Object) (id string) {
	if o.Kind != model.ObjectPath || len(s.spared) == 0 {
		return ""
	}
	dir := s.Records.Options.Real(o.Name)
	for name, owner := range s.spared {
		if disk.IsWithin(name, dir) && (id == "" || owner < id) {
			id = owner
		}
	}
	return id
}

package prune

import (
	"cmp"
	"context"
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/graph"
)

// The order of removals that do not depend on each other. Those from rankUser on follow the
// resources of the manifest, which may first have to stop using the account. All others
// precede them, and so make room for their successors.
const (
	rankUnit = iota
	rankPiece
	rankFile
	rankPackage
	rankOther
	rankDirectory
	rankUser
	rankGroup
)

func rank(c *model.Creation) int {
	ranks := map[string]int{model.ObjectUnit: rankUnit, model.ObjectPackage: rankPackage, model.ObjectUser: rankUser, model.ObjectGroup: rankGroup}
	switch known, ok := ranks[c.Kind]; {
	case ok:
		return known
	case c.Kind != model.ObjectPath:
		return rankOther
	case model.IsPiece(c.Part):
		return rankPiece
	case slices.Contains(c.Proofs, model.ProofOfDirectory):
		return rankDirectory
	}
	return rankFile
}

// listRemovable returns the leftovers that get a step, by rank, and the youngest first.
func (p *Run) listRemovable() []*leftover {
	var byRank [rankGroup + 1][]*leftover
	for _, l := range slices.Backward(p.left) {
		if l.kept == "" {
			at := rank(l.Creation)
			byRank[at] = append(byRank[at], l)
		}
	}
	slices.SortStableFunc(byRank[rankDirectory], func(a, b *leftover) int {
		return cmp.Compare(strings.Count(b.Name, "/"), strings.Count(a.Name, "/"))
	})
	return slices.Concat(byRank[:]...)
}

// addSteps puts the removals into the manifest of the run.
func (p *Run) addSteps() {
	steps := p.listRemovable()
	if len(steps) == 0 {
		return
	}
	early := len(steps)
	if at := slices.IndexFunc(steps, func(l *leftover) bool { return rank(l.Creation) >= rankUser }); at >= 0 {
		early = at
	}
	m := *p.Selected
	m.Resources = make([]model.Resource, len(p.Selected.Resources)+len(steps))
	living := map[string]int{}
	for i, r := range p.Selected.Resources {
		r.Upstream = slices.Clone(r.Upstream)
		for j := range r.Upstream {
			r.Upstream[j].On += early
		}
		m.Resources[early+i] = r
		living[r.ID()], living[r.AliasID()] = early+i, early+i
	}
	taken := p.Selected.ListIDs()
	for i, l := range steps {
		if l.step = i; i >= early {
			l.step += len(p.Selected.Resources)
		}
		m.Resources[l.step] = model.Resource{Ref: nameStep(l, taken), Pos: model.Pos{File: m.Path}, Tries: 1, Removal: true, Spec: step{l.spec, l.Creation}}
		subscribe(&m, l, living)
	}
	for i, before := range orderSteps(steps) {
		r := &m.Resources[steps[i].step]
		for _, on := range before {
			r.Upstream = append(r.Upstream, model.Edge{On: steps[on].step, By: model.ByObject})
		}
	}
	m.Order, p.Manifest = sortResources(m.Resources), &m
}

// nameStep returns the reference of the former resource, with more words where that is taken.
func nameStep(l *leftover, taken map[string]bool) model.Ref {
	ref, _ := model.ParseRef(l.ID)
	name, detail := ref.Name, path.Base(l.Name)
	switch {
	case l.Kind == model.ObjectUnit && l.Part != model.Whole:
		detail = l.Part
	case detail == path.Base(name) || model.IsPiece(l.Part):
		detail = "former"
	}
	for n := 1; taken[ref.String()]; n++ {
		if ref.Name = fmt.Sprintf("%s (%s)", name, detail); n > 1 {
			ref.Name = fmt.Sprintf("%s (%s, %d)", name, detail, n)
		}
	}
	taken[ref.String()] = true
	return ref
}

// subscribe makes a step refresh those former subscribers that the manifest still has.
func subscribe(m *model.Manifest, l *leftover, living map[string]int) {
	for _, id := range l.Subscribers {
		if n, ok := living[id]; ok && m.Resources[n].Off == "" && l.Part != model.PartParent {
			r := &m.Resources[n]
			r.Upstream = append(r.Upstream, model.Edge{On: l.step, Refresh: true, By: model.BySubscribe})
			m.Resources[l.step].Subscribers = append(m.Resources[l.step].Subscribers, r.ID())
		}
	}
}

// orderSteps returns for each step those that go before it: the steps of resources that depended
// on its own, and those of paths below it. Records of different runs may contradict each other,
// and then the order of the list decides.
func orderSteps(steps []*leftover) [][]int {
	before := make([][]int, len(steps))
	first, last, paths := map[string]int{}, map[string]int{}, map[string]int{}
	for i, l := range steps {
		if l.Kind == model.ObjectPath && !model.IsPiece(l.Part) {
			paths[l.Name] = i
		}
		if l.Part == model.PartParent { // other resources may have used it too
			continue
		}
		if previous, ok := last[l.ID]; ok {
			before[i] = append(before[i], previous)
		} else {
			first[l.ID] = i
		}
		last[l.ID] = i
	}
	for i, l := range steps {
		for _, id := range l.After {
			if later, ok := first[id]; ok && l.Part != model.PartParent {
				before[later] = append(before[later], last[l.ID])
			}
		}
		if later := findEnclosing(l, paths); later >= 0 {
			before[later] = append(before[later], i)
		}
	}
	component, _ := graph.Components(before)
	for i := range before {
		slices.Sort(before[i])
		before[i] = slices.DeleteFunc(slices.Compact(before[i]), func(on int) bool { return on >= i && component[on] == component[i] })
	}
	return before
}

// findEnclosing returns the step of the file of a piece, or of the nearest directory above a
// path. It returns -1 without one.
func findEnclosing(l *leftover, paths map[string]int) int {
	name := l.Name
	if !model.IsPiece(l.Part) {
		name = path.Dir(name)
	}
	for ; l.Kind == model.ObjectPath && len(name) > 1; name = path.Dir(name) {
		if at, ok := paths[name]; ok {
			return at
		}
	}
	return -1
}

func sortResources(resources []model.Resource) []int {
	upstream := make([][]int, len(resources))
	for n := range resources {
		for _, e := range resources[n].Upstream {
			upstream[n] = append(upstream[n], e.On)
		}
	}
	order, _ := graph.Order(upstream) // no edge leads from a resource of the manifest to a step
	return order
}

// step is the removal of a type, which also drops the record.
type step struct {
	model.Spec
	of *model.Creation
}

func (s step) gone() []model.Trace {
	return []model.Trace{{Object: s.of.Object, Part: s.of.Part, How: model.TraceGone}}
}

// Check asks the type whether the object is there, and whether it may go.
func (s step) Check(ctx context.Context, ask model.Ask) (model.Decision, error) {
	d, err := s.Spec.Check(ctx, ask)
	d.Traces, d.LastState = nil, ""
	switch {
	case err != nil:
	case d.Keep != "":
		d.Act, d.Reason, d.Diff = false, "kept: "+d.Keep, ""
	case isGone(&d):
		d.Reason, d.Traces = "is gone already", s.gone()
	case d.Act:
		d.Reason = "no longer in the manifest"
		if !strings.Contains(ask.ID, s.of.Name) {
			d.Reason = s.of.String() + ": " + d.Reason
		}
		d.Causes = append(d.Causes, model.Cause{Kind: model.CauseRemoved, Object: s.of.Object})
	}
	return d, err
}

// Run removes the object.
func (s step) Run(ctx context.Context, stage model.Stage) (model.Effect, error) {
	effect, err := s.Spec.Run(ctx, stage)
	effect.Traces, effect.LastState = nil, ""
	if err == nil && !effect.Unchanged {
		effect.Traces, effect.Reason = s.gone(), ""
	}
	return effect, err
}

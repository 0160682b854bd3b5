package declaredfacts

import (
	"fmt"
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
)

// Succeed returns the resources of a new load that a run selects. last is the previous load, and before is what the run
// selected in it. A resource that takes the place of a waiting one gets its decision in planned, which may be nil.
func (f *Facts) Succeed(last, before, whole *model.Manifest, s model.Selection, planned map[string]model.SavedDecision) *model.Manifest {
	if f.Waited == nil {
		f.Waited = map[string]bool{}
	}
	tasks := mapTasks(last, whole)
	followTasks(tasks, planned)
	var only []string
	ids := before.ListIDs()
	for n := range listWaiting(before) {
		waiting := before.Resources[n].ID()
		f.Waited[waiting] = true
		for _, r := range listSuccessors(whole, waiting) {
			if id := r.ID(); !ids[id] {
				if slices.Contains(s.Only, waiting) {
					only = append(only, id)
				}
				if decision, ok := planned[waiting]; ok {
					planned[id] = model.SavedDecision{ID: id, Status: decision.Status}
				}
			}
		}
	}
	for i := range whole.Resources { // a template may come to a generated value only when it knows another fact
		if r := &whole.Resources[i]; r.Type == model.FactType && planned != nil && !ids[r.ID()] {
			planned[r.ID()] = model.SavedDecision{ID: r.ID(), Status: model.MayRun}
		}
	}
	if len(s.Only)+len(s.Tags) > 0 { // the edges to the resources that a fact requires are gone once it is known
		for i := range before.Resources {
			id := before.Resources[i].ID()
			only = append(only, id)
			only = append(only, tasks[id]...)
		}
		s.Only = slices.Concat(s.Only, only)
	}
	return s.Select(whole)
}

// CheckSavable returns an error when a plan cannot bind an apply, because it does not know which resources exist.
func (f *Facts) CheckSavable(m *model.Manifest) error {
	for n := 0; len(f.Unread) > 0 && n < len(m.Resources); n++ {
		r := &m.Resources[n]
		if w, ok := r.Spec.(*model.Waiting); ok && w.Decides && w.Err == nil {
			at := slices.IndexFunc(f.Unread, func(fact model.Fact) bool { return slices.Contains(w.Facts, fact.ID) })
			return fmt.Errorf("%s: %s decides whether %s exists, and is known only after %s, so no plan can show all resources: "+
				"apply that first with --only, or give the value with --fact", r.Pos, f.Unread[max(at, 0)].Name, r.ID(), model.ListPaths(w.After))
		}
	}
	return nil
}

// Sum returns the keyed sums of the facts that were read, by name.
func (f *Facts) Sum(sum model.KeyedSum) model.PlannedFiles {
	sums := model.PlannedFiles{}
	for id, reading := range f.Readings {
		if _, name, _ := strings.Cut(id, "#"); reading.Err == nil || reading.IsMissing {
			sums[model.FactSetting+name] = sum(fmt.Sprint(reading.IsMissing, " ", reading.Text))
		}
	}
	return sums
}

// SumForPruning is Sum, with anyValue for each fact that has prune: true.
func (f *Facts) SumForPruning(sum model.KeyedSum, anyValue string) model.PlannedFiles {
	sums := f.Sum(sum)
	for id, reading := range f.Readings {
		if _, name, _ := strings.Cut(id, "#"); reading.MayPrune && reading.Err == nil {
			sums[model.FactSetting+name] = anyValue
		}
	}
	return sums
}

// DescribeChanges says which facts are not as a saved plan has read them, "" when all are. With
// isSame, the values and conditions of the manifest are as planned, and a fact only has to be readable.
func (f *Facts) DescribeChanges(saved *model.SavedPlan, isSame bool, sum model.KeyedSum) string {
	var changed []string
	now := f.Sum(sum)
	for name, was := range saved.Facts {
		if now[name] == "" || now[name] != was && !isSame {
			changed = append(changed, name)
		}
	}
	if len(changed) == 0 {
		return ""
	}
	slices.Sort(changed)
	return model.ListPaths(changed) + " may no longer be as planned"
}

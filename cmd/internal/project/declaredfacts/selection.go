package declaredfacts

import (
	"fmt"
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
)

// Reselect returns the selected resources of whole, the manifest reloaded with new facts. last is the previous load, and
// before is the selection from it. A resource that replaces a placeholder inherits the placeholder's decision in planned,
// which may be nil.
func (f *Facts) Reselect(last, before, whole *model.Manifest, s model.Selection, planned map[string]model.SavedDecision) *model.Manifest {
	if f.Waited == nil {
		f.Waited = map[string]bool{}
	}
	tasks := mapTasks(last, whole)
	remapDecisions(tasks, planned)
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
	for i := range whole.Resources { // a template may use a generated fact only once another fact is known
		if r := &whole.Resources[i]; r.Type == model.FactType && planned != nil && !ids[r.ID()] {
			planned[r.ID()] = model.SavedDecision{ID: r.ID(), Status: model.MayRun}
		}
	}
	if len(s.Only)+len(s.Tags) > 0 { // keep the selection: a fact's dependencies vanish once it is read
		for i := range before.Resources {
			id := before.Resources[i].ID()
			if s.Reloads[id] { // in Only, it would select the other deployments that it subscribes to
				continue
			}
			only = append(only, id)
			only = append(only, tasks[id]...)
		}
		s.Only = slices.Concat(s.Only, only)
	}
	selected := s.Select(whole)
	f.Request(selected)
	return selected
}

// CheckSavable returns an error if the plan cannot be saved because an unread fact decides which resources exist.
func (f *Facts) CheckSavable(m *model.Manifest) error {
	for n := 0; len(f.Unread) > 0 && n < len(m.Resources); n++ {
		r := &m.Resources[n]
		if w, ok := r.Spec.(*model.Waiting); ok && w.Decides && w.Err == nil {
			at := slices.IndexFunc(f.Unread, func(fact model.Fact) bool { return slices.Contains(w.Facts, fact.ID) })
			fact, advice := f.Unread[max(at, 0)], "apply that first with --only, or give the value with --fact"
			if fact.FollowsOpener {
				advice = "give the value with --fact"
			}
			return fmt.Errorf("%s: %s decides whether %s exists, and is known only after %s, so no plan can show all resources: %s",
				r.Pos, fact.Name, r.ID(), model.ListPaths(w.After), advice)
		}
	}
	return nil
}

// Sum returns the HMAC of each fact that was read, by name.
func (f *Facts) Sum(sum model.KeyedSum) model.PlannedFiles {
	sums := model.PlannedFiles{}
	for id, reading := range f.Readings {
		if _, name, _ := strings.Cut(id, "#"); reading.Err == nil || reading.IsMissing {
			sums[model.FactSetting+name] = sum(fmt.Sprint(reading.IsMissing, " ", reading.Text))
		}
	}
	return sums
}

// SumForPruning is like Sum, but returns anyValue for each fact with `prune: true`.
func (f *Facts) SumForPruning(sum model.KeyedSum, anyValue string) model.PlannedFiles {
	sums := f.Sum(sum)
	for id, reading := range f.Readings {
		if _, name, _ := strings.Cut(id, "#"); reading.MayPrune && reading.Err == nil {
			sums[model.FactSetting+name] = anyValue
		}
	}
	return sums
}

// DescribeChanges returns a message listing the facts that differ from the saved plan, or "". If isSame is set, the
// manifest's values and conditions are unchanged, so a fact only has to be readable.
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

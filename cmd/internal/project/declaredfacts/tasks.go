package declaredfacts

import (
	"maps"
	"strings"

	"github.com/settle-cm/settle/model"
)

// taskKey identifies an Ansible task independently of its resource id, which can change between loads.
type taskKey struct {
	pos       model.Pos
	typ       string
	instances string
}

// listTaskIDs returns the resource ids of each Ansible task, one per loop item.
func listTaskIDs(m *model.Manifest) map[taskKey][]string {
	ids := map[taskKey][]string{}
	for i := range m.Resources {
		if r := &m.Resources[i]; r.KeepsPlace && !r.Origin.IsHandler {
			place := taskKey{r.Pos, r.Type, strings.Join(r.Origin.Instances, "\n")}
			ids[place] = append(ids[place], r.ID())
		}
	}
	return ids
}

// mapTasks maps the resource ids of Ansible tasks in the last load to their ids in the new load, whole. Ids change when a
// fact supplies the path that a task is named after (possibly taking a later task's id), and when a loop over a fact is
// expanded.
func mapTasks(last, whole *model.Manifest) map[string][]string {
	successors := map[string][]string{}
	now := listTaskIDs(whole)
	for place, ids := range listTaskIDs(last) {
		switch {
		case len(ids) == len(now[place]):
			for item, id := range ids {
				successors[id] = now[place][item : item+1]
			}
		case len(ids) == 1:
			successors[ids[0]] = now[place]
		}
	}
	return successors
}

// remapDecisions copies the decisions in planned to the new resource ids returned by mapTasks.
func remapDecisions(successors map[string][]string, planned map[string]model.SavedDecision) {
	moved := map[string]model.SavedDecision{}
	for id, decision := range planned {
		if ids := successors[id]; len(ids) == 1 {
			decision.ID = ids[0]
			moved[decision.ID] = decision
		}
	}
	maps.Copy(planned, moved)
}

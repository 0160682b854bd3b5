package declaredfacts

import (
	"maps"
	"strings"

	"github.com/settle-cm/settle/model"
)

// taskPlace tells a task from all others, whatever its id is.
type taskPlace struct {
	pos       model.Pos
	typ       string
	instances string
}

// listTaskIDs returns the ids of the items of each task.
func listTaskIDs(m *model.Manifest) map[taskPlace][]string {
	ids := map[taskPlace][]string{}
	for i := range m.Resources {
		if r := &m.Resources[i]; r.KeepsPlace && !r.IsHandler {
			place := taskPlace{r.Pos, r.Type, strings.Join(r.Instances, "\n")}
			ids[place] = append(ids[place], r.ID())
		}
	}
	return ids
}

// followTasks moves the decisions in planned to the ids that tasks have in a new load. A task is named
// after its path once a fact has told that, and may take this id from a later task.
func followTasks(before, whole *model.Manifest, planned map[string]model.SavedDecision) {
	moved := map[string]model.SavedDecision{}
	now := listTaskIDs(whole)
	for place, ids := range listTaskIDs(before) {
		if len(now[place]) != len(ids) {
			continue
		}
		for item, id := range ids {
			if decision, ok := planned[id]; ok {
				decision.ID = now[place][item]
				moved[decision.ID] = decision
			}
		}
	}
	maps.Copy(planned, moved)
}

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

// mapTasks returns the ids that the items of tasks have in a new load, by their ids in the last. A task is named after
// its path once a fact has told that, and may take this id from a later task. A loop over a fact becomes its items.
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

// followTasks moves the decisions in planned to the ids that mapTasks has returned.
func followTasks(successors map[string][]string, planned map[string]model.SavedDecision) {
	moved := map[string]model.SavedDecision{}
	for id, decision := range planned {
		if ids := successors[id]; len(ids) == 1 {
			decision.ID = ids[0]
			moved[decision.ID] = decision
		}
	}
	maps.Copy(planned, moved)
}

package file

import (
	"maps"
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
)

// MoveSecretMarks makes a renamed `file` resource keep the mark that its path holds a secret. Without the mark, a diff would
// show the previous secret if the same edit has removed it from the manifest. MoveSecretMarks updates memory, and returns
// the records for the journal. key is as in Options.
func MoveSecretMarks(whole *model.Manifest, memory *model.Memory, key func(create bool) []byte) (records []model.Record) {
	marked := listMarked(memory)
	if len(marked) == 0 || key(false) == nil {
		return nil
	}
	owners := mapOwners(whole, key(false))
	memory.LastStates = maps.Clone(memory.LastStates) // the journal caches this map
	var dropped []model.Record
	var heirs []*model.Resource
	for _, id := range marked {
		heir := findHeir(id, owners[findPathSum(memory.LastStates[id])])
		if heir != nil {
			heirs, dropped = append(heirs, heir), append(dropped, model.Record{Kind: model.RecordLastState, ID: id})
		}
	}
	for _, record := range dropped { // first, because two resources may have exchanged their names
		delete(memory.LastStates, record.ID)
	}
	for _, heir := range heirs {
		state := addSecretMark(memory.LastStateOf(heir), sumOwnedPath(heir, key(false)))
		memory.LastStates[heir.ID()] = state
		records = append(records, model.Record{Kind: model.RecordLastState, ID: heir.ID(), LastState: state})
	}
	isHeir := func(r model.Record) bool { return memory.LastStates[r.ID] != "" }
	return append(records, slices.DeleteFunc(dropped, isHeir)...) // last, so that a truncated journal loses no mark
}

// KeepSecretMarks filters the result of model.Memory.DropLastStates, so that MoveSecretMarks still finds a mark in a later
// run. A mark stays while the resource's file is left behind, or while a `file` is disabled, whose path is then unknown.
func KeepSecretMarks(whole *model.Manifest, memory *model.Memory, dropped []model.Record) []model.Record {
	if len(dropped) == 0 {
		return nil
	}
	hasDisabled := slices.ContainsFunc(whole.Resources, func(r model.Resource) bool { return r.Type == "file" && r.Off != "" })
	isLeftBehind := map[string]bool{}
	for _, c := range memory.Creations {
		isLeftBehind[c.ID] = true
	}
	return slices.DeleteFunc(dropped, func(r model.Record) bool {
		return isMarked(r.ID, memory.LastStates[r.ID]) && (hasDisabled || isLeftBehind[r.ID])
	})
}

func isMarked(id, state string) bool { return heldSecret(state) && strings.HasPrefix(id, "file#") }

// listMarked returns the ids of the `file` resources whose last state has secretMark.
func listMarked(memory *model.Memory) (ids []string) {
	for id, state := range memory.LastStates {
		if isMarked(id, state) {
			ids = append(ids, id)
		}
	}
	slices.Sort(ids)
	return ids
}

// mapOwners returns the enabled `file` resources by the sum of their path.
func mapOwners(whole *model.Manifest, key []byte) map[string][]*model.Resource {
	owners := map[string][]*model.Resource{}
	for i := range whole.Resources {
		r := &whole.Resources[i]
		if sum := sumOwnedPath(r, key); sum != "" && r.Off == "" {
			owners[sum] = append(owners[sum], r)
		}
	}
	return owners
}

// sumOwnedPath returns the result of sumPath for a `file` resource, or "" for any other resource.
func sumOwnedPath(r *model.Resource, key []byte) string {
	for _, c := range r.Objects {
		if r.Type == "file" && c.Role == model.RoleOwns && c.Kind == model.ObjectPath {
			return (&file{path: c.Name}).sumPath(key)
		}
	}
	return ""
}

// findHeir returns which of the owners of a path takes over the mark of the resource id, or nil if the mark stays.
func findHeir(id string, owners []*model.Resource) *model.Resource {
	isSame := func(r *model.Resource) bool { return r.ID() == id || r.AliasID() == id }
	if len(owners) == 0 || slices.ContainsFunc(owners, isSame) {
		return nil
	}
	return owners[0]
}

// findPathSum returns the result of sumPath in a last state, or "".
func findPathSum(state string) string {
	if strings.HasPrefix(state, urlMark) {
		_, state, _ = strings.Cut(state, " ")
	}
	sum, _, _ := strings.Cut(state, " ")
	return sum
}

// addSecretMark returns a last state with secretMark. If state is not about the path with pathSum, the result has only that
// sum and the mark, so that MoveSecretMarks can find it.
func addSecretMark(state, pathSum string) string {
	if findPathSum(state) != pathSum {
		state = pathSum
	}
	return strings.TrimSuffix(state, secretMark) + secretMark
}

// markSecret returns the last state for a path that holds a secret and needs no change.
func (f *file) markSecret(ask model.Ask) string {
	key := f.w.Key(!ask.Preview)
	if key == nil {
		return strings.TrimSuffix(ask.LastState, secretMark) + secretMark
	}
	return addSecretMark(ask.LastState, f.sumPath(key))
}

package file

import (
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
)

// MoveSecretMarks moves the mark that a path holds a secret to the `file` resources that manage the path now, for example
// after a rename, or after a move into or out of a copied tree. Without the mark, a diff would show the previous secret if
// the same edit has removed it from the manifest. MoveSecretMarks updates memory, and returns the records for the journal.
// listFound returns the records of the objects that settle manages but has not created. key is as in Options.
func MoveSecretMarks(
	whole *model.Manifest, memory *model.Memory, listFound func() []*model.Creation, key func(create bool) []byte,
) (records []model.Record) {
	marked := listMarked(memory)
	if len(marked) == 0 || key(false) == nil {
		return nil
	}
	sumKey := key(false)
	owners := mapOwners(whole, sumKey)
	memory.LastStates = maps.Clone(memory.LastStates) // the journal caches this map
	var dropped []model.Record
	var newOwners []*model.Resource
	isSamePath := map[*model.Resource]bool{} // the new owner has the path of the marked resource
	for _, id := range marked {
		pathSum := findMarkedSum(whole, id, memory.LastStates[id], listFound, sumKey)
		isSame := func(r *model.Resource) bool {
			return (r.ID() == id || r.AliasID() == id) && sumOwnedPath(r, sumKey) == pathSum
		}
		switch found := owners[pathSum]; {
		case len(found) == 0: // the mark stays, because the file may be left behind
			path := findRecordedPath(id, pathSum, slices.Concat(memory.Creations, listFound()), sumKey)
			newOwners = append(newOwners, findUnmarkedTrees(path, memory, owners, sumKey)...)
		case !slices.ContainsFunc(found, isSame):
			newOwners, dropped = append(newOwners, found...), append(dropped, model.Record{Kind: model.RecordLastState, ID: id})
			for _, r := range found {
				isSamePath[r] = isSamePath[r] || sumOwnedPath(r, sumKey) == pathSum
			}
		default: // a tree keeps its mark, and a new resource below it may have taken over the file with the secret
			newOwners = append(newOwners, slices.DeleteFunc(slices.Clone(found), func(r *model.Resource) bool {
				return isSame(r) || findPathSum(memory.LastStateOf(r)) == sumOwnedPath(r, sumKey)
			})...)
		}
	}
	for _, record := range dropped { // first, because two resources may have exchanged their names
		delete(memory.LastStates, record.ID)
	}
	for _, owner := range newOwners {
		previous := memory.LastStateOf(owner)
		state := addSecretMark(previous, sumOwnedPath(owner, sumKey))
		if !isSamePath[owner] && !heldSecret(previous) {
			state = strings.TrimSuffix(state, secretMark) + inheritedMark
		}
		memory.LastStates[owner.ID()] = state
		records = append(records, model.Record{Kind: model.RecordLastState, ID: owner.ID(), LastState: state})
	}
	isNewOwner := func(r model.Record) bool { return memory.LastStates[r.ID] != "" }
	return append(records, slices.DeleteFunc(dropped, isNewOwner)...) // last, so that a truncated journal loses no mark
}

// findMarkedSum returns the sum of the path that the mark of resource id is about. An old state lacks the path for a file that
// needed no change, and for a sensitive tree; see package migrate.
func findMarkedSum(whole *model.Manifest, id, state string, listFound func() []*model.Creation, key []byte) string {
	if sum := findPathSum(state); sum != "" {
		return sum
	}
	path := findRecordedPath(id, "", listFound(), key)
	if n := slices.IndexFunc(whole.Resources, func(r model.Resource) bool { return r.ID() == id }); path == "" && n >= 0 {
		path = findOwnedPath(&whole.Resources[n])
	}
	return sumPathOf(path, key)
}

// KeepSecretMarks filters the result of model.Memory.DropLastStates, so that MoveSecretMarks still finds a mark in a later
// run. A mark stays while the resource's file is left behind, or while a `file` is disabled, whose path is then unknown.
func KeepSecretMarks(whole *model.Manifest, memory *model.Memory, dropped []model.Record) []model.Record {
	if len(dropped) == 0 {
		return nil
	}
	hasDisabled := slices.ContainsFunc(whole.Resources, func(r model.Resource) bool {
		return r.Type == "file" && r.Off != nil
	})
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

// ownersBySum holds the enabled `file` resources at or below each path, by the sum of that path.
type ownersBySum map[string][]*model.Resource

func mapOwners(whole *model.Manifest, key []byte) ownersBySum {
	owners := ownersBySum{}
	for i := range whole.Resources {
		if r := &whole.Resources[i]; r.Off == nil {
			for _, sum := range sumAncestry(findOwnedPath(r), key) {
				owners[sum] = append(owners[sum], r)
			}
		}
	}
	return owners
}

// findOwnedPath returns the path that a `file` resource manages or removes, or "" for any other resource.
func findOwnedPath(r *model.Resource) string {
	for _, c := range r.Objects.Claims {
		if r.Type == "file" && c.IsExclusive() && c.Kind == model.ObjectPath {
			return c.Name
		}
	}
	return ""
}

func sumOwnedPath(r *model.Resource, key []byte) string { return sumPathOf(findOwnedPath(r), key) }

// findRecordedPath returns the path of the marked resource id from its ownership record, because a last state has only a
// sum. It returns "" if that record has the mark too: heldSecretAt then finds it, and the rest of a tree keeps its diffs.
// An empty pathSum matches every path.
func findRecordedPath(id, pathSum string, records []*model.Creation, key []byte) string {
	for _, c := range records {
		if c.ID != id || c.Kind != model.ObjectPath || pathSum != "" && sumPathOf(c.Name, key) != pathSum {
			continue
		}
		if c.Found || len(c.Proofs) == 0 || !heldSecret(c.Proofs[len(c.Proofs)-1]) {
			return c.Name
		}
	}
	return ""
}

// findUnmarkedTrees returns the resources whose copied tree contains path, and that have no mark for that tree yet.
func findUnmarkedTrees(path string, memory *model.Memory, owners ownersBySum, key []byte) (trees []*model.Resource) {
	for _, sum := range sumAncestry(path, key) {
		for _, r := range owners[sum] {
			keeper, ok := r.Spec.(model.Keeper)
			state := memory.LastStateOf(r)
			needsMark := ok && sumOwnedPath(r, key) == sum && addSecretMark(state, sum) != state
			if needsMark && keeper.Keeps(model.Leftover{Object: model.PathObject(path)}) {
				trees = append(trees, r)
			}
		}
	}
	return trees
}

// sumAncestry returns the sums of path and of each directory above it, except the root. It returns nil for "".
func sumAncestry(path string, key []byte) (sums []string) {
	for ; path != "" && path != filepath.Dir(path); path = filepath.Dir(path) {
		sums = append(sums, sumPathOf(path, key))
	}
	return sums
}

func sumPathOf(path string, key []byte) string { return (&file{path: path}).sumPath(key) }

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

// markSecret returns ask.LastState with secretMark.
func (f *file) markSecret(ask model.Ask) string {
	key := f.w.Key(!ask.Preview)
	if key == nil {
		return strings.TrimSuffix(ask.Last.State, secretMark) + secretMark
	}
	return addSecretMark(ask.Last.State, f.sumPath(key))
}

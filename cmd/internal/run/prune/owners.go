package prune

import (
	"path"

	"github.com/settle-cm/settle/model"
)

// claimant is a claim on an object, with the resource or other manifest that makes it.
type claimant struct {
	*model.Claim
	resource *model.Resource // nil for another manifest
	manifest string
}

func (a claimant) String() string {
	if a.resource != nil {
		return a.resource.ID()
	}
	return "the manifest " + a.manifest
}

// id returns the id of the resource, or "" for a claim of another manifest.
func (a claimant) id() string {
	if a.resource == nil {
		return ""
	}
	return a.resource.ID()
}

// isOfType reports whether the claim comes from a resource of type typ in this manifest.
func (a claimant) isOfType(typ string) bool { return a.resource != nil && a.resource.Type == typ }

// makesParents reports whether the claim owns a path whose missing parent directories its resource creates.
func (a claimant) makesParents() bool {
	return a.resource != nil && a.resource.CreatesParents() && a.IsExclusive()
}

// editsOnly reports whether the claim covers only a line or block, while c records the whole content. The content is then
// orphaned, although the file is still needed.
func (a claimant) editsOnly(c *model.Creation) bool {
	return model.IsPiece(a.Part) && !model.IsPiece(c.Part) && c.Part != model.PartParent
}

// mayOwn reports whether the claim counts as declaring c's object. typ is the type that created c.
func (a claimant) mayOwn(c *model.Creation, typ string) bool {
	part := c.Key().Part
	if a.Relation == model.ClaimNeeds || !model.Overlap(a.Part, part) || a.editsOnly(c) {
		return false
	}
	if a.IsExclusive() {
		return true
	}
	return a.isOfType(typ) && !model.IsPiece(part) // such as the group that a user provides
}

// keeps reports whether the claim's resource is a model.Keeper of type typ that still declares c's object.
func (a claimant) keeps(c *model.Creation, typ string) bool {
	keeper, ok := a.resource.Spec.(model.Keeper)
	return ok && a.isOfType(typ) && keeper.Keeps(leftoverOf(c))
}

// needsOtherFileType reports whether the claim needs a directory where c records a file or symlink, or vice versa.
func (a claimant) needsOtherFileType(c *model.Creation) bool {
	f := a.resource.Path
	if f == nil || !f.IsDirectory && !f.IsLeaf { // the resource accepts either kind
		return false
	}
	if f.Replaces || a.Relation == model.ClaimFills { // the resource replaces the old path itself
		return false
	}
	if c.IsForeign() || len(c.Proofs) == 0 || model.IsPiece(c.Part) { // settle cannot remove the old path
		return false
	}
	wasDirectory := c.Proofs[len(c.Proofs)-1] == model.ProofOfDirectory
	return f.IsDirectory != wasDirectory
}

// choosePart returns the new Part for record c, now that this claim owns it.
func (a claimant) choosePart(c *model.Creation) string {
	switch {
	case model.IsPiece(c.Part):
		return a.Part // a line's key changes when its `match` is edited
	case a.Relation == model.ClaimFills && a.Object != c.Object:
		return model.PartCopy
	}
	return c.Part
}

// owners indexes claims by object.
type owners struct {
	sum      model.KeyedSum
	byObject map[model.Object][]claimant
	trees    []string            // directories that resources copy or unpack into
	below    map[string]claimant // cached result of listBelow
}

func newOwners(m *model.Manifest, sum model.KeyedSum) *owners {
	t := &owners{sum: sum, byObject: make(map[model.Object][]claimant, len(m.Resources))}
	for i := range m.Resources {
		r := &m.Resources[i]
		for j := range r.Objects.Claims {
			t.add(claimant{Claim: &r.Objects.Claims[j], resource: r})
		}
	}
	return t
}

func (t *owners) add(a claimant) {
	if model.IsPiece(a.Part) && a.resource != nil {
		stored := *a.Claim
		stored.Part = storedPart(a.Part, t.sum)
		a.Claim = &stored
	}
	if a.Kind == model.ObjectText && a.resource != nil {
		return // text claims matter only to other manifests
	}
	if a.Relation == model.ClaimFills {
		t.trees = append(t.trees, a.Name)
	}
	list := t.byObject[a.Object]
	if list == nil {
		list = make([]claimant, 0, 2) // a file has two claims
	}
	t.byObject[a.Object] = append(list, a)
}

// find returns the claim that still declares c's object. It prefers c's own resource, then another resource of the same
// type.
func (t *owners) find(c *model.Creation) (claimant, bool) {
	ref, _ := model.ParseRef(c.ID)
	var best claimant
	for _, a := range t.byObject[c.Object] {
		if !a.mayOwn(c, ref.Type) {
			continue
		}
		isOfType := a.isOfType(ref.Type)
		if isOfType && a.resource.Name == ref.Name {
			return a, true
		}
		if best.Claim == nil || (isOfType && !best.isOfType(ref.Type)) {
			best = a
		}
	}
	switch {
	case best.Claim != nil:
		return best, true
	case model.IsPiece(c.Part):
		return t.findEditor(c, ref.Type)
	case c.Kind == model.ObjectPath:
		return t.findTree(c, ref.Type)
	}
	return claimant{}, false
}

// findEditor finds a resource of type typ that declares c's line or block under a different key.
func (t *owners) findEditor(c *model.Creation, typ string) (claimant, bool) {
	for _, a := range t.byObject[c.Object] {
		if model.IsPiece(a.Part) && a.keeps(c, typ) {
			return a, true
		}
	}
	return claimant{}, false
}

// findTree finds the nearest ancestor directory, copied by a resource of type typ, that includes c's path.
func (t *owners) findTree(c *model.Creation, typ string) (claimant, bool) {
	for dir := path.Dir(c.Name); len(dir) > 1; dir = path.Dir(dir) {
		for _, a := range t.byObject[model.PathObject(dir)] {
			if a.Relation == model.ClaimFills && a.keeps(c, typ) {
				return a, true
			}
		}
	}
	return claimant{}, false
}

// findUser returns any claim that overlaps the given part of an object, or a claim on a path below it. A line or block is
// used only by its owner, not by everything that needs the file.
func (t *owners) findUser(key model.CreationKey) (claimant, bool) {
	for _, a := range t.byObject[key.Object] {
		if model.Overlap(a.Part, key.Part) && (a.IsExclusive() || !model.IsPiece(key.Part)) {
			return a, true
		}
	}
	if key.Kind != model.ObjectPath {
		return claimant{}, false
	}
	return t.findBelow(key.Name)
}

// findBelow returns a claim on a path below dir.
func (t *owners) findBelow(dir string) (claimant, bool) {
	if t.below == nil {
		t.below = t.listBelow()
	}
	a, ok := t.below[dir]
	return a, ok
}

// listBelow maps each directory to the claim on the alphabetically first path below it.
func (t *owners) listBelow() map[string]claimant {
	below := map[string]claimant{}
	for o, list := range t.byObject {
		if o.Kind != model.ObjectPath {
			continue
		}
		for dir := path.Dir(o.Name); len(dir) > 1; dir = path.Dir(dir) {
			if first, ok := below[dir]; ok && first.Name < list[0].Name {
				break
			}
			below[dir] = list[0]
		}
	}
	return below
}

// addRealPaths also indexes each path claim under its name with symlinks resolved.
func (t *owners) addRealPaths(resolve func(name string) string) {
	aliases := map[model.Object][]claimant{}
	for o, list := range t.byObject {
		if o.Kind != model.ObjectPath {
			continue
		}
		if name := resolve(o.Name); name != o.Name {
			aliases[model.PathObject(name)] = list
		}
	}
	for o, list := range aliases {
		t.byObject[o] = append(t.byObject[o], list...)
	}
	t.below = nil
}

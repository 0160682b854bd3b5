package prune

import (
	"path"
	"strings"

	"github.com/settle-cm/settle/model"
)

// holder is a claim with its resource, or with the name of another manifest.
type holder struct {
	*model.Claim
	resource *model.Resource // nil for another manifest
	manifest string
}

func (h holder) String() string {
	if h.resource != nil {
		return h.resource.ID()
	}
	return "the manifest " + h.manifest
}

// id returns the id of the resource, or "" for a claim of another manifest.
func (h holder) id() string {
	if h.resource == nil {
		return ""
	}
	return h.resource.ID()
}

// editsOnly reports whether the claim is of a piece, and the record of a whole content. That
// content has then left the manifest, although its file is still needed.
func (h holder) editsOnly(c *model.Creation) bool {
	return model.IsPiece(h.Part) && !model.IsPiece(c.Part) && c.Part != model.PartParent
}

// needsOtherKind reports whether the claim is of a directory and the record of a file or a link, or
// the other way round.
func (h holder) needsOtherKind(c *model.Creation) bool {
	f := &h.resource.Footprint
	if !f.Directory && !f.Leaf || f.Replaces || c.Found || len(c.Proofs) == 0 || model.IsPiece(c.Part) || h.Role == model.RoleFills {
		return false
	}
	return f.Directory != (c.Proofs[len(c.Proofs)-1] == model.ProofOfDirectory)
}

// choosePart returns the part of a record that the claim keeps.
func (h holder) choosePart(c *model.Creation) string {
	switch {
	case model.IsPiece(c.Part):
		return h.Part // a line has another key after a change of its match
	case h.Role == model.RoleFills && h.Object != c.Object:
		return model.PartCopy
	}
	return c.Part
}

// owners finds the claims of objects.
type owners struct {
	sum      model.KeyedSum
	byObject map[model.Object][]holder
	trees    []string          // the directories that resources fill
	below    map[string]holder // by directory: a claim of a path below it; made on first use
}

func newOwners(m *model.Manifest, sum model.KeyedSum) *owners {
	t := &owners{sum: sum, byObject: make(map[model.Object][]holder, len(m.Resources))}
	for i := range m.Resources {
		r := &m.Resources[i]
		for j := range r.Objects {
			t.add(holder{Claim: &r.Objects[j], resource: r})
		}
	}
	return t
}

func (t *owners) add(h holder) {
	if model.IsPiece(h.Part) && h.resource != nil {
		stored := *h.Claim
		stored.Part = storedPart(h.Part, t.sum)
		h.Claim = &stored
	}
	if h.Kind == model.ObjectText && h.resource != nil {
		return // only other manifests ask for it
	}
	if h.Role == model.RoleFills {
		t.trees = append(t.trees, h.Name)
	}
	list := t.byObject[h.Object]
	if list == nil {
		list = make([]holder, 0, 2) // a file has two claims
	}
	t.byObject[h.Object] = append(list, h)
}

// storedPart returns a part as the state has it. The key of a piece may be content.
func storedPart(part string, sum model.KeyedSum) string {
	if !model.IsPiece(part) {
		return part
	}
	return model.Piece(shorten(sum(part)))
}

// storedName returns the name of an object as the list of claims has it.
func storedName(o model.Object, sum model.KeyedSum) string {
	if o.Kind != model.ObjectText {
		return o.Name
	}
	return shorten(sum(o.Name))
}

// shorten returns as much of a digest as a record needs.
func shorten(digest string) string { return digest[:24] }

// find returns the claim that keeps a creation in the manifest. It prefers that of its own
// resource, and then that of another resource of the same type.
func (t *owners) find(c *model.Creation) (best holder, found bool) {
	ref, _ := model.ParseRef(c.ID)
	part := c.Key().Part
	for _, h := range t.byObject[c.Object] {
		isOfType := h.resource != nil && h.resource.Type == ref.Type
		switch {
		case h.Role == model.RoleNeeds, !model.Overlap(h.Part, part):
		case !h.IsExclusive() && (!isOfType || model.IsPiece(part)), h.editsOnly(c):
		case isOfType && h.resource.Name == ref.Name:
			return h, true
		case !found || isOfType && best.resource.Type != ref.Type:
			best, found = h, true
		}
	}
	if !found {
		return t.findKeeper(c, ref.Type)
	}
	return best, true
}

// findKeeper returns the resource of a type that declares a creation without a claim of it: the
// nearest tree that has it as a copy, or a piece that has the same text under another key.
func (t *owners) findKeeper(c *model.Creation, typ string) (holder, bool) {
	keeps := func(h holder) bool {
		keeper, ok := h.resource.Spec.(model.Keeper)
		return ok && h.resource.Type == typ && keeper.Keeps(leftoverOf(c))
	}
	for _, h := range t.byObject[c.Object] {
		if model.IsPiece(c.Part) && model.IsPiece(h.Part) && keeps(h) {
			return h, true
		}
	}
	for dir := path.Dir(c.Name); c.Kind == model.ObjectPath && !model.IsPiece(c.Part) && len(dir) > 1; dir = path.Dir(dir) {
		for _, h := range t.byObject[model.PathObject(dir)] {
			if h.Role == model.RoleFills && keeps(h) {
				return h, true
			}
		}
	}
	return holder{}, false
}

// findUser returns a claim of any role that overlaps with a part of an object, or that of a path
// below it.
func (t *owners) findUser(key model.CreationKey) (holder, bool) {
	for _, h := range t.byObject[key.Object] {
		if model.Overlap(h.Part, key.Part) && (h.IsExclusive() || !model.IsPiece(key.Part)) {
			return h, true
		}
	}
	if key.Kind != model.ObjectPath {
		return holder{}, false
	}
	return t.findBelow(key.Name)
}

// findBelow returns a claim of a path below a directory: the first one by name.
func (t *owners) findBelow(dir string) (holder, bool) {
	if t.below == nil {
		t.below = map[string]holder{}
		for o, list := range t.byObject {
			for up := path.Dir(o.Name); o.Kind == model.ObjectPath && len(up) > 1; up = path.Dir(up) {
				if first, ok := t.below[up]; ok && first.Name < list[0].Name {
					break
				}
				t.below[up] = list[0]
			}
		}
	}
	h, ok := t.below[dir]
	return h, ok
}

// addRealPaths also files the claims of paths under their names without links.
func (t *owners) addRealPaths(resolve func(name string) string) {
	aliases := map[model.Object][]holder{}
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

// listHeader begins the list of a manifest's claims. A zero byte ends each field after it: the
// name of the manifest, and then the role with the kind, the part and the name of each claim.
const listHeader = "settle objects 1\x00"

// ListClaims returns the claims of a manifest as the state keeps them for other manifests. It
// returns nil without claims.
func ListClaims(m *model.Manifest, sum model.KeyedSum, redact func(string) string) (text []byte) {
	for i := range m.Resources {
		for _, c := range m.Resources[i].Objects {
			if text == nil {
				text = append(make([]byte, 0, 128*(len(m.Resources)-i)), listHeader+m.Identity+"\x00"...)
			}
			text = append(text, '0'+byte(c.Role))
			for _, field := range [...]string{c.Kind, storedPart(c.Part, sum), redact(storedName(c.Object, sum))} {
				text = append(append(text, field...), 0)
			}
		}
	}
	return text
}

// addList adds the claims in a text of ListClaims.
func (t *owners) addList(text []byte) {
	list, ok := strings.CutPrefix(string(text), listHeader)
	fields := strings.Split(list, "\x00")
	for i := 1; ok && i+2 < len(fields) && fields[i] != ""; i += 3 {
		claim := &model.Claim{Object: model.Object{Kind: fields[i][1:], Name: fields[i+2]}, Part: fields[i+1], Role: model.Role(fields[i][0] - '0')}
		t.add(holder{Claim: claim, manifest: fields[0]})
	}
}

package prune

import (
	"bytes"
	"iter"
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
)

// listHeader begins the list of a manifest's claims. A zero byte ends each field after it: the
// name of the manifest, and then the role with the kind, the part and the name of each claim.
const listHeader = "settle objects 1\x00"

// ListClaims returns the claims of a manifest as the state keeps them for other manifests. It
// returns nil without claims.
func ListClaims(m *model.Manifest, sum model.KeyedSum, redact func(string) string) (text []byte) {
	for i := range m.Resources {
		for _, c := range m.Resources[i].Objects {
			if text == nil {
				text = make([]byte, 0, 128*(len(m.Resources)-i))
				text = append(text, listHeader+m.Identity+"\x00"...)
			}
			text = append(text, '0'+byte(c.Role))
			for _, field := range [...]string{c.Kind, storedPart(c.Part, sum), redact(storedName(c.Object, sum))} {
				text = append(text, field...)
				text = append(text, 0)
			}
		}
	}
	return text
}

// NameManifest returns the identity of the manifest whose claims are in a text of ListClaims.
func NameManifest(text []byte) string {
	name, _, _ := bytes.Cut(bytes.TrimPrefix(text, []byte(listHeader)), []byte{0})
	return string(name)
}

// FindTwin returns another manifest of whose claims most are also in own, or "". All are texts of ListClaims.
func FindTwin(own []byte, others [][]byte) string {
	ours := listOwned(own)
	for _, other := range others {
		theirs, shared := listOwned(other), 0
		for claim := range theirs {
			if ours[claim] {
				shared++
			}
		}
		if 2*shared > len(theirs) {
			return NameManifest(other)
		}
	}
	return ""
}

// IsStranger reports whether the manifest of a name has objects, and none that another one has. The texts are those of FindTwin.
func IsStranger(name string, own []byte, others [][]byte) bool {
	at := slices.IndexFunc(others, func(other []byte) bool { return NameManifest(other) == name })
	if at < 0 {
		return false
	}
	ours, theirs := listOwned(own), listOwned(others[at])
	for claim := range theirs {
		if ours[claim] {
			return false
		}
	}
	return len(theirs) > 0
}

// listOwned returns the claims by which a manifest owns its objects.
func listOwned(text []byte) map[[3]string]bool {
	claims := map[[3]string]bool{}
	for c := range readClaims(text) {
		if c.Role == model.RoleOwns {
			claims[[3]string{c.Kind, c.Part, c.Name}] = true
		}
	}
	return claims
}

// addList adds the claims in a text of ListClaims.
func (t *owners) addList(text []byte) {
	manifest := NameManifest(text)
	for claim := range readClaims(text) {
		t.add(claimant{Claim: claim, manifest: manifest})
	}
}

// readClaims yields the claims in a text of ListClaims. It stops where the text is damaged.
func readClaims(text []byte) iter.Seq[*model.Claim] {
	return func(yield func(*model.Claim) bool) {
		list, ok := strings.CutPrefix(string(text), listHeader)
		if !ok {
			return
		}
		for rest := strings.Split(list, "\x00")[1:]; len(rest) >= 3 && rest[0] != ""; rest = rest[3:] {
			roleAndKind, part, name := rest[0], rest[1], rest[2]
			if !yield(&model.Claim{Object: model.Object{Kind: roleAndKind[1:], Name: name}, Part: part, Role: model.Role(roleAndKind[0] - '0')}) {
				return
			}
		}
	}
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

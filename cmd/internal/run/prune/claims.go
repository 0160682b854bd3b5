package prune

import (
	"bytes"
	"iter"
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
)

// listHeader begins an encoded claim list. NUL-terminated fields follow: the manifest's name, then for each claim its role
// and kind, its part, and its name.
const listHeader = "settle objects 1\x00"

// ListClaims encodes the objects that m owns or needs, to be stored so that other manifests do not prune them. It returns
// nil if there are none.
func ListClaims(m *model.Manifest, sum model.KeyedSum, redact func(string) string) (text []byte) {
	for i := range m.Resources {
		for _, c := range m.Resources[i].Objects.Claims {
			if text == nil {
				text = make([]byte, 0, 128*(len(m.Resources)-i))
				text = append(text, listHeader+m.Identity+"\x00"...)
			}
			text = append(text, '0'+byte(c.Relation))
			for _, field := range [...]string{c.Kind, storedPart(c.Part, sum), redact(storedName(c.Object, sum))} {
				text = append(text, field...)
				text = append(text, 0)
			}
		}
	}
	return text
}

// NameManifest returns the manifest identity in text, a result of ListClaims.
func NameManifest(text []byte) string {
	name, _, _ := bytes.Cut(bytes.TrimPrefix(text, []byte(listHeader)), []byte{0})
	return string(name)
}

// FindOverlappingManifest returns the name of a manifest in others whose objects are mostly also in own, or "". The arguments are results
// of ListClaims.
func FindOverlappingManifest(own []byte, others [][]byte) string {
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

// SharesNoObjects reports whether the named manifest in others owns objects, but none in common with own. own and others are
// results of ListClaims.
func SharesNoObjects(name string, own []byte, others [][]byte) bool {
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

// IsKindClaimed reports whether a manifest owns an object of the given kind. lists are results of ListClaims.
func IsKindClaimed(lists [][]byte, kind string) bool {
	for _, list := range lists {
		for c := range readClaims(list) {
			if c.Relation == model.ClaimOwns && c.Kind == kind {
				return true
			}
		}
	}
	return false
}

// listOwned returns the kind, part and name of each owned object in a result of ListClaims.
func listOwned(text []byte) map[[3]string]bool {
	claims := map[[3]string]bool{}
	for c := range readClaims(text) {
		if c.Relation == model.ClaimOwns {
			claims[[3]string{c.Kind, c.Part, c.Name}] = true
		}
	}
	return claims
}

// addList adds another manifest's claims, as encoded by ListClaims.
func (t *owners) addList(text []byte) {
	manifest := NameManifest(text)
	for claim := range readClaims(text) {
		t.add(claimant{Claim: claim, manifest: manifest})
	}
}

// readClaims decodes a result of ListClaims, and stops at the first corrupt entry.
func readClaims(text []byte) iter.Seq[*model.Claim] {
	return func(yield func(*model.Claim) bool) {
		list, ok := strings.CutPrefix(string(text), listHeader)
		if !ok {
			return
		}
		for rest := strings.Split(list, "\x00")[1:]; len(rest) >= 3 && rest[0] != ""; rest = rest[3:] {
			roleAndKind, part, name := rest[0], rest[1], rest[2]
			if !yield(&model.Claim{
				Kind: roleAndKind[1:], Name: name, Part: part,
				Relation: model.ClaimKind(roleAndKind[0] - '0'),
			}) {
				return
			}
		}
	}
}

// storedPart returns part as it is stored in the state. The key of a line or block is hashed, because it may contain file
// content.
func storedPart(part string, sum model.KeyedSum) string {
	if !model.IsPiece(part) {
		return part
	}
	return model.Piece(shorten(sum(part)))
}

// storedName returns o's name as it is stored in a claim list. Names that contain file content are hashed.
func storedName(o model.Object, sum model.KeyedSum) string {
	if o.Kind != model.ObjectText {
		return o.Name
	}
	return shorten(sum(o.Name))
}

// shorten truncates a digest for storage.
func shorten(digest string) string { return digest[:24] }

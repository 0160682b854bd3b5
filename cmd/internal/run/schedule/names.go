package schedule

import (
	"fmt"
	"path"
	"strings"

	"github.com/settle-cm/settle/cmd/internal/run/prune"
	"github.com/settle-cm/settle/model"
)

// ListRemovalIDs returns the id of the removal of a leftover or, if this pass has none, those that it
// may have in another.
func (s *Schedule) ListRemovalIDs(l *prune.Leftover) []string {
	if r := s.RemovalOf(l); r != nil {
		return []string{s.Manifest.Resources[r.Index].ID()}
	}
	return []string{l.ID, takeName(l.ID, describeDetail(l), map[string]bool{l.ID: true}).String()}
}

// describeDetail returns the word that tells the removal of a leftover from its former resource.
func describeDetail(l *prune.Leftover) string {
	ref, _ := model.ParseRef(l.ID)
	switch {
	case l.Kind == model.ObjectKeys:
		return "keys"
	case l.Kind == model.ObjectMembership:
		_, group, _ := strings.Cut(l.Name, " ")
		return group
	case l.Kind == model.ObjectUnit && l.Part != model.Whole:
		return l.Part
	case path.Base(l.Name) == path.Base(ref.Name) || model.IsPiece(l.Part):
		return "former"
	case !path.IsAbs(l.Name): // such as a rule for 10.0.0.0/8
		return l.Name
	}
	return path.Base(l.Name)
}

// takeName returns the reference of a resource, with a detail where that is taken, and marks it as taken.
func takeName(id, detail string, taken map[string]bool) model.Ref {
	ref, _ := model.ParseRef(id)
	name := ref.Name
	for n := 1; taken[ref.String()]; n++ {
		if n == 1 {
			ref.Name = fmt.Sprintf("%s (%s)", name, detail)
		} else {
			ref.Name = fmt.Sprintf("%s (%s, %d)", name, detail, n)
		}
	}
	taken[ref.String()] = true
	return ref
}

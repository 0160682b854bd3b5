package schedule

import (
	"fmt"
	"path"

	"github.com/settle-cm/settle/cmd/internal/run/prune"
	"github.com/settle-cm/settle/model"
)

// ListRemovalIDs returns the node id of the removal of orphan l. If this pass does not remove l, it returns the ids that
// the removal may have in another pass.
func (s *Schedule) ListRemovalIDs(l *prune.Leftover) []string {
	if r := s.RemovalOf(l); r != nil {
		return []string{s.Manifest.Resources[r.Index].ID()}
	}
	return []string{l.ID, takeName(l.ID, removalSuffix(l), map[string]bool{l.ID: true}).String()}
}

// removalSuffix returns the suffix that distinguishes the id of an orphan's removal from the id of the resource that
// declared it.
func removalSuffix(l *prune.Leftover) string {
	ref, _ := model.ParseRef(l.ID)
	switch {
	case l.Kind == model.ObjectKeys:
		return "keys"
	case l.Kind == model.ObjectPassword:
		return "password"
	case l.Kind == model.ObjectGrants:
		return "grants"
	case l.Kind == model.ObjectMembership:
		_, inGroup := prune.SplitAccount(l.Name)
		return inGroup
	case l.Kind == model.ObjectUnit && l.Part != model.Whole:
		return l.Part
	case path.Base(l.Name) == path.Base(ref.Name) || model.IsPiece(l.Part):
		return "former"
	case !path.IsAbs(l.Name): // for example, a firewall rule for 10.0.0.0/8
		return l.Name
	}
	return path.Base(l.Name)
}

// takeName returns a unique reference for id, appending detail if id is taken, and adds it to taken.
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

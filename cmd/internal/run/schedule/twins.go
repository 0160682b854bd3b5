package schedule

import (
	"path"
	"slices"
	"strings"

	"github.com/settle-cm/settle/cmd/internal/run/prune"
	"github.com/settle-cm/settle/model"
)

// findTwin returns the declared resource whose object may be that of a leftover in another spelling, or -1.
func (s *Schedule) findTwin(l *prune.Leftover) int {
	if !HasProgram(l) {
		return -1
	}
	for n := range s.Input.Selected.Resources {
		if s.isTwin(&s.Input.Selected.Resources[n], l) {
			return n
		}
	}
	return -1
}

// isTwin reports whether a resource owns an object of the kind of a leftover that settle has not created. The resource
// also has the id of the leftover, or the two names differ only in case and in slashes.
func (s *Schedule) isTwin(r *model.Resource, l *prune.Leftover) bool {
	at := slices.IndexFunc(r.Objects, func(c model.Claim) bool { return c.Kind == l.Kind && c.Role == model.RoleOwns })
	if at < 0 {
		return false
	}
	object := r.Objects[at].Object
	if !hasID(r, l.ID) && !strings.EqualFold(dropSlashes(object.Name), dropSlashes(l.Name)) {
		return false
	}
	isCreated := func(c *model.Creation) bool { return c.Object == object && !c.IsForeign() }
	return !slices.ContainsFunc(s.Records.Creations, isCreated)
}

// KeepsForTwin reports whether the object of a removal stays when its twin finds its own present. Before
// edition 3 it does so only when no two objects are thinkable.
func (s *Schedule) KeepsForTwin(r *Removal) bool {
	if model.KeepsForTwins.In(s.Records.Options.Whole.Edition) {
		return true
	}
	return slices.ContainsFunc(s.Manifest.Resources[r.Twin].Objects, func(c model.Claim) bool {
		return c.Kind == r.Of.Kind && dropSlashes(c.Name) == dropSlashes(r.Of.Name)
	})
}

var withSlash = model.Pattern(`[^ "=]*/[^ "]*`)

// dropSlashes returns an identity with its paths in their shortest spelling.
func dropSlashes(name string) string { return withSlash().ReplaceAllStringFunc(name, path.Clean) }

package schedule

import (
	"path"
	"slices"
	"strings"

	"github.com/settle-cm/settle/cmd/internal/run/prune"
	"github.com/settle-cm/settle/model"
)

// findTwin returns the declared resource whose object may be that of a leftover in another spelling, or -1. Settle has not
// created that object, and its resource has the id of the leftover, or a name that differs only in case and in slashes.
func (s *Schedule) findTwin(l *prune.Leftover) int {
	if !HasProgram(l) {
		return -1
	}
	return slices.IndexFunc(s.Input.Selected.Resources, func(r model.Resource) bool {
		at := slices.IndexFunc(r.Objects, func(c model.Claim) bool { return c.Kind == l.Kind && c.Role == model.RoleOwns })
		if at < 0 || r.ID() != l.ID && r.AliasID() != l.ID && !strings.EqualFold(dropSlashes(r.Objects[at].Name), dropSlashes(l.Name)) {
			return false
		}
		return !slices.ContainsFunc(s.Records.Creations, func(c *model.Creation) bool { return c.Object == r.Objects[at].Object && !c.Found })
	})
}

// KeepsForTwin reports whether the object of a removal stays when its twin finds its own present. Before
// edition 3 it does so only when no two objects are thinkable.
func (s *Schedule) KeepsForTwin(r *Removal) bool {
	return model.KeepsForTwins.In(s.Records.Options.Whole.Edition) || slices.ContainsFunc(s.Manifest.Resources[r.Twin].Objects, func(c model.Claim) bool {
		return c.Kind == r.Of.Kind && dropSlashes(c.Name) == dropSlashes(r.Of.Name)
	})
}

var withSlash = model.Pattern(`[^ "=]*/[^ "]*`)

// dropSlashes returns an identity with its paths in their shortest spelling.
func dropSlashes(name string) string { return withSlash().ReplaceAllStringFunc(name, path.Clean) }

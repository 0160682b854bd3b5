package prune

import (
	"path"
	"slices"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/program"
)

// The state records a script's object under the name of its type. If a resource moves to another type, its object is therefore
// orphaned, although it is still declared. The new resource is recognised by having no record yet: a resource that was applied
// together with the previous resource manages another object.

// MayHaveChangedType reports whether orphan l may be the object o, which r declares with another type.
func (p *Records) MayHaveChangedType(l *Leftover, r *model.Resource, o model.Object) bool {
	if l.Kind == o.Kind || !isOfScript(l.Object, typeName(l.ID)) || !isOfScript(o, r.Type) {
		return false
	}
	if l.IsForeign() || l.Access.IsSet() { // a foreign object stays anyway, and a revocation must not wait
		return false
	}
	isRecorded := func(c *model.Creation) bool { return c.Object == o }
	return path.Clean(l.Name) == path.Clean(o.Name) && !slices.ContainsFunc(p.Creations, isRecorded)
}

// isOfScript reports whether o is the object that the script of the type manages.
func isOfScript(o model.Object, typ string) bool {
	isBuiltIn := o.Kind == model.ObjectUser || o.Kind == model.ObjectGroup || o.Kind == model.ObjectPackage
	return o.Kind == program.KindOf(typ) && !isBuiltIn
}

// postponesRecord reports whether the first record c of an object that r has found must wait, so that MayHaveChangedType
// gives the same answer in the next run. Without pruning, access is always recorded, so that it can be revoked.
func (p *Records) postponesRecord(r *model.Resource, c *model.Creation) bool {
	if !c.Found || c.Ends && !p.Options.Prune {
		return false
	}
	return slices.ContainsFunc(p.Leftovers, func(l *Leftover) bool { return p.MayHaveChangedType(l, r, c.Object) })
}

package lower

import (
	"slices"

	"github.com/settle-cm/settle/model"
)

// decodeGuard decodes an instance's `onlyif` and `unless`. It returns nil if there are none.
func (l *lowering) decodeGuard(u *use) *model.InstanceGuard {
	if l.Guards == nil || u.Get("onlyif") == nil && u.Get("unless") == nil {
		return nil
	}
	b := &model.Body{Ref: u.Ref, Pos: u.Pos, Base: u.Base, Values: map[string]model.Value{}}
	for _, name := range []string{"onlyif", "unless", "timeout", "sensitive"} {
		if v := u.Get(name); v != nil {
			b.Values[name] = *v
		}
	}
	g := model.NewInstanceGuard(l.Guards(b))
	for _, p := range b.Problems {
		l.sink.RefuseValue(p, u.Found.Uses)
	}
	for _, p := range b.Warnings {
		l.sink.WarnValue(p, u.Found.Uses)
	}
	return g
}

// areGuarded reports whether every instance chain in ways has an `onlyif` or `unless`.
func areGuarded(ways [][]*use) bool {
	isOpen := func(way []*use) bool { return !slices.ContainsFunc(way, func(u *use) bool { return u.guard != nil }) }
	return !slices.ContainsFunc(ways, isOpen)
}

// inheritGuards adds the guards of the instance chains in ways to r, unless one chain has no guard.
func inheritGuards(r *model.Resource, ways [][]*use) {
	if r.Spec == nil || r.Type == model.FactType || !areGuarded(ways) {
		return
	}
	chains := make([][]*model.InstanceGuard, len(ways))
	for n, way := range ways {
		for _, u := range way {
			if u.guard != nil {
				chains[n] = append(chains[n], u.guard)
			}
		}
	}
	if r.Guards == nil {
		r.Guards = &model.GuardSet{}
	}
	r.Guards.Inherited = chains
}

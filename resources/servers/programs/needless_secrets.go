package programs

import "slices"

// unsetSecret replaces the secret of a new object in an undo record.
const unsetSecret = "not-stored-by-settle"

// withoutNeedlessSecrets returns r without the secret values that a rollback does not need. For a changed password, a
// rollback needs only the previous value, which former has. For a new object or an unchanged password, it needs none.
//
// A secret with `compare: false` stays, because the script logs in with it. A project's own script may log in with a
// compared secret too, so only the library's types run without a value.
func (r *resource) withoutNeedlessSecrets(former *resource, have state) *resource {
	stored := &resource{
		kind: r.kind, Instance: r.Instance, timeout: r.timeout, sensitive: r.sensitive,
		onceSecret: r.onceSecret, spared: r.spared, storedItems: r.storedItems,
	}
	stored.Values = slices.Clone(r.Values)
	isLibrary := r.Dir == ""
	for _, e := range r.Values {
		if p := findProperty(r.Properties, e.Key); !p.Secret || !r.isCompared(p) || toText(e.Value) == "" {
			continue
		}
		switch previous, isKnown := former.Values.At(e.Key); {
		case isLibrary && former.Absent:
			stored.Values = stored.Values.With([]string{e.Key}, unsetSecret) // `get` may refuse a new object without a value
		case isLibrary && !r.Absent && slices.Contains(have[saysSame], e.Key):
			stored.unset(e.Key)
		case isKnown:
			stored.Values = stored.Values.With([]string{e.Key}, previous)
		}
	}
	return stored
}

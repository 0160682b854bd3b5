package programs

import "slices"

// unsetSecret replaces the secret of a new object in an undo record.
const unsetSecret = "not-stored-by-settle"

// withoutNewSecrets returns r without the secret values that its change sets, such as a new password. A rollback needs
// only the previous value, which former has.
//
// A secret with `compare: false` stays, because the script logs in with it. A project's own script may also need a
// compared secret to remove a new object, so only the library's types omit that value.
func (r *resource) withoutNewSecrets(former *resource) *resource {
	stored := &resource{
		kind: r.kind, Instance: r.Instance, timeout: r.timeout, sensitive: r.sensitive,
		onceSecret: r.onceSecret, spared: r.spared,
	}
	stored.Values = slices.Clone(r.Values)
	for i, e := range stored.Values {
		if p := findProperty(r.Properties, e.Key); !p.Secret || !r.isCompared(p) || toText(e.Value) == "" {
			continue
		}
		switch previous, isKnown := former.Values.At(e.Key); {
		case former.Absent && r.Dir == "":
			stored.Values[i].Value = unsetSecret // `get` may refuse a new object without a value
		case isKnown:
			stored.Values[i].Value = previous
		}
	}
	return stored
}

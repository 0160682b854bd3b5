package programs

import (
	"slices"
	"strings"

	"github.com/settle-cm/settle/model/program"
	"github.com/settle-cm/settle/model/shelltext"
)

// A list with `adds: true` names only some of the items on the machine, so a script cannot tell an item that the manifest
// has dropped from an item that somebody else has added. LastState therefore stores the declared items.
//
// The same applies to the other properties of an account, such as a password. LastState stores only that they were set.

// itemSet is stored instead of the value of an account's property.
const itemSet = "set"

// listItems returns a word of LastState for each declared item of the lists with `adds: true`, and for each property
// that is set on an account. It omits secrets.
func (r *resource) listItems() (words lastState) {
	if r.Absent {
		return nil
	}
	for _, p := range r.Properties {
		declared, isDeclared := r.Values.At(p.Name)
		if r.isAccountProperty(p) && !slices.Contains([]string{"", "false", "[]"}, toText(declared)) {
			words = words.withItem(p.Name, itemSet)
		}
		if !p.Adds || p.Secret || !isDeclared {
			continue
		}
		for _, item := range slices.DeleteFunc(toItems(declared, p), r.isSecretItem) {
			words = words.withItem(p.Name, item)
		}
	}
	return words
}

// isAccountProperty reports whether p belongs to an account, and keeps its value on the machine when it is deleted.
func (r *resource) isAccountProperty(p program.Property) bool {
	return r.Access.Close != nil && !p.Adds && !slices.Contains(r.Identity, p.Name)
}

// listLingering returns the deleted properties of an account that still give access. The script reports such a property
// with `@differs`.
func (r *resource) listLingering(have state) (names []string) {
	for _, name := range have[saysDiffers] {
		if p := findProperty(r.Properties, name); r.isAccountProperty(p) && len(r.listDropped(p)) > 0 {
			names = append(names, name)
		}
	}
	return names
}

// listUnmet returns the `@unmet` lines, and a text for each property that listLingering returns.
func (r *resource) listUnmet(have state) []string {
	unmet := hideCredentials(have[saysUnmet])
	for _, name := range r.listLingering(have) {
		unmet = append(unmet, name+" has left the manifest, and still gives access: declare the value that you want, "+
			"remove it by hand, or accept it with settle forget "+shelltext.Quote(r.id))
	}
	return unmet
}

// isSecretItem reports whether LastState must omit an item. For a library type, `sensitive` omits only URLs: its other
// items are names and rights, which must be stored so that a deleted right is revoked.
func (r *resource) isSecretItem(item string) bool {
	mayBeSecret := r.Dir != "" || strings.Contains(item, "://")
	return r.isRedacted(item) || r.sensitive && mayBeSecret
}

// listDroppedVariables returns SETTLE_DROPPED_<property> for each list that has lost items since the last apply, and
// for each deleted property of an account.
func (r *resource) listDroppedVariables() (env []string) {
	if len(r.storedItems) == 0 || r.Absent {
		return nil
	}
	for _, p := range r.Properties {
		if dropped := r.listDropped(p); len(dropped) > 0 {
			env = append(env, "SETTLE_DROPPED_"+p.Name+"="+strings.Join(dropped, "\n"))
		}
	}
	return env
}

func (r *resource) listDropped(p program.Property) []string {
	declared, _ := r.Values.At(p.Name)
	if declared != nil && r.isAccountProperty(p) {
		return nil
	}
	isDeclared := map[string]bool{}
	for _, item := range toItems(declared, p) {
		isDeclared[item] = true
	}
	return slices.DeleteFunc(r.storedItems.itemsOf(p.Name), func(item string) bool { return isDeclared[item] })
}

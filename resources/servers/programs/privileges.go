package programs

import (
	"slices"
	"strings"

	"github.com/settle-cm/settle/model/value"
)

// privilege is a right of a database account: a property that is true, or a part of an item in a list.
type privilege struct {
	property, name string
	object         string // the text after "on"
}

// lacksPrivilegeOf reports whether other has a privilege that r does not declare. It compares text, so a privilege
// that is only spelled differently counts too.
func (r *resource) lacksPrivilegeOf(other *resource) bool {
	declared := r.listPrivileges()
	return slices.ContainsFunc(other.listPrivileges(), func(p privilege) bool {
		hasAll := p.name != grantOption && slices.Contains(declared, privilege{p.property, "all", p.object})
		return !hasAll && !slices.Contains(declared, p)
	})
}

const grantOption = "grant option" // "all" does not include it

func (r *resource) listPrivileges() (privileges []privilege) {
	for _, p := range r.Properties {
		switch v, isSet := r.Values.At(p.Name); {
		case v == true:
			privileges = append(privileges, privilege{property: p.Name})
		case isSet && p.Type == value.List:
			for _, item := range toItems(v, p) {
				privileges = append(privileges, splitPrivileges(p.Name, item)...)
			}
		}
	}
	return privileges
}

// splitPrivileges splits an item such as "select, insert on shop.*". Any other item, such as a role, is one privilege.
func splitPrivileges(property, item string) (privileges []privilege) {
	names, object, hasObject := strings.Cut(strings.Replace(item, " ON ", " on ", 1), " on ")
	if !hasObject {
		return []privilege{{property: property, name: item}}
	}
	object, mayGrant := strings.CutSuffix(strings.ReplaceAll(object, "`", ""), " with "+grantOption)
	if mayGrant {
		names += "," + grantOption
	}
	for name := range strings.SplitSeq(strings.ToLower(names), ",") {
		name = strings.TrimSuffix(strings.TrimSpace(name), " privileges")
		privileges = append(privileges, privilege{property, name, object})
	}
	return privileges
}

package eval

import (
	"fmt"
	"slices"

	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/manifests/internal/rolevars"
	"github.com/settle-cm/settle/manifests/parse"
	"github.com/settle-cm/settle/model/value"
)

// AddToPlay records a declaration in a scope that no condition has turned off. properties may be nil.
// isDecided is false while a condition waits for a fact.
func (e *Env) AddToPlay(typeName string, in *Scope, properties *yaml.Node, isDecided bool) {
	d := e.typesByName[typeName]
	if d == nil {
		return
	}
	if !in.IsClosed() {
		e.running = append(e.running, d)
	}
	r, parent := d.scope.role, roleOf(in)
	if r == nil {
		return
	}
	r.mayBeOn, r.isOn = true, r.isOn || isDecided
	if parent == nil || d.scope.isJinja { // it sees the properties of the instances above it
		return
	}
	for name, v := range in.vars {
		if v.caller != nil && name != "ensure" {
			r.withhold(v, properties)
		}
	}
	for _, list := range parent.withheld {
		for _, v := range list {
			r.withhold(v, properties)
		}
	}
}

// withhold records a property of an instance above the role, unless the role's properties have its name.
// Two values for a name are enough, because one of them differs from the role's.
func (r *role) withhold(v *variable, properties *yaml.Node) {
	list := r.withheld[v.name]
	if v.value == nil || properties != nil && parse.Lookup(properties, v.name) != nil {
		return
	}
	if len(list) == 0 || len(list) == 1 && value.JSON(list[0].value) != value.JSON(v.value) {
		r.withheld = entry.Put(r.withheld, v.name, append(list, v))
	}
}

// noteWithheld notes the properties that Ansible would give a role in place of seen, which may be nil.
func (e *Env) noteWithheld(r *role, name string, seen *variable) {
	if v := e.findPassed(name); v != nil && v.isSetting && !v.isOfInventory { // extra vars win over parameters
		return
	}
	for _, v := range r.withheld[name] {
		given := value.JSON(v.value)
		if given == seen.written() || seen != nil && seen.value != nil && given == value.JSON(seen.value) {
			continue
		}
		suggestion := "give it to the instance of " + r.name + " in the type that uses it"
		if !slices.ContainsFunc(r.open, func(own *variable) bool { return own.name == name }) {
			suggestion = "declare it under the vars of " + r.name + ", and " + suggestion
		}
		at := v.overrides[0]
		e.note(at.file.Pos(at.node), fmt.Sprintf("the role %s does not get this value of %s, unlike in Ansible", r.name, name), suggestion)
	}
}

// includedValue is a value of the rank rolevars.Included that a role has read from another role.
type includedValue struct {
	reader *role
	owner  *rolevars.Role[*variable]
	*variable
}

// noteIncluded notes such values. A condition inside of a type, or one that waits for a fact, is decided
// after other roles have read them.
func (e *Env) noteIncluded() {
	for _, v := range e.included {
		owner := e.roleList[slices.IndexFunc(e.roleList, func(r *role) bool { return r.Role == v.owner })]
		switch {
		case !v.reader.mayBeOn:
		case owner.isOn:
			e.noteReplaced(v.reader, v.variable)
		default:
			e.note(v.pos, fmt.Sprintf("the role %s gets this value of %s even where %s is off, unlike in Ansible", v.reader.name, v.name, owner.name),
				"rename the variable, or give the value to the instance of "+v.reader.name)
		}
	}
}

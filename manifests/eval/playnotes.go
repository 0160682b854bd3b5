package eval

import (
	"fmt"
	"slices"

	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/manifests/internal/ansible/rolevars"
	"github.com/settle-cm/settle/manifests/parse"
	"github.com/settle-cm/settle/model/value"
)

// AddToPlay records that scope in declares an instance of the type, and that no condition has disabled it. properties may
// be nil. isDecided is false if a condition depends on a fact that has not been read yet.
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
	if parent == nil || d.scope.isJinja { // a Jinja type inherits the properties of enclosing instances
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

// withhold records that v, a property of an enclosing instance, is not passed to the role, unless properties sets the same
// name. Two distinct values per name are enough, since at least one differs from the role's.
func (r *role) withhold(v *variable, properties *yaml.Node) {
	list := r.withheld[v.name]
	if v.value == nil || properties != nil && parse.Lookup(properties, v.name) != nil {
		return
	}
	if len(list) == 0 || len(list) == 1 && value.JSON(list[0].value) != value.JSON(v.value) {
		r.withheld = entry.Put(r.withheld, v.name, append(list, v))
	}
}

// noteWithheld adds a note if Ansible would give role r a property of an enclosing instance instead of the variable seen,
// which may be nil.
func (e *Env) noteWithheld(r *role, name string, seen *variable) {
	if v := e.findPassed(name); v != nil && v.isSetting && !v.isOfInventory { // Ansible's extra vars override role parameters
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

// includedValue records that one role read a variable that another role loads with include_vars.
type includedValue struct {
	reader *role
	owner  *rolevars.Role[*variable]
	*variable
}

// noteIncluded adds notes about the variables in e.included. It runs last, because whether the owning role is enabled may
// be decided only after other roles have read its variables.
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

package eval

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/manifests/internal/rolevars"
	"github.com/settle-cm/settle/manifests/outside"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/value"
)

// roles holds the values that a manifest passes on to the roles among its types.
type roles struct {
	undeclared map[string]*variable   // of an inventory, or for a role
	isOfRole   func(name string) bool // may be nil
	listOfRole func() []string        // the names for which isOfRole is true; may be nil
	roleNames  []string
	roleList   []*role
	mergesMaps bool // see outside.File

	typesByName     map[string]*Declared // nil before edition 3
	joined, running []*Declared          // the arguments of rolevars.Join, until startPlay has called it
	included        []includedValue
}

// role is a type with a file of Ansible.
type role struct {
	*rolevars.Role[*variable]
	name      string
	open      []*variable // the properties that take values from outside of the type
	instances []*Scope
	withheld  map[string][]*variable  // the properties that instances above it have, and do not pass on
	merged    map[*variable]*variable // the results of mergeInPlay, by the value that wins

	mayBeOn, isOn bool // of any of its instances

	hasDefaults bool // before edition 3, a type whose files have no variable is no role
}

// RoleNames returns the names among the defaults of roles in the types that were declared.
func (e *Env) RoleNames() []string { return e.roleNames }

// SettableNames returns the names of the manifest's variables, and RoleNames.
func (e *Env) SettableNames() []string { return append(slices.Clip(e.vars.names), e.roleNames...) }

// Use notes the types whose instances a type declares.
func (d *Declared) Use(others []*Declared) { d.values.Uses = listValues(others) }

func listValues(types []*Declared) (list []*rolevars.Role[*variable]) {
	for _, d := range types {
		list = append(list, &d.values)
	}
	return list
}

// JoinRoles lets the roles among some types, and among those that they use, see each other's values. byName has all types.
func (e *Env) JoinRoles(types []*Declared, byName map[string]*Declared) {
	switch {
	case len(e.roleList) == 0:
	case !model.RolesSeePlay.In(e.edition):
		rolevars.Join(listValues(types), nil)
	default:
		e.joined, e.typesByName = slices.DeleteFunc(types, (*Declared).isPlay), byName
	}
}

// startPlay does the work of JoinRoles in edition 3. By then, AddToPlay has seen the instances of the manifest itself.
func (e *Env) startPlay() {
	if e.joined == nil {
		return
	}
	rolevars.Join(listValues(e.joined), listValues(slices.DeleteFunc(e.running, (*Declared).isPlay)))
	e.joined = nil
	for _, r := range e.roleList {
		e.inherit(r)
	}
}

// roleOf returns the role that a scope belongs to, nil for none.
func roleOf(s *Scope) *role {
	if !s.IsClosed() {
		return nil
	}
	return cmp.Or(s.outer, s).role
}

// findPassed returns the manifest's variable of a name if something other than vars gives it a value, else nil.
func (e *Env) findPassed(name string) *variable {
	v := cmp.Or(e.vars.byName[name], e.undeclared[name])
	if v == nil || v.given.value == nil && len(v.overrides) == 0 && v.role == nil {
		return nil
	}
	return v
}

// findInPlay returns the variable whose value a role sees under a name in edition 3, nil for none.
// owner is nil for a variable of the manifest.
func (e *Env) findInPlay(r *role, name string) (v *variable, owner *rolevars.Role[*variable]) {
	ofManifest := e.findPassed(name)
	if v = e.vars.byName[name]; v != nil && v.within == nil && (v.fallback != nil || v.isNull) {
		ofManifest = v
	}
	v, owner, rank := r.Find(name)
	if ofManifest != nil {
		ofManifest.isRead = true
		if rank == rolevars.Default || ofManifest.isSetting && !ofManifest.isOfInventory {
			v, owner = ofManifest, nil
		}
	}
	if merged := e.mergeInPlay(r, v, ofManifest); merged != nil {
		return merged, nil
	}
	return v, owner
}

// findForRole returns the variable that Jinja in a scope reads under a name which the scope does not declare, nil for none.
func (e *Env) findForRole(s *Scope, name string) *variable {
	if r := roleOf(s); r != nil && model.RolesSeePlay.In(e.edition) {
		v, _ := e.findInPlay(s.placeInPlay(r), name)
		return v
	}
	return e.findPassed(name)
}

// inherit gives the properties of a role the values that the manifest and the other roles have for them.
func (e *Env) inherit(r *role) {
	for _, v := range r.open {
		from, owner := e.findInPlay(r, v.name)
		if !model.RolesSeePlay.In(e.edition) {
			from, owner = e.findPassed(v.name), nil
		}
		if from != nil && owner != r.Role && (v.isOfRole || model.RolesSeePlay.In(e.edition)) {
			v.known, v.isNull, v.value = false, false, nil // Declare may have evaluated its own value
			e.take(v, from)
		}
	}
}

// take gives a variable of a type the value of another variable.
func (e *Env) take(v, from *variable) {
	g := from.given
	if g.value == nil {
		g = given{value: value.Null{}, by: from.origin(), at: from.pos, node: &yaml.Node{}, deferred: from.deferred(), from: from}
	}
	if g.by == "default" && model.RolesSeePlay.In(e.edition) {
		g.by = from.pos.File
	}
	v.secret, v.isSetting = v.secret || from.secret, from.isSetting
	e.give(v, g)
}

// written returns the value of a variable before it is evaluated, for a comparison. v may be nil.
func (v *variable) written() string {
	switch {
	case v == nil:
		return ""
	case v.from != nil:
		return v.from.written()
	case v.given.value != nil:
		return value.JSON(v.given.value)
	case len(v.sources()) > 0:
		last := v.sources()[len(v.sources())-1]
		return value.JSON(outside.Written(last.file, last.node))
	case v.isNull:
		return value.JSON(value.Null{})
	}
	return ""
}

func (e *Env) note(pos model.Pos, message, suggestion string) {
	e.sink.Note(entry.Subject{Property: "vars"}.Problem(pos, message, suggestion))
}

// noteValue notes where the value that a role reads under a name is not Ansible's, or may surprise. seen has that value, and may be nil.
func (e *Env) noteValue(r *role, name string, seen *variable) {
	v, owner := e.findInPlay(r, name)
	e.noteWithheld(r, name, seen)
	switch _, _, rank := r.Find(name); {
	case v == nil || v.wrong:
	case !model.RolesSeePlay.In(e.edition):
		if v.written() != seen.written() {
			e.note(cmp.Or(v.at, v.pos), fmt.Sprintf("the role %s does not get this value of %s, unlike in Ansible", r.name, name),
				"write edition: 3, or give the value to the instance")
		}
	case owner == nil && v.isOfAnsible && v.role == nil && v.fallback != nil:
		if value.JSON(outside.Written(v.file, v.fallback)) != v.written() {
			e.note(v.pos, fmt.Sprintf("the role %s gets the inventory's value of %s, but in Ansible the vars of a play win", r.name, name),
				"move a default to group_vars/all.yml, and a value that has to win to vars_from: {file: vars/main.yml, ansible: true}")
		}
	case owner == nil || owner == r.Role:
	case rank == rolevars.Included:
		e.included = append(e.included, includedValue{r, owner, v})
	default:
		e.noteReplaced(r, v)
	}
}

// noteReplaced notes a value of another role that replaces a role's own.
func (e *Env) noteReplaced(r *role, v *variable) {
	if own := r.Own(v.name); len(own) > 0 && own[len(own)-1].written() != v.written() {
		e.note(v.pos, fmt.Sprintf("this value of %s replaces that of the role %s, as in Ansible", v.name, r.name), "rename one of them, or give the value to the instance")
	}
}

// NoteRoles notes the doubtful values of roles, after all instances have been read.
func (e *Env) NoteRoles() {
	e.startPlay()
	for _, r := range e.roleList {
		for _, v := range r.open {
			if slices.ContainsFunc(r.instances, func(s *Scope) bool { return s.vars[v.name] == nil || s.vars[v.name].caller == nil }) {
				e.noteValue(r, v.name, v)
			}
		}
	}
	e.noteIncluded()
	if len(e.roleList) == 0 || e.partial || e.sink.Count() > 0 {
		return
	}
	for _, name := range slices.Sorted(maps.Keys(e.undeclared)) {
		e.noteMisspelled(e.undeclared[name])
	}
	for i := 0; model.RolesSeePlay.In(e.edition) && !e.locked && i < len(e.vars.list); i++ {
		e.noteMisspelled(e.vars.list[i])
	}
}

// noteMisspelled notes a value that nothing reads, if a role has a similar name without a value from the manifest.
func (e *Env) noteMisspelled(v *variable) {
	if v.isRead || len(v.name) <= 4 || v.written() == "" {
		return
	}
	meant := e.suggest(v.name, e.roleNames)
	if meant != "" && e.vars.byName[meant] == nil && e.undeclared[meant] == nil && (e.isOfRole == nil || !e.isOfRole(v.name)) {
		e.note(cmp.Or(v.at, v.pos), "no role reads "+v.name, entry.DidYouMean(meant))
	}
}

// suggestSettable returns the suggestion for a value that no variable takes.
func (e *Env) suggestSettable(name string) string {
	meant := e.suggest(name, e.vars.names)
	if meant == "" && e.listOfRole != nil {
		meant = e.suggest(name, e.listOfRole())
	}
	return cmp.Or(entry.DidYouMean(meant), "declare it under vars")
}

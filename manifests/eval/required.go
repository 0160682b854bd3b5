package eval

import (
	"strings"

	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/manifests/shape"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/value"
)

// readRequired reads the key required of a declaration: true, false or nonempty.
func readRequired(r shape.Reader, n *yaml.Node) (isRequired, refusesEmpty bool) {
	if n.Kind == yaml.ScalarNode && n.Value == "nonempty" {
		return true, true
	}
	if strings.Contains(strings.ToLower(n.Value), "empty") {
		_, _ = r.RefuseForm(n, "true, false or nonempty", "write nonempty")
		return false, false
	}
	read, _ := r.ReadBool(n)
	return read.Bool, false
}

// isEmpty reports whether a value is an empty string, list or map.
func isEmpty(result any) bool {
	switch result := value.Unspell(result).(type) {
	case string:
		return result == ""
	case []any:
		return len(result) == 0
	case value.Map:
		return len(result) == 0
	}
	return false
}

// admitEmpty reports whether a variable may have an empty value, and adds the problem or the note
// about that value. CI systems pass a misspelled secret as an empty string.
//
// The properties of a type are left to the lowering, which skips instances whose when is false.
func (e *Env) admitEmpty(v *variable) bool {
	if !v.required || v.isInOffFile || v.scope.IsClosed() {
		return true
	}
	f := newFrame(v.file, "vars")
	if v.refusesEmpty {
		e.sink.Refuse(f.Problem(v.locateValue(), "the variable "+v.name+" is required and empty", v.suggestForEmpty()))
		return false
	}
	if v.secret {
		note := f.Problem(v.pos, "the secret "+v.name+" is empty", "write required: nonempty to stop such a run")
		note.IsAlert = true
		e.sink.Note(note)
	}
	return true
}

// locateValue returns where a required variable has got its value.
func (v *variable) locateValue() model.Pos {
	if v.given.value != nil {
		return v.at
	}
	if len(v.overrides) == 0 {
		return v.pos
	}
	last := v.overrides[len(v.overrides)-1]
	return last.file.Pos(last.node)
}

func (v *variable) suggestForEmpty() string {
	if v.given.value != nil && v.node == nil { // from the environment or the command line
		return "give it a value; a CI system passes a misspelled or unavailable secret as an empty string"
	}
	return "give it a value, or write required: true to allow an empty one"
}

// HasEmptyValue reports whether a variable of an instance is an empty string, list or map.
func (e *Env) HasEmptyValue(s *Scope, name string) bool {
	result, _, _ := e.Value(s, name)
	return isEmpty(result)
}

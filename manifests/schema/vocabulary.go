// Package schema holds the words of a manifest: the tables of keys, the properties of each
// type, and the words of other tools for them. From these tables it makes the JSON Schema, the
// text of `settle explain` and the reference. It knows words only, and no YAML nodes.
//
// A key of the manifest is a row in keys.go. unknown.go words the error for an unknown key, type or property.
//
// A word of another tool is a pair in the table of its kind in synonyms.go, in lower case and with underscores. settle
// then suggests its own word. If settle has no such type, advice.go says what to write instead. Each new word gets a
// line in testdata/manifests/bad.
package schema

import "github.com/settle-cm/settle/model"

// Reserved is the name that a resource cannot have: a list of resources may begin
// with their defaults.
const Reserved = "defaults"

// NameProperty is the property that every resource is named by.
var NameProperty = Find(model.Common, "name")

// UndoProperty is the property undo of the types that have none of their own.
var UndoProperty = Find(model.Common, "undo")

// OwnProperty is the property own of the types that do not declare a property of that name.
var OwnProperty = Find(model.Common, "own")

// Vocabulary is a type with every word that its entries may use.
type Vocabulary struct {
	*model.Type
	ByName       map[string]*model.Property // nil for a type that is unknown
	Words        []string                   // names of the properties, those of the type first
	Environments []string                   // names of the properties that hold environment variables

	byPurpose [16]*model.Property // the first property of each purpose
	enforced  []*model.Property
}

// NewVocabulary returns the vocabulary of a type.
func NewVocabulary(t *model.Type) *Vocabulary {
	size := len(t.Properties) + len(model.Common)
	v := &Vocabulary{Type: t, ByName: make(map[string]*model.Property, size), Words: make([]string, 0, size)}
	for _, list := range [][]model.Property{t.Properties, model.Common} {
		for i, p := range list {
			if v.ByName[p.Name] == nil { // a type may give a common property a default of its own
				v.ByName[p.Name] = &list[i]
				v.Words = append(v.Words, p.Name)
				if v.byPurpose[p.Purpose] == nil {
					v.byPurpose[p.Purpose] = &list[i]
				}
				if p.Purpose != model.ForVariable && (p.Required || p.Preset || p.Secret) {
					v.enforced = append(v.enforced, &list[i])
				}
				if p.Kind == model.Environment {
					v.Environments = append(v.Environments, p.Name)
				}
			}
		}
	}
	return v
}

// UnknownVocabulary returns the vocabulary of a type that settle does not have.
func UnknownVocabulary(name string) *Vocabulary {
	return &Vocabulary{Type: &model.Type{Name: name}}
}

// Known reports whether settle has the type. The entries of an unknown type are
// still read for their names, so that references to them are not reported too.
func (v *Vocabulary) Known() bool { return v.ByName != nil }

// Has reports whether entries of the type have a property.
func (v *Vocabulary) Has(property string) bool { return v.ByName[property] != nil }

// IsSensitive reports whether a property holds text that `sensitive` keeps out of
// messages: commands, input, content and environment, and the values that a program gets.
func (v *Vocabulary) IsSensitive(property string) bool {
	p := v.ByName[property]
	if p == nil {
		return false
	}
	switch p.Kind {
	case model.Text, model.CommandLine, model.CommandLines, model.Environment, model.TextMap:
		return true
	}
	return p.Purpose == model.ForVariable && p.Name != "ensure"
}

// Types are the vocabularies of all types.
type Types struct {
	ByName map[string]*Vocabulary
	Names  []string // in the order of the table of types
}

// NewTypes returns the vocabularies of types.
func NewTypes(types []model.Type) Types {
	t := Types{ByName: make(map[string]*Vocabulary, len(types))}
	for i := range types {
		t.ByName[types[i].Name] = NewVocabulary(&types[i])
		t.Names = append(t.Names, types[i].Name)
	}
	return t
}

// HaveProperty reports whether any of the types has a property.
func (t Types) HaveProperty(word string) bool {
	for _, v := range t.ByName {
		if v.Has(word) {
			return true
		}
	}
	return false
}

package schema

import (
	"maps"
	"slices"

	"github.com/settle-cm/settle/model"
)

// The Ansible-style entries that a type with `expressions: jinja` may use besides resources.
const (
	Fail     = "fail"           // aborts the run
	Decision = "decision"       // like Fail, for an imported task that needs manual conversion
	Section  = "section"        // applies conditions and tags to a group of entries
	Flush    = "flush_handlers" // runs the handlers notified so far
)

// TaskEntries lists the Ansible-style entries, including the entry that declares a fact.
var TaskEntries = []string{Fail, Decision, Section, Flush, model.FactType}

// WithTasks returns a copy of t extended with TaskEntries, for a file with `expressions: jinja`. facts has the allowed
// properties of a fact.
func (t Types) WithTasks(facts *Vocabulary) Types {
	all := Types{ByName: maps.Clone(t.ByName), Names: slices.Concat(t.Names, TaskEntries)}
	message := []model.Property{{Name: "message", Kind: model.Text}}
	for name, properties := range map[string][]model.Property{Fail: message, Decision: message, Flush: nil} {
		all.ByName[name] = newClosedVocabulary(&model.Type{Name: name, Properties: properties, Decode: func(*model.Body) model.Spec { return nil }})
	}
	all.ByName[model.FactType] = facts
	return all
}

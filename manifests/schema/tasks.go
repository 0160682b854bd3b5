package schema

import (
	"maps"
	"slices"

	"github.com/settle-cm/settle/model"
)

// The entries that a type with expressions: jinja has beside those of resources.
const (
	Fail     = "fail"           // refuses the run
	Decision = "decision"       // the same, for a task that a person has yet to convert
	Section  = "section"        // gives some entries their conditions and tags
	Flush    = "flush_handlers" // the place of the handlers that were notified so far
)

// TaskEntries lists these entries, and that of a fact.
var TaskEntries = []string{Fail, Decision, Section, Flush, model.FactType}

// WithTasks returns the types of a file with expressions: jinja. facts is the vocabulary of facts.
func (t Types) WithTasks(facts *Vocabulary) Types {
	all := Types{ByName: maps.Clone(t.ByName), Names: slices.Concat(t.Names, TaskEntries)}
	message := []model.Property{{Name: "message", Kind: model.Text}}
	for name, properties := range map[string][]model.Property{Fail: message, Decision: message, Flush: nil} {
		all.ByName[name] = newClosedVocabulary(&model.Type{Name: name, Properties: properties, Decode: func(*model.Body) model.Spec { return nil }})
	}
	all.ByName[model.FactType] = facts
	return all
}

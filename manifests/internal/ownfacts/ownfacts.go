// Package ownfacts holds the values of the custom facts that a manifest declares under `facts`. Packages eval, decode,
// lower and outputs call it. Start at Values.Read.
//
// The loader never reads such a fact from the host. Its caller reads the facts that a load needed, and loads again. Until
// then the fact is "unread": a placeholder in the list of missing values, which is never shown to the user, and propagates
// through variables and templates to the resources that use the fact.
package ownfacts

import (
	"fmt"
	"slices"
	"strings"

	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/manifests/outside"
	"github.com/settle-cm/settle/manifests/parse"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/value"
)

// unread marks a model.Problem as the placeholder for a fact that has not been read yet. The problem's ID is the fact's id.
var unread = model.Advice{Message: "the fact was not read"}

// Unread returns a placeholder error for each of the facts, marking it as not read yet.
func Unread(ids ...string) (missing model.Problems) {
	for _, id := range ids {
		missing = append(missing, model.Problem{ID: id, Advice: unread})
	}
	return missing
}

// variablePrefix cannot clash with the id of a declared fact, whose name begins with a letter.
const variablePrefix = model.FactType + "#$"

// VariableID returns the id under which a required variable without a value is treated as an unread fact.
func VariableID(name string) string { return variablePrefix + name }

// IsVariable reports whether id came from VariableID.
func IsVariable(id string) bool { return strings.HasPrefix(id, variablePrefix) }

// IsUnread reports whether p is the placeholder for a fact that has not been read yet.
func IsUnread(p model.Problem) bool { return p.Advice == unread }

// ListUnread returns the ids of the unread facts in missing, without duplicates.
func ListUnread(missing model.Problems) (ids []string) {
	for i := range missing {
		if p := &missing[i]; IsUnread(*p) && !slices.Contains(ids, p.ID) {
			ids = append(ids, p.ID)
		}
	}
	return ids
}

// SelectSecret returns the part of a secret fact's value to redact: stdout and stderr for `format: result`, and otherwise
// everything.
func SelectSecret(properties *yaml.Node, v any) any {
	result, isMap := v.(value.Map)
	if format := parse.Lookup(properties, "format"); !isMap || format == nil || format.Value != "result" {
		return v
	}
	var output value.Map
	for _, pair := range result {
		if strings.HasPrefix(pair.Key, "std") {
			output = append(output, pair)
		}
	}
	return output
}

// IsSecret reports whether the properties of a fact make its value a secret.
func IsSecret(properties *yaml.Node) bool {
	secret := parse.Lookup(properties, "secret")
	return secret != nil && secret.Value != "false" || parse.Lookup(properties, "generate") != nil
}

// IsShared reports whether the properties of a fact let other hosts read it.
func IsShared(properties *yaml.Node) bool {
	share := parse.Lookup(properties, "share")
	return share != nil && strings.EqualFold(share.Value, "true") && !IsSecret(properties)
}

// Values holds the values of the declared facts for one load.
type Values struct {
	Readings map[string]model.Reading // raw results read from the host, by fact id
	Given    *value.Map               // values supplied by the user, such as with --fact, by name
	Sink     *entry.Sink

	failures map[string]error // by fact id
}

// Failure returns why a fact that was read has no value, or nil.
func (vs *Values) Failure(id string) error { return vs.failures[id] }

// Read returns a fact's value, as supplied by the user or parsed from its reading, or nil if there is none. It calls
// evaluate for the fact's `format` and `default`.
func (vs *Values) Read(id, name string, properties *yaml.Node, evaluate func(*yaml.Node) (any, bool)) any {
	reading, isRead := vs.Readings[id]
	if given, ok := vs.Given.At(strings.TrimPrefix(id, model.FactType+"#")); ok {
		text, isText := given.(outside.GivenText)
		if !isText {
			return given
		}
		reading, isRead = model.Reading{Text: string(text)}, true
	}
	if !isRead {
		return nil
	}
	var v any
	err, fallback := reading.Err, parse.Lookup(properties, "default")
	switch {
	case err == nil:
		v, err = outside.ParseFact(reading.Text, readFormat(properties, evaluate), vs.Sink.Budget)
	case reading.IsMissing && fallback != nil:
		if v, ok := evaluate(fallback); ok {
			return v
		}
	}
	if err != nil {
		vs.failures = entry.Put(vs.failures, id, fmt.Errorf("read host.%s: %w", name, err))
	}
	return v
}

func readFormat(properties *yaml.Node, evaluate func(*yaml.Node) (any, bool)) string {
	n := parse.Lookup(properties, "format")
	if n == nil {
		return ""
	}
	v, _ := evaluate(n)
	format, _ := value.Text(v)
	return format
}

// RefuseUnknown reports an error for each user-supplied instance fact (TYPE#NAME/FACT) that is not in ids.
func RefuseUnknown(given value.Map, ids []string, sink *entry.Sink) {
	for _, name := range given.Keys() {
		if strings.Contains(name, "#") && !slices.Contains(ids, model.FactType+"#"+name) {
			sink.Refuse(model.Problem{
				File:    "--fact",
				Message: "no fact is called " + parse.Quote(name), Suggestion: "name the fact of an instance as TYPE#NAME/FACT",
			})
		}
	}
}

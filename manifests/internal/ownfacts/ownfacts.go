// Package ownfacts holds the values of the facts that a manifest declares.
//
// The loader reads no such fact. Its caller reads those that a load has missed, and loads again.
// Until then a fact is a missing value that is never reported: it travels among the problems of
// an evaluation, through variables and templates, to the resources that use it.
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

// unread marks a missing value as a fact that was not read. The ID of the problem is that of the fact.
var unread = model.Advice{Message: "the fact was not read"}

// Unread returns the missing values that stand for the facts with these ids.
func Unread(ids ...string) (missing model.Problems) {
	for _, id := range ids {
		missing = append(missing, model.Problem{ID: id, Advice: unread})
	}
	return missing
}

// IsUnread reports whether a missing value stands for a fact that was not read.
func IsUnread(p model.Problem) bool { return p.Advice == unread }

// ListUnread returns the ids of the facts among missing values.
func ListUnread(missing model.Problems) (ids []string) {
	for i := range missing {
		if p := &missing[i]; IsUnread(*p) && !slices.Contains(ids, p.ID) {
			ids = append(ids, p.ID)
		}
	}
	return ids
}

// SelectSecret returns the part of the value of a secret fact that is hidden. Of a result, that is only its output.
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

// Values are the facts that one load knows.
type Values struct {
	Readings map[string]model.Reading // by id
	Given    *value.Map               // from outside, by name
	Sink     *entry.Sink

	failures map[string]error // by id
}

// Failure returns why a fact that was read has no value, or nil.
func (vs *Values) Failure(id string) error { return vs.failures[id] }

// Read returns the value that a fact is given or was read with, nil without one. evaluate evaluates one of its properties.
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

// RefuseUnknown refuses a given value for the fact of an instance that is not among ids.
func RefuseUnknown(given value.Map, ids []string, sink *entry.Sink) {
	for _, name := range given.Keys() {
		if strings.Contains(name, "#") && !slices.Contains(ids, model.FactType+"#"+name) {
			sink.Refuse(model.Problem{Pos: model.Pos{File: "--fact"}, Advice: model.Advice{
				Message: "no fact is called " + parse.Quote(name), Suggestion: "name the fact of an instance as TYPE#NAME/FACT",
			}})
		}
	}
}

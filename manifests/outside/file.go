package outside

import (
	"errors"
	"fmt"
	"iter"
	"strings"

	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/manifests/parse"
	"github.com/settle-cm/settle/manifests/shape"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/value"
)

// Parsed is a file of values that can be walked.
type Parsed struct{ *parse.File }

// Pairs yields the names in the file with their values.
func (f Parsed) Pairs() iter.Seq2[*yaml.Node, *yaml.Node] {
	if f.Root == nil {
		return func(func(key, under *yaml.Node) bool) {}
	}
	return parse.Pairs(f.Root)
}

// Parse reads a file of values: YAML by the rules for manifests, JSON, or a .env file.
// It returns false after reporting why the file cannot be read.
func Parse(in File, sink *entry.Sink) (Parsed, bool) {
	own := entry.NewSink(in.Path)
	own.Budget = sink.Budget
	f := parse.Values(in.Path, parse.FromJSON(in.Bytes), own)
	f.HoldsValues = in.holdsValues
	if f.IsAnsible = in.Ansible; f.IsAnsible && f.Root != nil && parse.IsNull(f.Root) { // only --- and comments
		f.Root = nil
	}
	if f.Root != nil {
		if _, safe := f.Check(parse.Counts{}, own); !safe {
			f.Root = nil
		}
	}
	if f.Root != nil && f.Root.Kind != yaml.MappingNode {
		got := "a text" // it may be NAME=SECRET
		if f.Root.Kind != yaml.ScalarNode {
			got = parse.Describe(f.Root)
		}
		suggestion := "write NAME: VALUE"
		if strings.Contains(f.Root.Value, vaultHeader) {
			suggestion = "remove what stands before $ANSIBLE_VAULT"
		}
		f.Refuse(own, f.Root, "a file of values is a map, not "+got, suggestion)
	}
	for _, p := range own.Problems() {
		p.Message = strings.Replace(p.Message, "the manifest is larger", "the file is larger", 1)
		sink.Refuse(p)
	}
	return Parsed{f}, own.Count() == 0
}

// ReadData returns the value of a node in which nothing is an expression. It
// returns false after reporting a null.
func ReadData(f *parse.File, n *yaml.Node, sink *entry.Sink) (any, bool) {
	all := true
	var visit func(n *yaml.Node)
	visit = func(n *yaml.Node) {
		n = parse.Target(n)
		if parse.IsNull(n) {
			all = false
			sink.Refuse(model.Problem{Pos: f.Pos(n), Advice: model.Advice{Message: shape.NullMessage, Suggestion: NullSuggestion}})
		}
		for _, child := range n.Content {
			visit(child)
		}
	}
	visit(n)
	return Plain(n), all
}

// RefuseNullSecrets refuses the variables that are null in a file of secrets. YAML reads a password
// that begins with # as a comment, and a template would print nothing for it.
func (f Parsed) RefuseNullSecrets(sink *entry.Sink) bool {
	before := sink.Count()
	for key, n := range f.Pairs() {
		if parse.IsNull(parse.Target(n)) {
			f.Refuse(sink, key, "a secret cannot be null", `write its value in quotes, or "" for an empty string`)
		}
	}
	return sink.Count() == before
}

// NullSuggestion says what to write in place of a null.
const NullSuggestion = `leave it out, or write "" for an empty text`

// Plain returns the value of a node in which expressions and null are just text.
func Plain(n *yaml.Node) any { return plain(n, false) }

// PlainWithNull is Plain with value.Null for null.
func PlainWithNull(n *yaml.Node) any { return plain(n, true) }

func plain(n *yaml.Node, withNull bool) any {
	switch n = parse.Target(n); {
	case n.Kind == yaml.SequenceNode:
		list := make([]any, 0, len(n.Content))
		for _, child := range n.Content {
			list = append(list, plain(child, withNull))
		}
		return list
	case n.Kind == yaml.MappingNode:
		m := value.Map{}
		for key, under := range parse.Pairs(n) {
			m = append(m, value.Entry{Key: key.Value, Value: plain(under, withNull)})
		}
		return m
	case withNull && parse.IsNull(n):
		return value.Null{}
	case n.Style == 0:
		return value.ParseWord(n.Value)
	}
	return n.Value
}

// TypeOf returns the type of the value of a node.
func TypeOf(n *yaml.Node) value.Type {
	switch n = parse.Target(n); n.Kind {
	case yaml.SequenceNode:
		return value.List
	case yaml.MappingNode:
		return value.Table
	}
	return value.TypeOf(Plain(n))
}

// ReadTyped reads a text from outside as a value of a type. A list may be written
// in brackets as in YAML.
func ReadTyped(text string, typ value.Type) (any, error) {
	if typ == value.List && strings.HasPrefix(strings.TrimSpace(text), "[") {
		if list, ok := parse.ParseList(text); ok {
			return Plain(list), nil
		}
		return nil, fmt.Errorf("want a list, got %q", text)
	}
	if typ == value.Table {
		return nil, errors.New("want a map, which only a file can give: use --var-file")
	}
	return value.ParseAs(text, typ)
}

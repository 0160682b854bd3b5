package decode

import (
	"fmt"
	"slices"
	"strings"

	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/manifests/eval"
	"github.com/settle-cm/settle/manifests/parse"
	"github.com/settle-cm/settle/model"
)

// Like every property, an `environment` replaces its default as a whole. Many authors expect a merge, so a note names the
// variables that are lost. `NAME: null` says that the loss is meant.

// replaceEnvironment handles the `environment` n of a resource, or of a list's defaults, that replaces the one in defs. It adds the
// note, and returns n without the variables that are null. defs may be nil.
//
// An empty environment gets no note, because it can only mean to drop everything. Nor does a single expression, which has no place
// for a null.
func (d *decoder) replaceEnvironment(frame eval.Frame, p *model.Property, n *yaml.Node, defs *defaults) *yaml.Node {
	if p.Kind != model.Environment || defs == nil || defs.environment == nil {
		return n
	}
	if d.env.IsCCM() || len(n.Content) == 0 {
		return n
	}
	lost := listVariables(defs.environment)
	if defs.environment.Kind == yaml.ScalarNode { // an expression
		for _, pair := range defs.values[p.Name].Pairs {
			lost = append(lost, pair.Key)
		}
	}
	own := map[string]bool{}
	for _, name := range listVariables(n) {
		own[name] = true
	}
	if lost = slices.DeleteFunc(lost, func(name string) bool { return own[name] }); len(lost) > 0 {
		message := "it replaces the environment under defaults, which drops " + strings.Join(lost, ", ")
		d.sink.Note(frame.Problem(frame.File.Pos(n), message, suggestKeeping(defs.environment, n, lost[0])))
	}
	return dropNulls(n)
}

// listVariables returns the names that an `environment` writes out, as a map or as a list of KEY=VALUE.
func listVariables(n *yaml.Node) (names []string) {
	if n.Kind == yaml.MappingNode {
		for key := range parse.Pairs(n) {
			names = append(names, key.Value)
		}
		return names
	}
	for _, item := range n.Content {
		if name, _, ok := strings.Cut(parse.Target(item).Value, "="); ok {
			names = append(names, name)
		}
	}
	return names
}

// suggestKeeping returns how the environment own keeps the variables of the environment shared, and how it drops the variable name.
func suggestKeeping(shared, own *yaml.Node, name string) string {
	keep := "add <<: *" + shared.Anchor + " here"
	switch {
	case shared.Kind != yaml.MappingNode, shared.Line > own.Line: // YAML needs an anchor above its alias
		keep = "repeat them here"
	case shared.Anchor == "":
		keep = "write environment: &env there, and add <<: *env here"
	}
	suggestion := fmt.Sprintf("to keep the defaults, %s; to drop a variable, add %s: null", keep, name)
	if own.Kind != yaml.MappingNode {
		return "write this list as a map; " + suggestion
	}
	return suggestion
}

// dropNulls returns a map without the keys whose value is written as null or ~. A missing value stays, and so remains an error: its
// author may mean an empty string.
func dropNulls(n *yaml.Node) *yaml.Node {
	if n.Kind != yaml.MappingNode {
		return n
	}
	rest, hasNull := *n, false
	rest.Content = nil
	for key, value := range parse.Pairs(n) {
		if parse.IsNull(value) && value.Value != "" {
			hasNull = true
		} else {
			rest.Content = append(rest.Content, key, value)
		}
	}
	if !hasNull {
		return n
	}
	return &rest
}

// Package settings finds the external inputs ("settings") that an expression depends on, such as --var values, environment
// variables and declared facts; see model.Manifest.Settings. It only scans for names, so it also finds inputs in branches
// that are not taken. Packages eval and outputs call it. Start at Finder.AddNodes.
package settings

import (
	"slices"

	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/manifests/parse"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/value"
)

// Scope is a variable scope of a manifest.
type Scope interface {
	comparable
	IsClosed() bool // reports whether this is the scope of a type or an instance
}

// Finder finds the external inputs that the expressions of one manifest depend on.
type Finder[S Scope] struct {
	Follow func(s S, root, name string) []string // returns the sorted inputs that root.name depends on
	Sink   *entry.Sink

	byText  map[scopedText[S]][]string
	matches map[string][][]string // cached matches of settingName, for strings in types
}

type scopedText[S Scope] struct {
	scope S
	text  string
}

// settingName matches a reference such as var.NAME, env.NAME or host.NAME in an expression or a condition.
var settingName = model.Pattern(`(?:^|[^.\w]|\braw\.)(var|env|host|inventory|output)(?:\??\.|\[["'])([\w-]+)`)

// AddNodes returns names plus the external inputs that the expressions in nodes depend on. Nodes may be nil. It does not
// modify names.
func (f *Finder[S]) AddNodes(names []string, s S, nodes []*yaml.Node) []string {
	for _, n := range nodes {
		if n == nil || f.Sink.Count() > 0 {
			continue
		}
		n = parse.Target(n)
		if value.HasExpression(n.Value) {
			names = f.AddText(names, s, n.Value)
		}
		names = f.AddNodes(names, s, n.Content)
	}
	return names
}

// AddText is like AddNodes for one string, such as a condition.
func (f *Finder[S]) AddText(names []string, s S, text string) []string {
	if text == "" || f.Sink.Count() > 0 {
		return names
	}
	if s.IsClosed() { // all instances share the type's strings, so cache only the regexp matches
		matches, known := f.matches[text]
		if !known {
			matches = settingName().FindAllStringSubmatch(text, -1)
			f.matches = entry.Put(f.matches, text, matches)
		}
		for _, m := range matches {
			if m[1] != "var" || m[2] != "name" { // the instance already has the inputs of its name
				names = Unite(names, f.Follow(s, m[1], m[2]))
			}
		}
		return names
	}
	key := scopedText[S]{s, text}
	own, known := f.byText[key]
	if !known {
		for _, m := range settingName().FindAllStringSubmatch(text, -1) {
			own = Unite(own, f.Follow(s, m[1], m[2]))
		}
		f.byText = entry.Put(f.byText, key, own)
	}
	return Unite(names, own)
}

// Unite returns the union of two sorted lists without modifying them.
func Unite(a, b []string) []string {
	switch {
	case len(b) == 0:
		return a
	case len(a) == 0:
		return b
	}
	return slices.Compact(slices.Sorted(slices.Values(slices.Concat(a, b))))
}
